package e2e

import (
	"slices"
	"strings"
	"testing"
)

// A producer is the only way to change a cluster that the compiler does not keep behind a plan.
func TestOnlyTheCommandProduceOpensAProducer(t *testing.T) {
	t.Parallel()
	var got []string
	for file, source := range productSources(t) {
		if under(file, "cmd") && strings.Contains(source, "recordio.Producer") {
			got = append(got, file)
		}
	}
	if want := []string{"cmd/records/produce.go"}; !slices.Equal(got, want) {
		t.Errorf("got producers in %v, want them only in %v: write records with an operation", got, want)
	}
}
