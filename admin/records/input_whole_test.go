package records

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheKeyFlagAndBlankLinesGiveTheRecordsOfEachFormat(t *testing.T) {
	encode := func(*Record) error { return nil }
	for name, tt := range map[string]struct {
		input      Input
		text, want string
	}{
		"a whole value":               {Input{Format: "whole"}, "a:b\n", `1 "" "a:b\n";`},
		"a whole value with a key":    {Input{Format: "whole", Key: ":"}, "a:b\n", `1 ":" "a:b\n";`},
		"lines with a key":            {Input{Format: "lines", Key: "42"}, "a42b\nc\n", `1 "42" "a42b";2 "42" "c";`},
		"a key for lines without one": {Input{Format: "lines", Key: "k", Separator: ":"}, "a:b\nc\n", `1 "a" "b";2 "k" "c";`},
		"blank lines for a schema": {
			Input{Format: "lines", NeedsValues: true, Encode: encode}, "a\n\n\nb\n\n", `1 "" "a";2 "" "";3 "" "";4 "" "b";`,
		},
	} {
		var got string
		err := tt.input.Each(strings.NewReader(tt.text), func(line int, r *Record) error {
			got += fmt.Sprintf("%d %q %q;", line, r.Key, r.Value)
			return nil
		})
		if err != nil || got != tt.want {
			t.Errorf("%s: got %s and the error %v, want %s", name, got, err, tt.want)
		}
	}
}
