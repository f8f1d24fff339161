package contexts

import (
	"os"
	"strings"
	"testing"
)

func TestAReplacedClusterKeepsOnlyItsNewLogin(t *testing.T) {
	old := Draft{Name: "dev", Bootstrap: []string{"h:1"}, Mechanism: "PLAIN", User: "ann", Password: "old-secret", SavesPassword: true}
	for name, test := range map[string]struct {
		change func(*Draft)
		want   string // in the properties file; empty for no file
	}{
		"another password":    {func(d *Draft) { d.Password = "new-secret" }, "new-secret"},
		"an unsaved password": {func(d *Draft) { d.SavesPassword = false }, "ann"},
		"no login":            {func(d *Draft) { d.Mechanism, d.User, d.Password = "", "", "" }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := Load(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			next := old
			test.change(&next)
			for _, d := range []Draft{old, next} {
				if err := f.Save(d, true); err != nil {
					t.Fatal(err)
				}
			}

			path := f.properties("dev")
			data, err := os.ReadFile(path)
			wantsFile := test.want != ""
			if isUsed := f.Contexts["dev"].Properties == path; isUsed != wantsFile || (err == nil) != wantsFile {
				t.Fatalf("the context uses the file: %v, read error: %v, want a file: %v", isUsed, err, wantsFile)
			}
			if text := string(data); !strings.Contains(text, test.want) || strings.Contains(text, old.Password) {
				t.Errorf("saved %q, want %q without the old password", text, test.want)
			}
		})
	}
}
