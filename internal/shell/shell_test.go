package shell

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// read returns the words that a shell makes of a line.
func read(t *testing.T, line string) []string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-c", `kdrill() { printf '%s\0' "$@"; }; `+line).Output()
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}

func TestAShellReadsWhatWasMeant(t *testing.T) {
	for _, c := range []struct {
		line Line
		want []string
		text string
	}{
		{Command("kdrill topic delete", "orders", "payments").Add("--yes"), []string{"topic", "delete", "orders", "payments", "--yes"}, "kdrill topic delete orders payments --yes"},
		{Command("kdrill group delete", "orders copy"), []string{"group", "delete", "orders copy"}, "kdrill group delete 'orders copy'"},
		{Command("kdrill group delete", "a", "-rf").Add("--yes", "").With("--topic", "x", "$(y)"), []string{"group", "delete", "--yes", "--topic", "x", "--topic", "$(y)", "--", "a", "-rf"}, ""},
		{Command("kdrill mark", "", "it's\n`off` \"now\" \\ $HOME * ~ # ü"), []string{"mark", "", "it's\n`off` \"now\" \\ $HOME * ~ # ü"}, ""},
		{Command("kdrill ps").Add("--targets " + Quote("/home/o'neil/my file.yaml")), []string{"ps", "--targets", "/home/o'neil/my file.yaml"}, ""},
	} {
		if got := read(t, c.line.String()); !slices.Equal(got, c.want) || c.text != "" && c.line.String() != c.text {
			t.Errorf("%s\nis read as %q, want %q", c.line, got, c.want)
		}
	}
	first := Command("kdrill ps").Add("-a")
	if _, second := first.Add("-b"), first.With("-c", "d"); second.String() != "kdrill ps -a -c d" {
		t.Errorf("a line changed another one: %s", second)
	}
}
