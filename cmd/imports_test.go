package cmd

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// rules contains the packages of this module that a folder may import. The longest matching prefix of the importer
// applies.
var rules = []struct {
	from string
	may  []string // prefixes
}{
	{"kdrill", []string{"kdrill/cmd"}},
	{"kdrill/cmd", []string{"kdrill"}},
	{"kdrill/cmd/manual", []string{"kdrill/cmd", "kdrill/tui"}},
	{"kdrill/tui", []string{"kdrill/tui", "kdrill/admin", "kdrill/cluster", "kdrill/themes"}},
	{"kdrill/admin", []string{"kdrill/admin", "kdrill/internal/layout", "kdrill/internal/certs", "kdrill/internal/properties", "kdrill/internal/commented"}},
	{"kdrill/cluster", []string{"kdrill/cluster", "kdrill/internal/commented", "kdrill/internal/properties", "kdrill/internal/shell", "kdrill/internal/spelling"}},
	{"kdrill/cluster/host", []string{"kdrill/cluster/host", "kdrill/cluster/relay", "kdrill/cluster/remote"}},
	{"kdrill/cluster/drill", []string{"kdrill/cluster", "kdrill/admin", "kdrill/node/client"}},
	{"kdrill/node", []string{"kdrill/node"}},
	{"kdrill/node/client", []string{"kdrill/node", "kdrill/admin/security", "kdrill/admin/waits"}},
	{"kdrill/node/proxy", []string{"kdrill/node", "kdrill/admin/security", "kdrill/admin/apps", "kdrill/admin/waits"}},
	{"kdrill/themes", []string{"kdrill/themes"}},
	{internalFolder, nil},
}

// internalFolder contains small packages that import nothing from other folders. Every package may import them.
const internalFolder = "kdrill/internal"

// majorityPackage defines majorities. Every package may import it.
const majorityPackage = "kdrill/internal/majority"

// observerPackage creates snapshots. The console gets them from its caller, whatever their source.
const observerPackage = "kdrill/admin/observe"

// allowedModules contains the modules that a folder may use besides the standard library. The longest matching name
// applies. Folders without an entry may use any module.
var allowedModules = map[string][]string{
	"kdrill/cluster":           {"go.yaml.in/yaml"},
	"kdrill/cluster/measure":   {"go.yaml.in/yaml", "github.com/twmb/franz-go"},
	"kdrill/cluster/recording": {"github.com/klauspost/compress"},
	"kdrill/themes":            {"charm.land/lipgloss"},
}

// layers lists the layers of a cluster. Each one may import the earlier ones. Only the packages in only may import the
// last one.
var (
	layers = []string{"kdrill/cluster/host", "kdrill/cluster", "kdrill/cluster/engine", "kdrill/cluster/supervise"}
	only   = []string{"kdrill/cmd"}
)

// sharedScreenParts contains common parts of the screens. All packages below tui may import them.
var sharedScreenParts = []string{"kdrill/tui/ui"}

type pkg struct {
	ImportPath string
	Doc        string
	Imports    []string
}

// packages lists all packages. Their paths start with kdrill, even if the module was published under another path.
func packages(t *testing.T) []pkg {
	t.Helper()
	list := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...).Output()
		if err != nil {
			t.Fatalf("go list: %v", err)
		}
		return string(out)
	}
	module := strings.TrimSpace(list("-m"))
	out := strings.ReplaceAll(list("-json=ImportPath,Doc,Imports", module+"/..."), `"`+module, `"kdrill`)
	var all []pkg
	for dec := json.NewDecoder(strings.NewReader(out)); ; {
		var p pkg
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

func under(p, prefix string) bool { return p == prefix || strings.HasPrefix(p, prefix+"/") }

func underAny(p string, prefixes []string) bool {
	for _, prefix := range prefixes {
		if under(p, prefix) {
			return true
		}
	}
	return false
}

func TestImports(t *testing.T) {
	all := packages(t)
	if len(all) < 5 {
		t.Fatalf("go list found only %d packages", len(all))
	}
	for _, p := range all {
		may := rules[0].may
		for _, r := range rules[1:] {
			if under(p.ImportPath, r.from) {
				may = r.may
			}
		}
		for _, imported := range p.Imports {
			switch {
			case isScreen(p.ImportPath) && under(imported, "charm.land/bubbletea"):
				t.Errorf("%s imports %s: a screen returns requests, and only the root model turns them into commands", p.ImportPath, imported)
			case !under(imported, "kdrill"):
				folder := ""
				for name := range allowedModules {
					if under(p.ImportPath, name) && len(name) > len(folder) {
						folder = name
					}
				}
				if modules := allowedModules[folder]; folder != "" && strings.Contains(strings.Split(imported, "/")[0], ".") && !underAny(imported, modules) {
					t.Errorf("%s imports %s: besides the standard library, it may only import %s", p.ImportPath, imported, strings.Join(modules, ", "))
				}
			case under(p.ImportPath, "kdrill/tui") && imported == observerPackage:
				t.Errorf("%s imports %s: it must get snapshots from its caller", p.ImportPath, imported)
			case imported != majorityPackage && !under(imported, internalFolder) && !underAny(imported, may):
				t.Errorf("%s imports %s", p.ImportPath, imported)
			case slices.Contains(layers, p.ImportPath) && slices.Index(layers, imported) > slices.Index(layers, p.ImportPath):
				t.Errorf("%s imports %s, which is in a higher layer", p.ImportPath, imported)
			case imported == layers[len(layers)-1] && !slices.Contains(only, p.ImportPath):
				t.Errorf("%s imports %s: it must use the supervisor's client", p.ImportPath, imported)
			case isScreen(p.ImportPath) && isScreen(imported) && screenOf(p.ImportPath) != screenOf(imported):
				t.Errorf("screen %s imports screen %s", p.ImportPath, imported)
			}
		}
	}
}

// isScreen reports whether a package belongs to one screen of the console.
func isScreen(p string) bool {
	return strings.HasPrefix(p, "kdrill/tui/") && !underAny(p, sharedScreenParts)
}

func screenOf(p string) string { return strings.Split(strings.TrimPrefix(p, "kdrill/tui/"), "/")[0] }

func TestPackageComments(t *testing.T) {
	for _, p := range packages(t) {
		if p.Doc == "" && p.ImportPath != path.Join("kdrill", "testdata") {
			t.Errorf("%s has no package comment", p.ImportPath)
		}
	}
}
