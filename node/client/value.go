package client

import (
	"bytes"
	"fmt"
)

// valueFormat explains itself, because users see these records in a tail of their own topics.
const valueFormat = "test record %d (run %d)"

func testValue(run, number int64) []byte { return fmt.Appendf(nil, valueFormat, number, run) }

// ParseValue returns the run and the number in the value of a writer's record.
func ParseValue(value []byte) (run, number int64, ok bool) {
	if _, err := fmt.Fscanf(bytes.NewReader(value), valueFormat, &number, &run); err == nil {
		return run, number, true
	}
	return parseBareNumbers(value)
}

// IsTestValue reports whether a value looks like that of a writer's test record.
func IsTestValue(value []byte) bool {
	_, err := fmt.Fscanf(bytes.NewReader(value), valueFormat, new(int64), new(int64))
	return err == nil
}
