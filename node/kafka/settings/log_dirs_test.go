package settings

import (
	"slices"
	"testing"
)

func TestAStarCordonsAllLogDirectories(t *testing.T) {
	for cordoned, want := range map[string][]string{"*": {"/a", "/b"}, "/b": {"/b"}} {
		if got := kraft(t, "log.dirs=/a,/b", CordonedDirs+"="+cordoned).Cordoned(); !slices.Equal(got, want) {
			t.Errorf("%s: got %q", cordoned, got)
		}
	}
}
