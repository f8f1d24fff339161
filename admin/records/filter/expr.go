package filter

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/itchyny/gojq"

	"kdrill/admin/records"
)

// Expr is a jq expression that is applied to the value of a record. The variables $key, $headers, $topic, $partition,
// $offset, $time, $size, $tombstone and $aborted are available, too, and $cause and $origin for a dead letter.
type Expr struct {
	text         string
	code         *gojq.Code
	about        bool // it uses variables
	ignoresValue bool // it uses only variables

	parse   func([]byte) (any, error)
	direct  direct   // nil if it needs gojq
	needles []needle // a matching value has one of them; nil if there are none
	mayLoop bool
	words   []string // its names and strings, quoted
	times   map[string]typedTime

	mismatch   atomic.Pointer[string] // the first comparison of values that have no order
	mismatches atomic.Int64
}

var variables = []string{
	"$key", "$headers", "$topic", "$partition", "$offset", "$time", "$cause", "$origin", "$tombstone", "$aborted", SizeVariable,
}

// ParseExpr parses an expression. Its error contains the position of the mistake.
func ParseExpr(text string) (*Expr, error) { return parseExpr(text, time.Now()) }

func parseExpr(text string, now time.Time) (*Expr, error) {
	query, err := parseQuery(text)
	if err != nil {
		if at, ok := errors.AsType[*gojq.ParseError](err); ok {
			before := text[:min(max(at.Offset-len(at.Token), 0), len(text))]
			return nil, fmt.Errorf("expression %s: %w behind %q", text, err, before)
		}
		return nil, fmt.Errorf("expression %s: %w", text, err)
	}
	e := &Expr{text: text, about: strings.Contains(text, "$"), parse: parseJSON, mayLoop: mayLoop(query), words: wordsOf(query)}
	e.times = typedTimes(query, now)
	if used := new(usedFields); used.collect(query) {
		e.parse = used.parse
		e.ignoresValue = e.about && len(*used) == 0
	} else {
		e.ignoresValue = strings.HasPrefix(strings.TrimLeft(text, "( "), "$")
	}
	e.needles = needlesOf(query)
	replaceComparisons(reflect.ValueOf(query))
	e.direct = e.compileDirect(query)
	refuseIndexesOfStrings(query)
	addGuards(query)
	e.code, err = gojq.Compile(query, gojq.WithVariables(slices.Concat(variables, []string{maxSizeVariable})),
		gojq.WithFunction(compareFunction, 3, 3, e.compare), gojq.WithFunction(numberFunction, 1, 1, exactNumber),
		gojq.WithFunction(sizeFunction, 1, 1, checkSize), gojq.WithFunction(costFunction, 4, 4, checkCost),
		gojq.WithFunction(indexableFunction, 0, 0, checkIndexable))
	if err != nil {
		return nil, fmt.Errorf("expression %s: %w", text, err)
	}
	return e, nil
}

// Column is an expression that the console applies to many records while it draws. After one record has reached a limit, it
// applies to no other, because the console would wait as long for each.
type Column struct {
	*Expr
	Limit error // the one that it has reached, or nil
}

// ParseColumn is [ParseExpr] for a [Column].
func ParseColumn(text string) (*Column, error) {
	e, err := ParseExpr(text)
	return &Column{Expr: e}, err
}

// First implements [records.Expr].
func (c *Column) First(r *records.Record) (value any, ok bool) {
	if c.Limit != nil {
		return nil, false
	}
	err := c.evaluate(r, func(first any) bool {
		value, ok = first, true
		return false
	})
	if isOverLimit(err) {
		c.Limit = err
	}
	return value, ok
}

// Cell implements [records.Expr].
func (c *Column) Cell(r *records.Record) string {
	switch value, ok := c.First(r); {
	case ok:
		return records.CellText(value)
	case c.Limit != nil:
		return "(limit reached)"
	}
	return ""
}

func isOverLimit(err error) bool {
	return errors.Is(err, errTooSlow) || errors.Is(err, errTooLarge) || errors.Is(err, errTooMuchMemory)
}

// String returns the expression as typed.
func (e *Expr) String() string { return e.text }

// test reports whether the result is neither false nor null, and why that may be wrong. A missing field is no such reason, because
// optional fields are usual.
func (e *Expr) test(r *records.Record) (holds bool, d doubt) {
	mismatches := e.mismatches.Load()
	err := e.evaluate(r, func(value any) bool {
		holds = isTrue(value)
		return !holds
	})
	isUnread := errors.Is(err, errNotJSON)
	switch {
	case e.mismatches.Load() != mismatches:
		d = doubt{mismatched, *e.mismatch.Load()}
	case holds:
	case isUnread && r.Cut.Value > 0, e.about && r.Cut.Key+r.Cut.Headers > 0:
		d = doubt{kind: truncated}
	case isUnread && r.ValueAs.Problem != "":
		d = doubt{undecoded, r.ValueAs.Problem}
	case isUnread:
		d = doubt{notJSON, err.Error()}
	case isOverLimit(err):
		d = doubt{tooSlow, err.Error()}
	case err != nil && !aboutNull().MatchString(err.Error()):
		d = doubt{exprFailed, err.Error()}
	}
	return holds, d
}

// First returns the first result. ok is false if there is none, or if the value is not JSON.
func (e *Expr) First(r *records.Record) (value any, ok bool) {
	for value := range e.values(r) {
		return value, true
	}
	return nil, false
}

// Cell returns the first result as text, with strings unquoted, or "" if there is none.
func (e *Expr) Cell(r *records.Record) string {
	value, ok := e.First(r)
	if !ok {
		return ""
	}
	return records.CellText(value)
}

// Blind returns why the expression cannot be applied to the value of a record. It returns "" if it can, or if it does
// not use the value.
func (e *Expr) Blind(r *records.Record) string {
	if mismatch := e.mismatch.Load(); mismatch != nil {
		return fmt.Sprintf("%s %s", e, *mismatch)
	}
	why := r.ValueAs.Problem
	switch {
	case r.Value == nil || r.ValueAs.JSON != nil || e.ignoresValue:
		return ""
	case r.Cut.Value > 0:
		why = "it is too large"
	case why == "" && records.IsJSON(r.ValueAs.Content(r.Value)):
		return ""
	case why == "":
		why = "it is not JSON"
	}
	const text = "%s cannot be applied to all values, for example not to record %d in %s/%d: %s"
	return fmt.Sprintf(text, e, r.Offset, r.Topic, r.Partition, why)
}

func (e *Expr) values(r *records.Record) func(func(any) bool) {
	return func(yield func(any) bool) { _ = e.evaluate(r, yield) } // an error only ends the results
}

var errNotJSON = errors.New("it is not JSON")

// evaluate passes the results to yield, up to the first error. An expression with variables also has results if the value is not JSON.
func (e *Expr) evaluate(r *records.Record, yield func(any) bool) error {
	data := r.ValueAs.Content(r.Value)
	passed, isComplete := e.runDirect(data, yield)
	if isComplete {
		return nil
	}
	value, err := e.parse(data)
	var unread error
	if err != nil && r.Value != nil && !e.ignoresValue {
		unread = errNotJSON
	}
	if err != nil && !e.about {
		return unread
	}
	return cmp.Or(unread, e.run(r, value, func(result any) bool {
		passed--
		return passed >= 0 || yield(result)
	}))
}

// run passes the results of gojq to yield, up to the first error.
func (e *Expr) run(r *records.Record, input any, yield func(any) bool) error {
	about := make([]any, len(variables), len(variables)+1)
	if e.about {
		about = variablesOf(r)
	}
	maxSize := maxSizeFor(r.Held())
	ctx := context.Background()
	if e.mayLoop {
		limit := &budget{Context: ctx, maxSize: maxSize}
		defer limit.release()
		ctx = limit
	}
	results := e.code.RunWithContext(ctx, input, append(about, maxSize)...)
	for {
		value, more := results.Next()
		switch err, failed := value.(error); {
		case failed && errors.Is(err, haltTooLarge):
			return errTooLarge
		case failed && errors.Is(err, haltTooSlow):
			return errTooSlow
		case !more || failed || !yield(value):
			return err
		}
	}
}

// variablesOf returns the values of the variables.
func variablesOf(r *records.Record) []any {
	key, err := parseJSON(r.KeyAs.Searched(r.Key))
	if err != nil && r.Key != nil {
		key = records.Text(r.Key)
	}
	var at any // null without a time
	if r.Dated() {
		at = r.Time.UTC().Format(time.RFC3339Nano)
	}
	headers := map[string]any{}
	for _, h := range r.Headers {
		headers[h.Key] = records.Text(h.Value)
		if _, isNumber := h.Number(); isNumber && h.AboutFailure() {
			headers[h.Key] = h.Text()
		}
	}
	var cause, origin any
	if letter, ok := r.DeadLetter(); ok {
		cause = letter.Cause()
		origin = letter.Topic
	}
	isAborted := r.Transaction == records.Aborted
	return []any{key, headers, r.Topic, int(r.Partition), int(r.Offset), at, cause, origin, r.Value == nil, isAborted, int(r.Size())}
}

// parseJSON parses one JSON value. Numbers keep their digits.
func parseJSON(data []byte) (value any, err error) {
	in := json.NewDecoder(bytes.NewReader(data))
	in.UseNumber()
	if err := in.Decode(&value); err != nil {
		return nil, err
	}
	if _, err := in.Token(); err != io.EOF {
		return nil, errors.New("more than one value")
	}
	return value, nil
}
