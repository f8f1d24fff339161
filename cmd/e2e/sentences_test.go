package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// sentenceReaders lists the files and folders that may search in sentences, by reason. All other code gets typed errors and values,
// so that a better wording cannot change a decision.
var sentenceReaders = map[string][]string{
	"messages of other software": {
		"admin/kclient/connect", "admin/doctor/visit.go", "admin/zookeeper/ensemble", "admin/kclient/answer.go", "admin/kclient/ask.go",
		"admin/kclient/unsupported.go", "admin/operate/create_topic.go", "admin/records/schemas/avro/avrofiles.go",
		"admin/records/schemas/protobuf/protofile.go", "admin/records/schemas/subjects.go",
		"admin/security/awssdk", "admin/security/krb5", "cluster/host",
		"internal/certs", "internal/route", "internal/stored", "internal/strict", "themes/parse.go",
	},
	"the user's input, files and records": {
		"admin/security/access/useless.go", "admin/records", "admin/records/filter", "cluster/drill/script", "cmd/cli/mutes.go",
		"tui/screens/manage/acls.go", "tui/dialogs/palette/palette.go", "tui/contract/scope.go", "tui/screens/records",
		"tui/widgets/ui/logview_filter.go",
	},
	"the syntax of command lines": {
		"cmd/cli/args.go", "internal/shell", "tui/screens/actions/save_drill.go", "tui/widgets/form/view.go",
	},
	"punctuation and layout": {
		"admin/reassign/words.go", "cmd/help_wrap.go", "internal/human",
	},
	"Go's words for a signal, in printed text": {"cmd/signals.go"},
	"stored texts and logs of each release": {
		"admin/contexts/migrate_filters.go",
		"cluster/migrate.go", "admin/event_json.go", "cluster/fault/recovery/cut.go", "cluster/values.go",
	},
	"the cluster or the user, in printed text": {"admin/doctor/explain.go", "cmd/cli/advice.go"},
}

// searches are the calls that look into a text.
var searches = []string{
	"strings.Contains(", "strings.HasPrefix(", "strings.HasSuffix(", "strings.Cut(", "strings.CutPrefix(", "strings.CutSuffix(",
	"strings.Index(", "strings.LastIndex(", "strings.Replace(", "strings.ReplaceAll(",
	".MatchString(", ".FindString(", ".FindStringSubmatch(",
}

// argumentsOf parses the arguments of a call. source begins after its opening parenthesis.
func argumentsOf(source string) []ast.Expr {
	for end, r := range source {
		if r != ')' {
			continue
		}
		if call, err := parser.ParseExpr("f(" + source[:end+1]); err == nil {
			return call.(*ast.CallExpr).Args
		}
	}
	return nil
}

// searchesSentence reports whether a search is in an error's message or a note, or for a phrase or the end of a clause.
func searchesSentence(args []ast.Expr) (found bool) {
	for i, arg := range args[:min(len(args), 2)] { // a third one is a replacement
		ast.Inspect(arg, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				found = found || n.Sel.Name == "Error" || n.Sel.Name == "Note"
			case *ast.BasicLit:
				text, _ := strconv.Unquote(n.Value)
				found = found || i == 1 && n.Kind == token.STRING && strings.Contains(text, " ") && strings.TrimSpace(text) != ""
			}
			return true
		})
	}
	return found
}

// sentenceSearches returns the numbers of the lines that search in a sentence. It parses only the calls, which is much faster than
// parsing each file.
func sentenceSearches(source string) (lines []int) {
	for _, search := range searches {
		for _, rest, ok := strings.Cut(source, search); ok; _, rest, ok = strings.Cut(rest, search) {
			if searchesSentence(argumentsOf(rest)) {
				lines = append(lines, strings.Count(source[:len(source)-len(rest)], "\n")+1)
			}
		}
	}
	return lines
}

func TestSearchesInSentencesAreRecognized(t *testing.T) {
	t.Parallel()
	got := sentenceSearches(`strings.Contains(err.Error(), flag)
		strings.HasPrefix(name, "broker-")
		strings.Cut(e.Note, separator)
		strings.ReplaceAll(name, "-", " or ")
		strings.Replace(headline(run), " held", "", 1)
		pattern.MatchString(err.Error())`)
	if slices.Sort(got); !slices.Equal(got, []int{1, 3, 5, 6}) {
		t.Errorf("found the lines %v", got)
	}
}

func TestSentencesAreNoProtocol(t *testing.T) {
	t.Parallel()
	var allowed []string
	for _, places := range sentenceReaders {
		allowed = append(allowed, places...)
	}
	unused := slices.Clone(allowed)
	for file, source := range productSources(t) {
		for _, line := range sentenceSearches(source) {
			if !slices.ContainsFunc(allowed, func(place string) bool { return allows(place, file) }) {
				t.Errorf("%s:%d searches in a sentence: use a typed error or a value, or add a reason to sentenceReaders", file, line)
			}
			unused = slices.DeleteFunc(unused, func(place string) bool { return allows(place, file) })
		}
	}
	for _, place := range unused {
		t.Errorf("%s searches in no sentence: remove it from sentenceReaders", place)
	}
}

// productSources returns the Go files of the console, the commands and their libraries, by their paths in the module.
func productSources(t *testing.T) map[string]string {
	t.Helper()
	module, all := os.DirFS("../.."), map[string]string{}
	read := func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{"dev", "testdata", "testkit"}, d.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(module, file)
		all[file] = string(source)
		return err
	}
	for _, folder := range []string{"admin", "cluster", "cmd", "internal", "node", "themes", "tui"} {
		if err := fs.WalkDir(module, folder, read); err != nil {
			t.Fatal(err)
		}
	}
	return all
}
