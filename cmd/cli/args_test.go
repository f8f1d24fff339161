package cli

import (
	"maps"
	"testing"
)

func TestSpacesAroundAConfigAreNoPartOfIt(t *testing.T) {
	got, err := ParseConfigs([]string{"tasks.max = 3", " query=a = b ", "separator=\t"})
	if want := map[string]string{"tasks.max": "3", "query": "a = b", "separator": "\t"}; err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
	for _, pair := range []string{" =3", "tasks.max"} {
		if _, err := ParseConfigs([]string{pair}); err == nil {
			t.Errorf("%q is accepted", pair)
		}
	}
}
