package cli

import (
	"encoding/json"
	"io"

	"github.com/spf13/cobra"
)

// jsonFlag adds --json to a command. docs/reference/json.md describes the documents.
func jsonFlag(cmd *cobra.Command) *bool {
	return cmd.Flags().Bool("json", false, "print one JSON document, for scripts; docs/reference/json.md describes it")
}

func printJSON(out io.Writer, document any) error {
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(document)
}

// nonNil returns a copy of all that is never nil. JSON then shows an empty list as [], not as null.
func nonNil[T any](all []T) []T { return append([]T{}, all...) }
