package e2e

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// readingMethods are the methods of operations that take a context and change nothing. Every other one counts as a change.
var readingMethods = []string{"PlanNow", "CheckNow", "PlanBetween", "DryRun"}

// changingFunctions change a cluster without an operation.
var changingFunctions = []string{"kdrill/admin/records/recordio.Producer", "kdrill/cluster/fault.Do"}

// ungated has the places that may change a cluster without the gate, each with its reason.
var ungated = map[string]string{
	"cmd/console":      "the console always asks",
	"cmd/local/add.go": "it restarts nodes one at a time, so that they learn of the new one",
}

// commandTypes checks the types of the commands from their source. It reads only the packages that declare changes, because the
// others would have to be compiled. Their types stay unknown.
type commandTypes struct {
	sources  map[string]string
	files    *token.FileSet
	packages map[string]*types.Package
	commands []*ast.File
	info     types.Info
}

func checkCommands(sources map[string]string) *commandTypes {
	c := &commandTypes{sources: maps.Clone(sources), files: token.NewFileSet(), packages: map[string]*types.Package{}}
	c.info = types.Info{Uses: map[*ast.Ident]types.Object{}, Defs: map[*ast.Ident]types.Object{}}
	c.sources["context/context.go"] = "package context; type Context interface{ Err() error }"
	for file := range sources {
		if under(file, "cmd") {
			_, _ = c.Import("kdrill/" + path.Dir(file)) // it has a file
		}
	}
	return c
}

// Import implements [types.Importer].
func (c *commandTypes) Import(name string) (*types.Package, error) {
	folder := strings.TrimPrefix(name, "kdrill/")
	declaresChanges := slices.ContainsFunc(changingFunctions, func(f string) bool { return strings.HasPrefix(f, name+".") })
	switch {
	case c.packages[name] != nil:
		return c.packages[name], nil
	case !under(folder, "cmd") && folder != "admin/operate" && folder != "context" && !declaresChanges:
		return nil, errors.ErrUnsupported
	}

	var parsed []*ast.File
	for file, source := range c.sources {
		if path.Dir(file) != folder {
			continue
		}
		tree, err := parser.ParseFile(c.files, file, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, tree)
	}
	if under(folder, "cmd") {
		c.commands = append(c.commands, parsed...)
	}
	config := types.Config{Importer: c, IgnoreFuncBodies: !under(folder, "cmd"), Error: func(error) {}}
	c.packages[name], _ = config.Check(name, c.files, parsed, &c.info) // the unknown types are errors
	return c.packages[name], nil
}

func isChange(f *types.Func) bool {
	if f.Signature().Recv() == nil || f.Pkg() == nil {
		return slices.Contains(changingFunctions, f.FullName())
	}
	parameters := f.Signature().Params()
	takesContext := parameters.Len() > 0 && parameters.At(0).Type().String() == "context.Context"
	return f.Pkg().Path() == "kdrill/admin/operate" && takesContext && !slices.Contains(readingMethods, f.Name())
}

// setsStepDo reports whether a node gives a cli.Proposal its step Do.
func (c *commandTypes) setsStepDo(n ast.Node) bool {
	var name *ast.Ident
	switch n := n.(type) {
	case *ast.AssignStmt:
		if field, ok := n.Lhs[0].(*ast.SelectorExpr); ok {
			name = field.Sel
		}
	case *ast.KeyValueExpr:
		name, _ = n.Key.(*ast.Ident)
	}
	field, isVariable := c.info.Uses[name].(*types.Var)
	step, _, _ := types.LookupFieldOrMethod(c.packages["kdrill/cmd/cli"].Scope().Lookup("Proposal").Type(), false, nil, "Do")
	return isVariable && field.Origin() == step
}

// use is a place that calls a function, or takes it as a value.
type use struct {
	at     token.Position
	within *types.Func // nil outside of functions
	isStep bool        // of a proposal
}

func (c *commandTypes) uses() map[*types.Func][]use {
	all := map[*types.Func][]use{}
	for _, file := range c.commands {
		for _, declaration := range file.Decls {
			var within *types.Func
			if f, ok := declaration.(*ast.FuncDecl); ok {
				within, _ = c.info.Defs[f.Name].(*types.Func)
			}
			ast.PreorderStack(declaration, nil, func(n ast.Node, around []ast.Node) bool {
				name, _ := n.(*ast.Ident)
				if f, ok := c.info.Uses[name].(*types.Func); ok {
					found := use{c.files.Position(n.Pos()), within, slices.ContainsFunc(around, c.setsStepDo)}
					all[f.Origin()] = append(all[f.Origin()], found)
				}
				return true
			})
		}
	}
	return all
}

// findChanges returns the changes inside and outside the step Do of a cli.Proposal. A function that only such steps use is a part of them.
func findChanges(sources map[string]string) (inside, outside []token.Position) {
	uses := checkCommands(sources).uses()
	var isOutside func(u use, callers []*types.Func) bool
	isOutside = func(u use, callers []*types.Func) bool {
		if u.isStep || slices.Contains(callers, u.within) {
			return false
		}
		further := append(slices.Clone(callers), u.within)
		return len(uses[u.within]) == 0 || slices.ContainsFunc(uses[u.within], func(u use) bool { return isOutside(u, further) })
	}

	for f, all := range uses {
		for _, u := range all {
			switch {
			case !isChange(f):
			case isOutside(u, nil):
				outside = append(outside, u.at)
			default:
				inside = append(inside, u.at)
			}
		}
	}
	return inside, outside
}

func TestAChangeOutsideTheGateIsRecognized(t *testing.T) {
	t.Parallel()
	_, outside := findChanges(map[string]string{
		"cmd/cli/gate.go": "package cli; type Proposal[O any] struct{ Do, Ask func() }",
		"admin/operate/wipe.go": `package operate; import "context"; type Wipe struct{}
			func (Wipe) Erase(context.Context, int) {}
			func (Wipe) PlanNow(context.Context, int) {}`,
		"cmd/x/x.go": `package x; import ("kdrill/admin/operate"; "kdrill/cmd/cli"; "github.com/spf13/cobra")
			func direct(o operate.Wipe, anyName int) { o.Erase(nil, anyName) }
			func asValue(o operate.Wipe) { _ = &cobra.Command{Run: func() { run := o.Erase; run(nil, 0) }} }
			func otherField(o operate.Wipe) { _ = struct{ Do func() }{Do: func() { o.Erase(nil, 0) }} }
			func shared(o operate.Wipe) { o.Erase(nil, 0) }
			func helper(o operate.Wipe) { o.Erase(nil, 0) }
			func gated(o operate.Wipe) {
				p := cli.Proposal[int]{Do: func() { helper(o); shared(o) }, Ask: func() { shared(o); o.PlanNow(nil, 0) }}
				p.Do = func() { o.Erase(nil, 0) }
			}`,
	})
	var lines []int
	for _, at := range outside {
		lines = append(lines, at.Line)
	}
	if slices.Sort(lines); !slices.Equal(lines, []int{2, 3, 4, 5}) {
		t.Errorf("found the lines %v, want 2 to 5", lines)
	}
}

func TestEveryChangeOfACommandPassesTheGate(t *testing.T) {
	t.Parallel()
	inside, outside := findChanges(productSources(t))
	unused := maps.Clone(ungated)
	for _, at := range outside {
		if ungated[at.Filename] == "" && ungated[path.Dir(at.Filename)] == "" {
			t.Errorf("%s changes a cluster without a check for harm: use cli.Proposal", at)
		}
		delete(unused, at.Filename)
		delete(unused, path.Dir(at.Filename))
	}
	for place := range unused {
		t.Errorf("%s has no change outside the gate: remove it from ungated", place)
	}

	for _, file := range []string{"cmd/cli/plan.go", "cmd/records/produce.go", "cmd/records/copy.go", "cmd/zookeeper/znode.go"} {
		if !slices.ContainsFunc(inside, func(at token.Position) bool { return at.Filename == file }) {
			t.Errorf("the check of types misses the change in %s", file)
		}
	}
}
