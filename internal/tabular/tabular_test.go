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

func TestWhichColumnsMayBeLeftOutOrCompared(t *testing.T) {
	for _, c := range []struct {
		column                   Column
		isOptional, isComparable bool
	}{
		{Figure.Titled("lag"), false, true},
		{Figure.Titled("").Optional(1), true, false},
		{Verdict.Titled("state").Optional(1), false, false},
	} {
		if c.column.IsOptional() != c.isOptional || c.column.IsComparable() != c.isComparable {
			t.Errorf("%+v: want optional: %t, comparable: %t", c.column, c.isOptional, c.isComparable)
		}
	}
}
