package records

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// maxParsedLines limits the lines that are parsed to find out whether an input is JSON. Parsing all would slow down a large input.
const maxParsedLines = 100

const (
	linesAdvice   = "(--input lines sends each line as a record)"
	byteOrderMark = "\ufeff"
)

// documents passes on the lines of an input, but joins those of a JSON document, as jq -c does. It reads ahead only within a document,
// so a complete line never waits for the next one.
type documents struct {
	lines      *lineReader
	separator  []byte // a document may follow a key
	null       string
	checkFirst func(text []byte) error
	deliver    func(line int, text []byte) error

	hasRecords bool
	isText     bool // a line was not JSON, so a bracket in a later one begins no document, as in a log
	hasJoined  bool // a document had several lines, so all others must be JSON, too

	blanks     []byte // lines that are records, unless they turn out to separate documents
	firstBlank int
}

// add takes the next line, and reads the rest of the documents that begin in it.
func (d *documents) add(line int, text []byte) error {
	if d.isText || d.isUsualLine(line, text) {
		return d.deliver(line, text)
	}
	if unmarked, hasMark := bytes.CutPrefix(text, []byte(byteOrderMark)); hasMark && (d.hasJoined || isUnfinishedJSON(unmarked)) {
		text = unmarked // of a concatenated file
	}
	if isBlank(text) {
		return d.holdBlank(line, text)
	}

	for !isBlank(text) {
		var err error
		if text, err = d.takeRecord(d.lines.number, text); err != nil {
			return err
		}
		d.hasRecords = true
	}
	return nil
}

// isUsualLine is the quick way for a large input with one object in each line.
func (d *documents) isUsualLine(line int, text []byte) bool {
	isSettled := line > maxParsedLines && !d.hasJoined && len(d.blanks) == 0
	return isSettled && len(text) > 0 && text[len(text)-1] == '}'
}

// takeRecord passes on the record that begins with a text, and returns what follows it in its last line. Files without a final line
// break give "}{" when they are concatenated.
func (d *documents) takeRecord(line int, text []byte) (rest []byte, err error) {
	value := d.valueOf(text)
	isParsed := line <= maxParsedLines || d.hasJoined
	switch {
	case !isParsed && !isOpen(value):
	case isBlank(value), string(value) == d.null, json.Valid(value):
	case d.hasJoined, isUnfinishedJSON(value), isObjectBeforeBracket(value):
		return d.join(line, text, len(text)-len(value))
	default:
		d.isText = true
	}

	if !d.hasRecords && len(d.blanks) > 0 { // they must not be sent before a refusal
		if err := d.checkFirst(text); err != nil {
			return nil, atLine{line, err}
		}
	}
	if err := d.releaseBlanks(); err != nil {
		return nil, err
	}
	return nil, d.deliver(line, text)
}

// valueOf returns the end of a line that may be JSON. A separator within JSON does not count: [Input.checkSplit] refuses that.
func (d *documents) valueOf(text []byte) []byte {
	if len(d.separator) == 0 {
		return text
	}
	if key, value, found := bytes.Cut(text, d.separator); found && !isUnfinishedJSON(key) {
		return value
	}
	return text
}

// isOpen reports whether a text begins with a bracket, and does not end with its counterpart.
func isOpen(text []byte) bool {
	if text = bytes.TrimSpace(text); len(text) == 0 {
		return false
	}
	first, last := text[0], text[len(text)-1]
	return (first == '{' && last != '}') || (first == '[' && last != ']')
}

// isObjectBeforeBracket recognises the line {"a":1}{, in which a file of one line meets an indented one.
func isObjectBeforeBracket(text []byte) bool {
	text = bytes.TrimSpace(text)
	last := len(text) - 1
	return text[0] == '{' && beginsAsJSON(text[last:]) && json.Valid(text[:last])
}

// join reads the document that begins at a position of a line, and passes it on without its white space.
func (d *documents) join(line int, text []byte, at int) (rest []byte, err error) {
	held := &heldLines{lines: d.lines, data: append(bytes.Clone(text), '\n'), read: at}
	decoder := json.NewDecoder(held)
	var document json.RawMessage
	err = decoder.Decode(&document)
	switch {
	case held.err != nil:
		return nil, held.err
	case err != nil && d.isBrokenLine(held.data):
		if err := d.releaseBlanks(); err != nil {
			return nil, err
		}
		return nil, d.deliverLines(line, held.data)
	case err != nil && d.lines.isAtEnd && isUnfinishedJSON(held.data[at:]):
		return nil, atLine{line, errors.New("the JSON document that begins here has no end: is the file complete? " + linesAdvice)}
	case err != nil:
		return nil, atLine{d.lines.number, fmt.Errorf("the JSON document from line %d is invalid: %w %s", line, err, linesAdvice)}
	}

	rest = bytes.Trim(held.data[at+int(decoder.InputOffset()):], " \t\r\n"+byteOrderMark)
	if len(rest) > 0 && !beginsAsJSON(rest) {
		return nil, atLine{d.lines.number, errors.New("other text follows a JSON document in this line " + linesAdvice)}
	}
	d.hasJoined, d.blanks = true, nil
	record := bytes.NewBuffer(bytes.Clone(held.data[:at]))
	if err := json.Compact(record, document); err != nil {
		return nil, atLine{line, err}
	}
	return rest, d.deliver(line, record.Bytes())
}

// isBrokenLine reports whether lines that make no document are meant as records. To test a consumer, people send broken JSON: alone, or
// before whole objects of one line each. A broken line at the end of others is more likely the rest of a file that was cut.
func (d *documents) isBrokenLine(lines []byte) bool {
	first, others, _ := bytes.Cut(lines, []byte("\n"))
	isOnlyBracket := len(bytes.TrimSpace(d.valueOf(first))) == 1
	if d.hasJoined || isOnlyBracket || (len(others) == 0 && d.hasRecords) {
		return false
	}
	for line := range bytes.Lines(others) {
		if value := d.valueOf(line); !bytes.HasPrefix(value, []byte("{")) || !json.Valid(value) {
			return false
		}
	}
	return true
}

func (d *documents) deliverLines(line int, lines []byte) error {
	for text := range bytes.Lines(lines) {
		if err := d.deliver(line, text[:len(text)-1]); err != nil {
			return err
		}
		line++
	}
	return nil
}

// holdBlank keeps a blank line until the next record shows what it is.
func (d *documents) holdBlank(line int, text []byte) error {
	const maxHeldBytes = 4 << 10
	if d.hasJoined {
		return nil
	}
	if len(d.blanks) == 0 {
		d.firstBlank = line
	}
	if d.blanks = append(append(d.blanks, text...), '\n'); len(d.blanks) > maxHeldBytes {
		return d.releaseBlanks()
	}
	return nil
}

func (d *documents) releaseBlanks() error {
	if len(d.blanks) == 0 {
		return nil
	}
	blanks := d.blanks
	d.blanks = nil
	return d.deliverLines(d.firstBlank, blanks)
}

// heldLines gives a decoder one line at a time, and keeps the lines.
type heldLines struct {
	lines *lineReader
	data  []byte
	read  int
	err   error // of the input, and not of its JSON
}

// Read implements [io.Reader].
func (h *heldLines) Read(p []byte) (int, error) {
	if h.read == len(h.data) {
		text, err := h.lines.next()
		if errors.Is(err, io.EOF) {
			return 0, io.EOF
		}
		if err == nil && len(h.data)+len(text) > h.lines.most {
			err = atLine{h.lines.number, tooLong(h.lines.most)}
		}
		if h.err = err; err != nil {
			return 0, err
		}
		h.data = append(append(h.data, text...), '\n')
	}
	n := copy(p, h.data[h.read:])
	h.read += n
	return n, nil
}
