package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"iter"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kdrill/internal/testkit/need"
)

// layers lists the folders from the ground floor up. A package belongs to the longest entry that contains it. It may import the packages of
// its own entry and of earlier ones.
var layers = []string{
	"sdk", // users link it into their tests
	"internal",
	"themes",
	"tui/widgets/abbrev", "tui/widgets/ui", "tui/widgets/form", "tui/widgets/recall",
	"admin/values", "admin",
	"admin/interests", "admin/optional", "admin/selector", "admin/testkit", // what callers ask for
	"admin/verdict",                                                                                   // about connectors
	"admin/internal", "admin/phrases", "admin/listing", "admin/health", "admin/predict", "admin/diff", // about snapshots alone
	"admin/apps", "admin/failure", "admin/security/access", "admin/findings", // conclusions from values
	"admin/journal", "admin/security", "admin/zookeeper", "admin/kclient", "admin/contexts", // connections
	"admin/records", "admin/observe", "admin/inspect", "admin/columns", // reading
	"admin/reassign", "admin/operate", "admin/doctor", // changing, and advice
	"node/config", "node/testkit", "node/kafka", "node/coordinator", "node/broker", "node/kraft", "node/proxy", "node/client",
	"node/shop", "node/registry", "node/container",
	"cluster/host", "cluster/engine/apache", "cluster", // describe
	"cluster/engine", "cluster/host/targets", "cluster/host/destination", "cluster/control", // run
	"cluster/clone/fidelity", "cluster/recording", "cluster/demo", "cluster/fault", // observe and disturb
	"cluster/fault/source", "cluster/fault/impact", "cluster/measure", // measure
	"cluster/fault/recovery", "cluster/drill", "cluster/fault/history", "cluster/serve", "cluster/clone", // rehearse
	"tui/shared/traffic", "tui/shared/takeover", "tui/shared/failover", // values in the data of a screen
	"tui/contract",
	"tui/shared/wording", "tui/shared/panes", "tui/shared/verbs", "tui/shared/ask", // what screens share beyond that
	"tui/screens", "tui/dialogs", "tui/terminal", "tui/feed", "tui/backend", "tui/tasks", // the parts of the console
	"tui",
	"cluster/supervise", // everything else uses the supervisor's client
	"cmd/cli", "cmd/testkit", "cmd/complete",
	"cmd/proxy", "cmd/status", "cmd/clients", "cmd/local", "cmd/topic", "cmd/broker", "cmd/drill", // the nouns that other nouns may use
	"cmd", "cmd/dev",
	"", // main.go
}

// layerOf returns the index of a package in layers, -1 if it has no place.
func layerOf(p string) int {
	for at := strings.TrimPrefix(strings.TrimPrefix(p, "kdrill"), "/"); at != "."; at = path.Dir(at) {
		if i := slices.Index(layers, at); i >= 0 {
			return i
		}
	}
	return -1
}

// observerPackage creates snapshots. The console gets them from its caller, whatever their source.
const observerPackage = "kdrill/admin/observe"

// allowedModules contains the modules that a folder may use besides the standard library. The longest matching name
// applies. Folders without an entry may use any module.
var allowedModules = map[string][]string{
	"kdrill/cluster":                   {"go.yaml.in/yaml", "github.com/gofrs/flock"},
	"kdrill/cluster/clone":             {"github.com/twmb/franz-go"},
	"kdrill/cluster/drill/check":       {"github.com/twmb/franz-go"},
	"kdrill/cluster/recording/examine": {"github.com/twmb/franz-go"},
	"kdrill/cluster/measure":           {"go.yaml.in/yaml", "github.com/twmb/franz-go"},
	"kdrill/cluster/recording":         {"github.com/klauspost/compress"},
	"kdrill/cluster/demo":              {"github.com/twmb/franz-go"},
	"kdrill/cluster/serve":             {"github.com/twmb/franz-go"},
	"kdrill/sdk":                       {},
	"kdrill/themes":                    {"charm.land/lipgloss", "github.com/lucasb-eyer/go-colorful", "go.yaml.in/yaml"},
}

type pkg struct {
	ImportPath string
	Doc        string
	Imports    []string
	Deps       []string
}

func goList(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return string(out)
}

// packages lists all packages. Their paths start with kdrill, even if the module was published under another path.
func packages(t *testing.T) []pkg {
	t.Helper()
	module := strings.TrimSpace(goList(t, "-m"))
	out := strings.ReplaceAll(goList(t, "-json=ImportPath,Doc,Imports,Deps", module+"/..."), `"`+module, `"kdrill`)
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

// allows reports whether an entry in a list of exceptions covers a file. In admin, a package does not cover the packages below it.
func allows(place, file string) bool {
	if under(place, "admin") {
		return file == place || path.Dir(file) == place
	}
	return under(file, place)
}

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
		if layerOf(p.ImportPath) < 0 {
			t.Errorf("%s has no place among the layers", p.ImportPath)
		}
		for _, imported := range p.Imports {
			switch {
			case isScreen(p.ImportPath) && under(imported, "charm.land/bubbletea"):
				t.Errorf("%s imports %s: a screen returns requests, and only the root model turns them into commands", p.ImportPath,
					imported)
			case under(p.ImportPath, "kdrill/tui") && (imported == kafkaClientPackage || imported == kafkaAdminPackage):
				t.Errorf("%s imports %s: the console reaches Kafka only through the interfaces in its Config", p.ImportPath, imported)
			case !under(imported, "kdrill"):
				checkModule(t, p, imported)
			case under(p.ImportPath, "kdrill/tui") && (under(imported, observerPackage) || under(imported, "kdrill/node")):
				t.Errorf("%s imports %s: it must get snapshots from its caller", p.ImportPath, imported)
			case layerOf(imported) > layerOf(p.ImportPath):
				t.Errorf("%s imports %s, which is in a higher layer", p.ImportPath, imported)
			case isScreen(p.ImportPath) && isScreen(imported) && screenOf(p.ImportPath) != screenOf(imported):
				t.Errorf("screen %s imports screen %s", p.ImportPath, imported)
			}
		}
	}
}

func checkModule(t *testing.T, p pkg, imported string) {
	folder := ""
	for name := range allowedModules {
		if under(p.ImportPath, name) && len(name) > len(folder) {
			folder = name
		}
	}
	if modules := allowedModules[folder]; folder != "" && strings.Contains(strings.Split(imported, "/")[0], ".") &&
		!underAny(imported, modules) {
		t.Errorf("%s imports %s: besides the standard library, it may only import %s", p.ImportPath, imported,
			strings.Join(modules, ", "))
	}
}

const (
	kafkaClientPackage = "github.com/twmb/franz-go/pkg/kgo"
	kafkaAdminPackage  = "github.com/twmb/franz-go/pkg/kadm"
)

func TestEachFolderOfAdminHasALevel(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath != "kdrill/admin" && layerOf(p.ImportPath) == slices.Index(layers, "admin") {
			t.Errorf("%s needs a place among the layers, and in the picture in ARCHITECTURE.md", p.ImportPath)
		}
	}
}

func TestEachFolderOfClusterHasALevel(t *testing.T) {
	for _, p := range packages(t) {
		isExempt := p.ImportPath == "kdrill/cluster" || under(p.ImportPath, "kdrill/cluster/testkit")
		if !isExempt && layerOf(p.ImportPath) == slices.Index(layers, "cluster") {
			t.Errorf("%s needs a place among the layers, and in the picture in ARCHITECTURE.md", p.ImportPath)
		}
	}
}

func TestRulesDependOnNoKafkaClient(t *testing.T) {
	for _, p := range packages(t) {
		isRule := p.ImportPath == "kdrill/admin/findings" || p.ImportPath == "kdrill/admin/findings/rules"
		if isRule && slices.Contains(p.Deps, kafkaClientPackage) {
			t.Errorf("%s depends on %s: it must draw its conclusions from a snapshot alone", p.ImportPath, kafkaClientPackage)
		}
	}
}

func TestTheListsOfTheShellNeedNoConsole(t *testing.T) {
	for _, p := range packages(t) {
		isList := p.ImportPath == "kdrill/cmd/topic" || p.ImportPath == "kdrill/cmd/group"
		if i := slices.IndexFunc(p.Deps, func(dep string) bool { return under(dep, "kdrill/tui") }); isList && i >= 0 {
			t.Errorf("%s depends on %s: a widget must not decide what a script selects", p.ImportPath, p.Deps[i])
		}
	}
}

// Each test program that links these libraries takes longer to build.
func TestOnlyTheProgramLinksLargeLogins(t *testing.T) {
	logins := []string{"kdrill/admin/security/awssdk", "kdrill/admin/security/krb5"}
	allowed := append([]string{"kdrill", "kdrill/cmd", "kdrill/cmd/dev/manual", "kdrill/admin/security/krb5/krb5conf"}, logins...)
	isLarge := func(dep string) bool { return underAny(dep, []string{"github.com/aws", "github.com/jcmturner"}) }
	for _, p := range packages(t) {
		if i := slices.IndexFunc(p.Deps, isLarge); i >= 0 && !slices.Contains(allowed, p.ImportPath) {
			t.Errorf("%s depends on %s: use security.Libraries, which cmd supplies", p.ImportPath, p.Deps[i])
		}
	}
}

// A template calls methods by name, so the linker would keep all unused methods of the program.
func TestTheProgramUsesNoTemplate(t *testing.T) {
	all := packages(t)
	program := all[slices.IndexFunc(all, func(p pkg) bool { return p.ImportPath == "kdrill" })]
	for _, p := range all {
		hasTemplate := slices.Contains(p.Imports, "text/template") || slices.Contains(p.Imports, "html/template")
		if hasTemplate && slices.Contains(program.Deps, p.ImportPath) {
			t.Errorf("%s imports a package for templates, which adds megabytes to the program: use fmt", p.ImportPath)
		}
	}
}

// costlyTypes have generic fields. The compiler compiles their methods again in every package that reaches the type through the
// fields and method signatures of an imported type, also unexported ones. For kgo.Client, that takes 0.25 s.
var costlyTypes = []string{kafkaClientPackage + ".Client", "github.com/pierrec/lz4/v4.Reader", "github.com/twmb/avro.Schema", "sync.Map"}

func TestWidelyImportedTypesHideCostlyOnes(t *testing.T) {
	need.NotShort(t) // go list does not get the flags of the README's command, so it would compile most packages again
	files := map[string]string{}
	const format = "{{.ImportPath}} {{.Export}}"
	listed := goList(t, "-export", "-f", format, "../../admin/...", "../../tui/...", "../../cluster", "../../cluster/control",
		"../../cluster/measure", "../cli")
	for line := range strings.Lines(listed) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[name] = file
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(name string) (io.ReadCloser, error) { return os.Open(files[name]) })
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		p, err := compiled.Import(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, declared := range p.Scope().Names() {
			if o, isType := p.Scope().Lookup(declared).(*types.TypeName); isType && o.Exported() {
				checkReachedTypes(t, o.Type(), "", seen)
			}
		}
	}
}

func checkReachedTypes(t *testing.T, typ types.Type, way string, seen map[string]bool) {
	if named, isNamed := types.Unalias(typ).(*types.Named); isNamed {
		name := named.String()
		if slices.Contains(costlyTypes, name) {
			t.Errorf("%s is reached by%s: put it behind an interface, or turn the method into a function", name, way)
			return
		}
		if seen[name] {
			return
		}
		seen[name] = true
		way += " " + path.Base(name)
	}
	for _, part := range partsOf(typ) {
		checkReachedTypes(t, part.Type(), strings.TrimSuffix(way+"."+part.Name(), "."), seen)
	}
}

// partsOf returns the fields, methods, parameters and elements of a type.
func partsOf(typ types.Type) (parts []types.Object) {
	unnamed := func(t types.Type) types.Object { return types.NewVar(token.NoPos, nil, "", t) }
	switch t := types.Unalias(typ).(type) {
	case *types.Named:
		return append(objectsOf(t.Methods()), unnamed(t.Underlying()))
	case *types.Struct:
		return objectsOf(t.Fields())
	case *types.Interface:
		return objectsOf(t.Methods())
	case *types.Signature:
		return append(objectsOf(t.Params().Variables()), objectsOf(t.Results().Variables())...)
	case interface{ Elem() types.Type }:
		return []types.Object{unnamed(t.Elem())}
	}
	return nil
}

func objectsOf[O types.Object](all iter.Seq[O]) (objects []types.Object) {
	for o := range all {
		objects = append(objects, o)
	}
	return objects
}

// A noun without its own entry in the layers serves only the root command.
func TestNounsAreIndependent(t *testing.T) {
	shared := slices.Index(layers, "cmd")
	for _, p := range packages(t) {
		if p.ImportPath == "kdrill/cmd" || layerOf(p.ImportPath) != shared {
			continue
		}
		for _, imported := range p.Imports {
			if under(imported, "kdrill") && layerOf(imported) == shared && !under(imported, p.ImportPath) {
				t.Errorf("%s imports %s: move what they share to cmd/cli, or below cmd", p.ImportPath, imported)
			}
		}
	}
}

// isScreen reports whether a package belongs to one screen of the console.
func isScreen(p string) bool { return strings.HasPrefix(p, screensFolder) }

const screensFolder = "kdrill/tui/screens/"

func screenOf(p string) string { return strings.Split(strings.TrimPrefix(p, screensFolder), "/")[0] }

func TestPackageComments(t *testing.T) {
	for _, p := range packages(t) {
		if p.Doc == "" && p.ImportPath != path.Join("kdrill", "testdata") {
			t.Errorf("%s has no package comment", p.ImportPath)
		}
	}
}

// evidence matches the fields of contract.Data from which the facts about faults are drawn.
var evidence = regexp.MustCompile(`\.(Story|Failures|Troubles)\b`)

func TestScreensKeepAwayFromTheEvidence(t *testing.T) {
	files, err := filepath.Glob("../../tui/*.go") // the header and the status line
	if err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"screens/*/*.go", "screens/*/*/*.go", "dialogs/*/*.go"} {
		more, _ := filepath.Glob("../../tui/" + pattern)
		files = append(files, more...)
	}

	for _, file := range slices.DeleteFunc(files, func(file string) bool { return strings.HasSuffix(file, "_test.go") }) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source = bytes.ReplaceAll(source, []byte("result.Failures"), nil) // those of a change are no evidence of a fault
		if found := evidence.Find(source); found != nil {
			t.Errorf("%s reads %s: use Data.Facts, or add a fact to failover.Facts", file, found)
		}
		if bytes.Contains(source, []byte(`/cluster/fault/recovery"`)) {
			t.Errorf("%s imports the ledger of faults: use Data.Facts", file)
		}
	}
}
