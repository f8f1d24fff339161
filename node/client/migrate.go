package client

import (
	"bytes"
	"fmt"
)

// parseBareNumbers parses the test records of early releases. They stay in their topics, and a verdict must not count them as lost.
func parseBareNumbers(value []byte) (run, number int64, ok bool) {
	_, err := fmt.Fscanf(bytes.NewReader(value), "%d %d", &run, &number)
	return run, number, err == nil
}

// parseSentence does the same for the releases before test records were JSON.
func parseSentence(value []byte) (run, number int64, ok bool) {
	_, err := fmt.Fscanf(bytes.NewReader(value), "test record %d (run %d)", &number, &run)
	return run, number, err == nil
}
