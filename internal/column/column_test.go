package column

import (
	"reflect"
	"slices"
	"testing"

	"raftzab/internal/catalog"
	"raftzab/internal/settings"
)

func TestAMisspeltTagPanics(t *testing.T) {
	for _, tag := range []reflect.StructTag{`kind:"x"`, `family:"x"`, `needs:"live,x"`, `requires:"x"`, `systems:"rat"`} {
		func() {
			defer func() { _ = recover() }()
			Describe(tag)
			t.Errorf("%s is accepted", tag)
		}()
	}
}

// WhyNotIn looks only at the first need that a cell lacks.
func TestTheNeedsOfSystemsComeFirst(t *testing.T) {
	first := slices.IndexFunc(Needs, func(n Need) bool { return n.Key != "" })
	for _, n := range Needs[first:] {
		if n.Key == "" {
			t.Errorf("%s stands after a need of the settings", n.Name)
		}
	}
}

func TestARegisteredSystemHasTheColumnsOfItsProtocol(t *testing.T) {
	ofRaft, ofZab := Describe(`systems:"raft,etcd"`), Describe(`systems:"zab"`)
	variant := &Cell{Settings: new(settings.Settings), System: &catalog.System{Name: "mine", Protocol: "raft"}}
	if ofRaft.Lacking(variant) != nil || ofZab.Lacking(variant) == nil {
		t.Error("a variant of Raft must have the columns of Raft, and not those of Zab")
	}
	variant.System.OtherProtocol = true
	if ofRaft.Lacking(variant) == nil {
		t.Error("another protocol has the columns of Raft")
	}
}
