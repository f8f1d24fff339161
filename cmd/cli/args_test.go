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
	if _, err := ParseConfigs([]string{" =3"}); err == nil {
		t.Error("a config without a name is accepted")
	}
}
