package printer

import (
	"kdrill/admin/records"
	"kdrill/internal/plain"
)

// JSON prints a line for each record, see [records.Record.MarshalJSON].
type JSON struct{}

// Next implements [Printer].
func (JSON) Next(list []records.Record) func([]byte) []byte {
	return func(out []byte) []byte { return plain.EscapeJSON(records.AppendJSON(out, list)) }
}
