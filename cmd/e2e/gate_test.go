package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"
)

// changingMethods carry out an operation with the context and a client.
var changingMethods = []string{"Do", "Hold", "Reset", "Run", "Copy"}

// ungatedChanges returns the lines of a file that carry out an operation outside the step Do of a cli.Proposal. A function that is
// only called from such a step counts as a part of it.
func ungatedChanges(t *testing.T, source string) (lines []int) {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	changes := map[string][]int{} // by function
	isCalledOutside := map[string]bool{}
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok {
			for _, call := range callsOutsideTheGate(f) {
				if name, ok := call.Fun.(*ast.Ident); ok {
					isCalledOutside[name.Name] = true
				} else if isChange(call) {
					changes[f.Name.Name] = append(changes[f.Name.Name], files.Position(call.Pos()).Line)
				}
			}
		}
	}
	for name, found := range changes {
		if isCalledOutside[name] || strings.Count(source, name+"(") < 2 {
			lines = append(lines, found...)
		}
	}
	return lines
}

func callsOutsideTheGate(f *ast.FuncDecl) (calls []*ast.CallExpr) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			field, ok := n.Lhs[0].(*ast.SelectorExpr)
			return !ok || field.Sel.Name != "Do"
		case *ast.KeyValueExpr:
			key, ok := n.Key.(*ast.Ident)
			return !ok || key.Name != "Do"
		case *ast.CallExpr:
			calls = append(calls, n)
		}
		return true
	})
	return calls
}

func isChange(call *ast.CallExpr) bool {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.Contains(changingMethods, method.Sel.Name) || len(call.Args) < 2 {
		return false
	}
	if receiver, ok := method.X.(*ast.Ident); ok && receiver.Name == "fault" { // a fault names its harm
		return false
	}
	client, ok := call.Args[1].(*ast.Ident)
	return ok && slices.Contains([]string{"client", "from", "c"}, client.Name)
}

func TestAChangeOutsideTheGateIsRecognized(t *testing.T) {
	t.Parallel()
	got := ungatedChanges(t, `package x
		func direct() { o.Do(ctx, client) }
		func helper() { o.Do(ctx, client) }
		func gated() { p.Do = func() { helper(); o.Hold(ctx, client) } }`)
	if !slices.Equal(got, []int{2}) {
		t.Errorf("found the lines %v, want 2", got)
	}
}

func TestEveryOperationOfACommandPassesTheGate(t *testing.T) {
	t.Parallel()
	for file, source := range productSources(t) {
		isCommand := strings.HasPrefix(file, "cmd/") && !strings.HasPrefix(file, "cmd/console/") // the console always asks
		if !isCommand || !strings.Contains(source, `"kdrill/admin/operate"`) {
			continue
		}
		for _, line := range ungatedChanges(t, source) {
			t.Errorf("%s:%d carries out an operation without a check for harm: use cli.Proposal", file, line)
		}
	}
}
