package client

import (
	"bytes"
	"fmt"
)

// A test record looks like a small order, because users see it in a tail. Its value ends with the fields that a verdict needs. The run is a
// string, which jq does not round.
const (
	numberField = `"seq":`
	valueEnd    = numberField + `%d,"test_run":"%d"}`
)

var testItems = [...]string{"tea", "mug", "lamp", "kettle", "book", "pen", "chair"}

// testValue returns the value of the nth record of a run, which has a number in its partition.
func testValue(run, n, number int64) []byte {
	return fmt.Appendf(nil, `{"item":%q,"quantity":%d,`+valueEnd, testItems[n%int64(len(testItems))], 1+n%5, number, run)
}

// ParseValue returns the run and the number in the value of a writer's record.
func ParseValue(value []byte) (run, number int64, ok bool) {
	if run, number, ok = parseMarked(value); ok {
		return run, number, true
	}
	return parseBareNumbers(value)
}

// IsTestValue reports whether a value looks like that of a writer's test record.
func IsTestValue(value []byte) bool {
	_, _, ok := parseMarked(value)
	return ok
}

func parseMarked(value []byte) (run, number int64, ok bool) {
	at := bytes.LastIndex(value, []byte(numberField))
	if at < 0 {
		return parseSentence(value)
	}
	_, err := fmt.Fscanf(bytes.NewReader(value[at:]), valueEnd, &number, &run)
	return run, number, err == nil
}
