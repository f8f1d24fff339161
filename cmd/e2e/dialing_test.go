package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// dialing matches the names that open connections without a route. A literal ends with {}.
var dialing = regexp.MustCompile(`^((net|tls|websocket|wire)\.Dial\w*|kgo\.NewClient|zk\.Connect|` +
	`http\.(Get|Head|Post|PostForm|DefaultClient|DefaultTransport|Transport\{\}|Client\{\}))$`)

// mayDial lists the files and folders that may use these names, by the reason. All other code connects through a route.Route.
var mayDial = map[string][]string{
	"the route itself": {"internal/route"},
	"the dialer is built from the route": {
		"admin/kclient", "admin/zookeeper/ensemble/connect.go", "admin/records/client.go",
		"cluster/measure/brokers.go", "node/client", "node/shop",
	},
	"servers, which connect to their own peers": {"node/broker", "node/coordinator", "node/kafka", "node/kraft", "node/registry"},
	"kdrill's own processes on this computer": {
		"admin/apps/api.go", "cluster/engine/apache", "cluster/control/client.go", "cluster/control/socket.go", "cluster/socket.go",
		"cluster/host/relay", "sdk",
		"cmd/node/node_container.go", "cluster/clone/build.go",
		"cluster/host/hang.go", "cluster/host/name_linux.go", "cluster/host/relay_linux.go", "cluster/host/reserve.go",
		"node/proxy/fixed.go",
	},
	"the program under test, and its temporary cluster": {"cluster/drill/check"},
	"scenes are staged on local clusters only":          {"cluster/demo", "cmd/dev/tools/scoreboard/scenes"},
	"AWS is contacted directly":                         {"admin/security/awssdk"},
	"only tests use it": {
		"cmd/dev/compare", "cmd/dev/tools/day", "cmd/testkit", "internal/testkit", "node/testkit", "testdata",
	},
}

func TestOnlyRoutesOpenConnections(t *testing.T) {
	allowed := slices.Concat(slices.Collect(maps.Values(mayDial))...)
	err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if path == ".git" && entry.IsDir() { // each command of git would remove this package's result from the cache
			return fs.SkipDir
		}
		if entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, ".") {
			return nil
		}
		if slices.ContainsFunc(allowed, func(place string) bool { return allows(place, path) }) {
			return nil
		}
		for _, name := range dialingNames(t, filepath.Join("../..", path), nil) {
			t.Errorf("%s: %s ignores --ssh, --socks, --port-forward and --map: use a route.Route, or add a reason to mayDial", path, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestDialingIsFound(t *testing.T) {
	const source = `package p
		var a, _ = new(net.Dialer).Dial("tcp", "kafka:9092")
		var b = http.Client{Timeout: time.Second}
		var c = http.Client{Transport: over.Transport()}`
	if got := dialingNames(t, "p.go", source); !slices.Equal(got, []string{"net.Dialer", "http.Client{}"}) {
		t.Errorf("got %v", got)
	}
}

// dialingNames returns the names in a file that open connections. source may be nil, as for [parser.ParseFile].
func dialingNames(t *testing.T, path string, source any) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		name := qualifiedName(node)
		if literal, ok := node.(*ast.CompositeLit); ok && !slices.ContainsFunc(literal.Elts, setsTransport) {
			name = qualifiedName(literal.Type) + "{}"
		}
		if dialing.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// qualifiedName returns a name such as net.Dial, or "" for other nodes.
func qualifiedName(node ast.Node) string {
	if selector, ok := node.(*ast.SelectorExpr); ok {
		if pkg, ok := selector.X.(*ast.Ident); ok {
			return pkg.Name + "." + selector.Sel.Name
		}
	}
	return ""
}

func setsTransport(element ast.Expr) bool {
	pair, ok := element.(*ast.KeyValueExpr)
	if !ok {
		return false
	}
	key, ok := pair.Key.(*ast.Ident)
	return ok && key.Name == "Transport"
}
