package tabular

import "testing"

func TestCountsAsPeopleTypeThem(t *testing.T) {
	for text, want := range map[string]float64{"7": 7, "1,200": 1200, "1,200.5": 1200.5, "1.2k/s": 1200, "2M": 2e6} {
		if got, err := Count.Parse(text); got != want || err != nil {
			t.Errorf("%s: got %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "k", "1,5", "1,5,000", "NaN", "Inf"} {
		if got, err := Count.Parse(text); err == nil {
			t.Errorf("%q is read as %v, want an error", text, got)
		}
	}
}

func TestAVerdictIsNeverLeftOut(t *testing.T) {
	for column, want := range map[Column]bool{
		Figure.Titled("lag"): false, Figure.Titled("").Optional(1): true, Verdict.Titled("state").Optional(1): false,
	} {
		if got := column.IsOptional(); got != want {
			t.Errorf("%+v: optional: %t, want %t", column, got, want)
		}
	}
}
