package records

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"kdrill/internal/packed"
	"kdrill/internal/shell"
)

// Any bytes are a valid record, so an odd line only gets a warning. A recognised mistake is refused, unless the user has chosen the format.

// keyAdvice is for a separator that may have been meant as a key.
const keyAdvice = "-K (--key-separator) splits each line: write KEY:VALUE and use -K :, or give all records one key with -k"

// resemblesKey reports whether a text is probably meant as a key, and not as a separator.
func resemblesKey(separator []byte) bool {
	return bytes.ContainsFunc(separator, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

// SeparatorAsKeyError is the value of -k if it was probably meant for -K.
type SeparatorAsKeyError string

func (e SeparatorAsKeyError) Error() string {
	const text = "-k %s has no letter or digit and occurs in this line, but -k (--key) is the key of all records: to split each line, " +
		"write -K %[1]s (--input whole and --input json take any key)"
	return fmt.Sprintf(text, shell.Quote(string(e)))
}

// checkFirst refuses an input by the text of its first record.
func (i Input) checkFirst(text []byte) error {
	key := unescape(i.Key)
	switch {
	case len(key) > 0 && i.Separator == "" && !resemblesKey(key) && bytes.Contains(text, key):
		return SeparatorAsKeyError(i.Key)
	case !i.Unchosen:
		return nil
	case IsPrintedRecord(text), isArrayOfPrintedRecords(text):
		return errPrintedRecord
	}
	return checkFileKind(text)
}

func isArrayOfPrintedRecords(text []byte) bool {
	var elements []json.RawMessage
	return json.Unmarshal(text, &elements) == nil && len(elements) > 0 && IsPrintedRecord(elements[0])
}

// unpackCommands write the content of a file to standard output, by its compression.
var unpackCommands = map[string]string{
	"gzip": "gzip -dc", "zstd": "zstd -dc", "lz4": "lz4 -dc", "bzip2": "bzip2 -dc", "xz": "xz -dc", "zip": "unzip -p",
}

// checkFileKind refuses the beginning of a file whose lines are no records.
func checkFileKind(text []byte) error {
	if hasCSVTitles(text) {
		return errors.New("it has the header row of kdrill's CSV, which lacks parts of the records: save them with " +
			"kdrill tail TOPIC --from-beginning -o json, and restore them with --input json (--input lines sends each row as text)")
	}

	// Some marks are letters, with which a text may begin, too.
	isBinary := !utf8.Valid(text) || bytes.ContainsFunc(text, func(r rune) bool { return r < '\t' })
	compression := packed.NameOf(text)
	if compression == "" || !isBinary {
		return nil
	}
	advice := "unpack it first"
	if command := unpackCommands[compression]; command != "" {
		advice = "pipe the output of " + command + " FILE to this command"
	}
	return fmt.Errorf("the input is compressed with %s: %s, or use --input whole to send the file as one record", compression, advice)
}

// checkSplit refuses a line whose record would be damaged, unless the user has chosen the format.
func (i *Input) checkSplit(text, key []byte, isFirstWithoutKey bool) error {
	switch {
	case !i.Unchosen:
		return nil
	case isFirstWithoutKey && resemblesKey(unescape(i.Separator)):
		return fmt.Errorf("it has no separator %s, so it would get no key. %s (--input lines sends it anyway)", i.Separator, keyAdvice)
	case !isUnfinishedJSON(key) || json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)) != nil:
		return nil
	}

	advice := `Write each line as KEY:VALUE, use another separator for keys in JSON, such as -K '\t', or leave out -K`
	if resemblesKey(unescape(i.Separator)) {
		advice = keyAdvice
	}
	return fmt.Errorf("the separator %s would split it inside its JSON. %s (--input lines splits it anyway)", i.Separator, advice)
}

// encodingProblem returns the rest of a sentence about a line that is not plain UTF-8, or "".
func encodingProblem(line int, r *Record) string {
	first := r.Key
	if first == nil {
		first = r.Value
	}
	has := func(b byte) bool { return bytes.IndexByte(r.Key, b) >= 0 || bytes.IndexByte(r.Value, b) >= 0 }
	isUTF8 := utf8.Valid(r.Key) && utf8.Valid(r.Value)
	switch {
	case line == 1 && !isUTF8 && packed.HasMark(first):
		return "begins like a compressed file, but is sent as lines: unpack it first, or use --input whole for one record"
	case has(0):
		return "has zero bytes, which are sent unchanged: convert UTF-16 with iconv -f UTF-16LE -t UTF-8, " +
			"or use --input whole for binary data"
	case !isUTF8:
		return "is not UTF-8, and is sent unchanged: convert text with iconv, or use --input whole for binary data"
	case has('\r'):
		return `has a carriage return, which does not end a record: if it should, convert the input with tr '\r' '\n'`
	case bytes.HasPrefix(first, []byte("\ufeff")):
		return "begins with a byte-order mark, which is sent as a part of the record: send joined files one by one"
	}
	return ""
}

// CSVTitles are the titles of the columns that every CSV file of records has.
const CSVTitles = "partition,offset,time,key,value"

// hasCSVTitles also recognises the titles after a spreadsheet has saved them with quotes, or with another separator.
func hasCSVTitles(text []byte) bool {
	titles := strings.NewReplacer(`"`, "", ";", ",", "\t", ",").Replace(string(Head(text, 2*len(CSVTitles))))
	return strings.HasPrefix(strings.TrimPrefix(titles, "topic,"), CSVTitles)
}

// csvProblem returns the rest of a sentence about the titles of kdrill's own CSV, or "".
func csvProblem(line int, text []byte) string {
	if line > 1 || !hasCSVTitles(text) {
		return ""
	}
	return "has the titles of kdrill's CSV, but each row is sent as text: " +
		"to restore records, use kdrill tail --output json with --input json"
}

// jsonProblem returns the rest of a sentence about a line whose key or value is only the beginning of JSON, or "".
func jsonProblem(line int, r *Record) string {
	switch {
	case line > maxParsedLines:
		return ""
	case isUnfinishedJSON(r.Key):
		return `is split inside its JSON, at the first separator: choose another one, such as -K '\t', or leave out -K if it has no key`
	case isUnfinishedJSON(r.Value):
		return "has only the beginning of a JSON value, but each line is sent as a record: use --input whole for one record, " +
			"jq -c . for one per value, or jq -c '.[]' for one per element of an array"
	}
	return ""
}

func beginsAsJSON(text []byte) bool {
	return bytes.HasPrefix(text, []byte("{")) || bytes.HasPrefix(text, []byte("["))
}

func isUnfinishedJSON(text []byte) bool {
	text = bytes.TrimSpace(text)
	if !beginsAsJSON(text) || json.Valid(text) {
		return false
	}
	return errors.Is(json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)), io.ErrUnexpectedEOF)
}
