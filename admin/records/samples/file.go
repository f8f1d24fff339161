package samples

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/internal/lazy"
	"kdrill/internal/userfile"
)

// MaxSize is the size of the largest sample in bytes. Thousands of copies are sent.
const MaxSize = 16 << 10

var errTooLarge = fmt.Errorf("it is larger than %d bytes: use one smaller record", MaxSize)

// ParseFile returns the record in a file. The file has its value, or the whole record: then isWhole is true.
func ParseFile(name string, data []byte) (r records.Record, isWhole bool, err error) {
	if len(data) > MaxSize {
		return r, false, errTooLarge
	}
	data, err = withoutComments(name, data)
	if err != nil {
		return r, false, err
	}
	if isRecord(data) {
		if r, err = records.ParseDraft(data); err != nil {
			err = fmt.Errorf(`it has the fields of a whole record, but %w; to send it as a value, write {"value": …} around it`, err)
		}
		return r, true, err
	}

	var compact bytes.Buffer
	switch {
	case json.Compact(&compact, data) == nil:
		data = compact.Bytes()
	case utf8.Valid(data):
		data = bytes.TrimRight(data, "\r\n")
	}
	return records.Record{Value: data}, false, nil
}

// jsonStart matches the beginning of a JSON object or array, also after comments. Its group is the bracket.
var jsonStart = lazy.Regexp(`^(?:\s|(?://|#).*\n|/\*(?s:.*?)\*/)*([{\[])`)

// withoutComments removes the comments of a sample in JSON, and returns any other sample unchanged.
func withoutComments(name string, data []byte) ([]byte, error) {
	start := jsonStart().FindSubmatch(data)
	if start == nil {
		return data, nil
	}
	text, err := userfile.JSON(name, data)
	switch {
	case err == nil:
		return text, nil
	case string(start[1]) == "[": // many lines of logs begin with a bracket
		return data, nil
	}
	return nil, fmt.Errorf("it is not one JSON value (%w): keep one complete record in the file, and begin comments with //", err)
}

// isRecord reports whether a text is a whole record: an object that has a value, and only the fields that kdrill tail --output json or
// kcat -J print. Applications use kcat's name payload, too, so that one only counts beside a position.
func isRecord(data []byte) bool {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(data, &fields) // other texts have no fields
	for name := range fields {
		if !records.IsPrintedField(name) {
			return false
		}
	}

	has := func(name string) bool { return fields[name] != nil }
	isFromKcat := has("payload") && has("topic") && has("partition") && has("offset")
	return has("value") || has("value_base64") || isFromKcat
}

// DescribeReading returns a sentence that tells the user how a sample was read.
func DescribeReading(name string, isWhole bool) string {
	if isWhole {
		return name + ` is read as a whole record, because it has only "value" and other fields of kdrill tail --output json`
	}
	return name + " is read as the value of a record"
}
