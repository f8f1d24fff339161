package printer

import (
	"kdrill/admin/records"
)

// JSON prints a line for each record, see [records.Record.AppendJSON].
type JSON struct{}

// Next implements [Printer].
func (JSON) Next(list []records.Record) func([]byte) []byte {
	return eachRecord(list, func(out []byte, r *records.Record) []byte { return append(r.AppendJSON(out), '\n') })
}
