package ask

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/internal/document"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func TestAListIsSavedHereAndInAKnownFormat(t *testing.T) {
	file := SaveList(document.NewTable(), "topics.csv").(ui.Ask).Overlay.(*form.Form).Field("file")
	for name, want := range map[string]string{"topics.MD": "<nil>", "../topics.csv": "only a name", "topics.txt": "must end in"} {
		if got := fmt.Sprint(file.Check(name)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
