package records

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/transform"

	"kdrill/internal/userfile"
)

// Input describes the format of records in a stream.
type Input struct {
	Format    string // lines, json or whole
	Separator string // between the key and the value of a line; empty if lines have no keys
	Key       string // of each record that has none of its own; empty for none
	Null      string // the text for null in lines; empty for none
	Most      int    // maximum total size of a key and a value, in bytes
	Unchosen  bool   // Format is the default, so the lines of a JSON document are joined, and input that lines would damage is refused

	NeedsValues bool // a blank line fits no schema, so those at the end are skipped

	// Encode changes each record before it is passed on. It is called on several goroutines at once, and may be nil.
	Encode func(*Record) error
	// Begin receives the first records of the format json, those that have arrived together, before any is passed on. It may be nil.
	Begin func(first []Record) error
	// Warn receives a sentence about the first line with each kind of problem, before its record is passed on. It may be nil.
	Warn func(problem string)
}

// mostInput is the maximum size of a record, unless the topic has a lower limit.
const mostInput = 256 << 20

// Check returns an error if the format is invalid.
func (i Input) Check() error {
	switch {
	case i.Format != "lines" && i.Format != "json" && i.Format != "whole":
		return fmt.Errorf("--input %s: must be lines, json or whole", i.Format)
	case i.Format == "json" && i.Key+i.Separator != "":
		return errors.New(`-k (--key) and -K (--key-separator) are not for --input json: write the field "key"`)
	case i.Format == "whole" && i.Separator != "":
		return errors.New("-K (--key-separator) is for --input lines: with --input whole, give the key with -k")
	case i.Format != "lines" && i.Null != "":
		return errors.New("--null-marker is for --input lines")
	}
	return nil
}

// Each calls f for each record of a stream, with the line on which it begins. The record is only valid during the call.
// For all formats, text is UTF-8 unless a byte-order mark says otherwise. Lines without a mark, and a whole value, are
// read byte for byte. In the format json, Partition and Offset are those that a record names, or -1.
func (i Input) Each(stream io.Reader, f func(line int, r *Record) error) error {
	if i.Most <= 0 || i.Most > mostInput {
		i.Most = mostInput
	}
	const bufferBytes = 256 << 10
	switch {
	case i.Format == "whole":
		return i.whole(stream, f)
	case i.Format == "lines" && i.Encode == nil:
		return i.eachOfLines(decoded(bufio.NewReaderSize(stream, bufferBytes)), f)
	}

	group := &inputGroup{input: stream, prepare: i.prepare, begin: i.Begin, deliver: f}
	in := decoded(bufio.NewReaderSize(group, bufferBytes))
	var err error
	if i.Format == "json" {
		err = eachValue(in, i.Most, func(line int, text []byte) error { return group.add(line, &Record{Value: text}) })
	} else {
		err = i.eachOfLines(in, i.withoutBlankEnd(group.add))
	}
	return cmp.Or(group.flush(), err) // the group has the earlier lines
}

// prepare encodes a record. In the format json, it first parses the record from the value.
func (i Input) prepare(r *Record) error {
	if i.Format == "json" {
		parsed, err := parseDraft(r.Value)
		if err != nil {
			return cmp.Or(checkFileKind(r.Value), err)
		}
		*r = parsed
	}
	if i.Encode == nil {
		return nil
	}
	return i.Encode(r)
}

func (i Input) whole(stream io.Reader, f func(line int, r *Record) error) error {
	value, err := io.ReadAll(io.LimitReader(stream, int64(i.Most)+1))
	if err != nil {
		return unreadable(err)
	}
	if len(value) > i.Most {
		return tooLong(i.Most)
	}

	r := Record{Value: value}
	if i.Key != "" {
		r.Key = []byte(i.Key)
	}
	if err := i.prepare(&r); err != nil {
		return err
	}
	return f(1, &r)
}

// withoutBlankEnd holds back the blank lines after a record until another record follows.
func (i Input) withoutBlankEnd(f func(line int, r *Record) error) func(line int, r *Record) error {
	if !i.NeedsValues {
		return f
	}
	blanks := 0
	return func(line int, r *Record) error {
		if hasKey := r.Key != nil && i.Separator != ""; !hasKey && r.Value != nil && isBlank(r.Value) && line > 1 {
			blanks++
			return nil
		}
		for ; blanks > 0; blanks-- {
			if err := f(line-blanks, &Record{Value: []byte{}}); err != nil {
				return err
			}
		}
		return f(line, r)
	}
}

// eachOfLines is [Input.Each] for the format lines.
func (i Input) eachOfLines(in *bufio.Reader, f func(line int, r *Record) error) error {
	warn := i.warnOnce()
	separator := unescape(i.Separator)
	hasOddEncoding := false
	isFirst := true
	lacksSeparator := fmt.Sprintf("has no separator %s: such lines are sent without a key; %s", i.Separator, keyAdvice)
	var key []byte
	if i.Key != "" {
		key, lacksSeparator = []byte(i.Key), ""
	}
	r := new(Record)
	return i.eachText(&lineReader{in: in, most: i.Most + len(separator)}, func(line int, text []byte) error {
		lacksKey := len(separator) > 0 && !bytes.Contains(text, separator)
		if lacksKey && isBlank(text) {
			warn(line, "is blank: with -K, such lines are skipped")
			return nil
		}

		*r = Record{}
		r.Key, r.Value = i.split(text, separator)
		if err := i.checkSplit(text, r.Key, isFirst && lacksKey && key == nil); err != nil {
			return err
		}
		switch {
		case lacksKey:
			warn(line, lacksSeparator)
		case isFirst && resemblesKey(separator):
			warn(line, "is split at "+i.Separator+": "+keyAdvice)
		case len(text) == 0 && !i.NeedsValues:
			warn(line, "is blank: such lines are sent as empty values")
		}
		isFirst = false

		if !hasOddEncoding { // one wrong encoding has many symptoms
			problem := encodingProblem(line, r)
			hasOddEncoding = problem != ""
			warn(line, problem)
		}
		warn(line, csvProblem(line, text))
		warn(line, jsonProblem(line, r))
		if len(separator) == 0 || lacksKey {
			r.Key = key
		}
		return f(line, r)
	})
}

// eachText calls f with the text of each record: a line, or a JSON document whose lines are joined.
func (i Input) eachText(lines *lineReader, f func(line int, text []byte) error) error {
	hasBegun := false
	checked := func(line int, text []byte) error {
		if !hasBegun && !isBlank(text) {
			hasBegun = true
			if err := i.checkFirst(text); err != nil {
				return atLine{line, err}
			}
		}
		if err := f(line, text); err != nil {
			return atLine{line, err}
		}
		return nil
	}
	if !i.Unchosen {
		return lines.each(checked)
	}

	d := documents{lines: lines, separator: unescape(i.Separator), null: i.Null, checkFirst: i.checkFirst, deliver: checked}
	if err := lines.each(d.add); err != nil {
		return err
	}
	return d.releaseBlanks()
}

// warnOnce returns a function that reports the first line with each problem. It ignores an empty problem.
func (i Input) warnOnce() func(line int, problem string) {
	warned := map[string]bool{}
	return func(line int, problem string) {
		if problem != "" && i.Warn != nil && !warned[problem] {
			warned[problem] = true
			i.Warn(fmt.Sprintf("line %d %s", line, problem))
		}
	}
}

var errPrintedRecord = errors.New("it is a whole record from kcat -J or kdrill tail --output json: " +
	"add --input json to send its key, value and headers, or --input lines to send the line as a value")

// IsPrintedRecord reports whether a text is a record as kcat -J or kdrill tail --output json prints it.
func IsPrintedRecord(text []byte) bool {
	var fields map[string]json.RawMessage
	if json.Unmarshal(text, &fields) != nil {
		return false
	}
	hasAll := func(names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return fields[name] == nil })
	}
	fromKcat := hasAll("ts", "key", "payload")
	fromTail := hasAll("time_type", "leader_epoch", "producer_id")
	return hasAll("topic", "partition", "offset") && (fromKcat || fromTail)
}

func tooLong(most int) error {
	return fmt.Errorf("the record is larger than the limit of %d bytes", most)
}

// decoded removes a byte-order mark and converts UTF-16 to UTF-8.
func decoded(in *bufio.Reader) *bufio.Reader {
	// The decoder waits for three bytes, and a typed line may be shorter.
	if first, _ := in.Peek(1); len(first) == 0 || first[0] < "\ufeff"[0] {
		return in
	}
	return bufio.NewReaderSize(transform.NewReader(in, userfile.NewDecoder()), 64<<10)
}

// split returns the key and the value of a line.
func (i *Input) split(line, separator []byte) (key, value []byte) {
	value = line
	if len(separator) > 0 {
		if before, after, found := bytes.Cut(line, separator); found {
			key, value = before, after
		}
	}
	if i.Null != "" && string(key) == i.Null {
		key = nil
	}
	if i.Null != "" && string(value) == i.Null {
		value = nil
	}
	return key, value
}

// unescape replaces \t, \0, \n, \r and \x1f in a separator, as kcat does, because shells do not.
func unescape(text string) []byte {
	var out []byte
	for len(text) > 0 {
		if len(text) >= 4 && strings.HasPrefix(text, `\x`) {
			if n, err := strconv.ParseUint(text[2:4], 16, 8); err == nil {
				out, text = append(out, byte(n)), text[4:]
				continue
			}
		}
		if at := strings.IndexByte("t0nr", (text + " ")[1]); text[0] == '\\' && at >= 0 {
			out, text = append(out, "\t\x00\n\r"[at]), text[2:]
			continue
		}
		out, text = append(out, text[0]), text[1:]
	}
	return out
}

func isBlank(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 }

// lineReader splits an input into lines of a limited length.
type lineReader struct {
	in      *bufio.Reader
	most    int
	number  int  // of the last line
	isAtEnd bool // a terminal would wait for more after its ctrl+d
}

// next returns a line without its end, or [io.EOF]. The line is valid until the next call.
func (l *lineReader) next() ([]byte, error) {
	if l.isAtEnd {
		return nil, io.EOF
	}
	l.number++
	var long longText
	text, err := l.in.ReadSlice('\n')
	for ; errors.Is(err, bufio.ErrBufferFull); text, err = l.in.ReadSlice('\n') {
		if long.add(text); long.size > l.most {
			return nil, atLine{l.number, tooLong(l.most)}
		}
	}
	if err != nil && !errors.Is(err, io.EOF) { // the line has no end
		return nil, unreadable(err)
	}

	l.isAtEnd = err != nil
	if text = long.take(text); len(text) == 0 {
		return nil, io.EOF
	}
	for n := len(text); n > 0 && (text[n-1] == '\n' || text[n-1] == '\r'); n-- { // quicker than bytes.TrimRight
		text = text[:n-1]
	}
	if len(text) > l.most {
		return nil, atLine{l.number, tooLong(l.most)}
	}
	return text, nil
}

// each calls f for each line. f may read further lines itself.
func (l *lineReader) each(f func(line int, text []byte) error) error {
	for {
		text, err := l.next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = f(l.number, text)
		}
		if err != nil {
			return err
		}
	}
}

// longText has the beginning of a line or a value in pieces. One growing slice would take five times its size before it reaches a limit.
type longText struct {
	pieces  [][]byte
	size    int
	escapes int // backslashes
}

func (l *longText) add(piece []byte) {
	l.pieces = append(l.pieces, bytes.Clone(piece))
	l.size += len(piece)
	l.escapes += bytes.Count(piece, []byte(`\`))
}

// take returns the whole text, and forgets it.
func (l *longText) take(end []byte) []byte {
	if l.size == 0 {
		return end
	}
	pieces := append(l.pieces, end)
	*l = longText{}
	return bytes.Join(pieces, nil)
}

func unreadable(err error) error { return fmt.Errorf("read the input: %w", err) }

// atLine is an error with the number of an input line.
type atLine struct {
	line int
	error
}

func (a atLine) Error() string { return fmt.Sprintf("line %d: %v", a.line, a.error) }
func (a atLine) Unwrap() error { return a.error }
