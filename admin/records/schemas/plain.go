package schemas

import (
	"bytes"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
)

// isPlain reports whether a record obviously has no schema. Trying each layout would take a tenth of the time of printing it.
func (d *Decoder) isPlain(r *records.Record) bool {
	if !beginsAsText(r.Key) || !beginsAsText(r.Value) || slices.ContainsFunc(r.Headers, mayNameSchema) {
		return false
	}
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	return len(d.formats) == 0
}

// beginsAsText excludes the frames of all registries, which begin with a control character, and container files.
func beginsAsText(data []byte) bool {
	return len(data) == 0 || (data[0] >= ' ' && !bytes.HasPrefix(data, []byte(avro.ContainerMagic)))
}

func mayNameSchema(h records.Header) bool {
	return strings.HasSuffix(h.Key, "_schema_id") || strings.HasPrefix(h.Key, "apicurio.")
}
