package printer

import (
	"kdrill/admin/records"
	"kdrill/internal/plain"
)

// JSON prints a line for each record, see [records.Record.MarshalJSON].
type JSON struct{}

// Next implements [Printer].
func (JSON) Next(list []records.Record) func([]byte) []byte { return eachRecord(list, appendJSON) }

func appendJSON(out []byte, r *records.Record) []byte {
	line, _ := r.MarshalJSON() // it has only texts and numbers
	return append(append(out, plain.EscapeJSON(line)...), '\n')
}
