package zab_test

import (
	"flag"
	"testing"

	"raftzab/bench/conversation"
	"raftzab/bench/protocoltest"
)

var rewrite = flag.Bool("rewrite", false, "write down what comes out of the conversations")

func TestConversations(t *testing.T) {
	protocoltest.Converse(t, "testdata", *rewrite, conversation.Zab)
	protocoltest.Converse(t, "testdata/options", *rewrite, conversation.Zab)
	protocoltest.Converse(t, "testdata/membership", *rewrite, conversation.Zab)
}

func TestConformance(t *testing.T) { protocoltest.Conform(t, conversation.Zab) }
