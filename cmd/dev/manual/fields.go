package main

import (
	"cmp"
	"encoding"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/records"
	"kdrill/admin/security/access"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/history"
	"kdrill/cmd/group"
	"kdrill/cmd/status"
	"kdrill/cmd/topic"
)

// outputs are the types whose fields scripts can rely on.
var outputs = []struct {
	command, shape string
	value          any
}{
	{"topics", "An array. `topic describe` prints one such object, with its `configs`.", topic.JSON{}},
	{"groups", "An array. `group describe` prints one such object, with `findings` and `incomplete` as in `status`.", group.JSON{}},
	{"status", "One object.", status.JSON{}},
	{"tail", "One object on each line, for each record. `consume` prints the same.", records.Record{}},
	{"brokers", "An array.", inspect.Broker{}},
	{"acls", "An array.", access.Rule{}},
	{"users", "An array.", access.Account{}},
	{"quotas", "An array.", access.Quota{}},
	{"transactions", "An array.", inspect.Transaction{}},
	{"features", "An array.", inspect.Feature{}},
	{"faults", "An array, the newest first. A command that hits two nodes has two entries.", history.Entry{}},
	{"ps", "One object. Its field `faults` has the open and the latest faults, with the fields of [`faults`](#faults).", cluster.Status{}},
	{"drill run", "One object. `drill show RUN` and `check` print the same. A case leaves out a figure that was not measured.", play.Run{}},
}

// promised names the fields that scripts can rely on, for the types whose other fields are details of kdrill itself.
var promised = map[reflect.Type]string{
	reflect.TypeFor[records.Cut]():           "",
	reflect.TypeFor[history.Inferred]():      "",
	reflect.TypeFor[history.PartitionLoss](): "Partition Records",
	reflect.TypeFor[cluster.Status]():        "Name Mode Bootstrap ZooKeeper Registry Quorum Nodes",
	reflect.TypeFor[cluster.NodeStatus]():    "Name Role ID Rack Engine State PID Address Restarts Since Exit RSS Log",
	reflect.TypeFor[play.Run]():              "ID Drill Began Ended Verdict Problem Planned HasShortTimeouts Cases Skipped",
	reflect.TypeFor[play.Case](): "Name Round Outcome Why Answers " +
		"Lost Duplicated Reordered Redelivered ClusterStall ClientStall ReadStall",
}

// untagged has the rows for the fields that a type's own MarshalJSON adds.
var untagged = map[reflect.Type][][]string{
	reflect.TypeFor[records.Record](): {
		{
			"`.key`, `.value`", "any, optional",
			"a string for text, decoded JSON with a schema, or null. It is missing for other binary data",
		},
		{"`.key_base64`, `.value_base64`", "string, optional", "the bytes of binary or decoded data"},
		{"`.key_schema`, `.value_schema`", "string, optional", "the schema of decoded data"},
		{
			"`.headers`", "array of objects, optional",
			"each has `key` and `value`. A binary value is null, and its bytes are in `value_base64`",
		},
	},
}

// unpromised are the results of heuristics, and other details that may change in any release.
var unpromised = []any{admin.TopicPast{}, admin.Trend{}, cluster.Origin{}}

// fieldsPage returns the page of the fields of JSON. The line of a field is its comment in the code.
func fieldsPage() string {
	text := generated + "# Fields of JSON\n\nThese are the fields of `-o json` that [scripts can rely on](scripts.md). " +
		"An optional field is left out if it is empty, false or 0. A time is in the format of RFC 3339.\n\n"
	for _, o := range outputs {
		text += "## " + code(o.command) + "\n\n" + o.shape + "\n\n"
		text += table([]string{"field", "type", "meaning"}, fieldRows("", reflect.TypeOf(o.value)))
	}
	return text
}

// fieldRows returns a row for each field of a struct, and for the fields inside them.
func fieldRows(prefix string, t reflect.Type) (rows [][]string) {
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		kind, path, inner := jsonType(f.Type)
		if name == "" || name == "-" || slices.ContainsFunc(unpromised, func(v any) bool { return reflect.TypeOf(v) == inner }) {
			continue
		}
		if names, isPartial := promised[t]; isPartial && !slices.Contains(strings.Fields(names), f.Name) {
			continue
		}
		if options != "" {
			kind += ", optional"
		}
		owner := t
		if embedded := f.Index[:len(f.Index)-1]; len(embedded) > 0 {
			_, _, owner = jsonType(t.FieldByIndex(embedded).Type)
		}
		rows = append(rows, []string{code(prefix + "." + name), kind, meaningOf(owner, f.Name)})
		if inner != nil {
			rows = append(rows, fieldRows(prefix+"."+name+path, inner)...)
		}
	}
	return append(rows, untagged[t]...)
}

// jsonType returns the name of a type in JSON. If it has fields, inner is their struct, and path leads to it in jq.
func jsonType(t reflect.Type) (name, path string, inner reflect.Type) {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return jsonType(t.Elem())
	case t == reflect.TypeFor[time.Time]():
		return "time", "", nil
	case kind == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "string", "", nil
	case kind == reflect.Bool:
		return "boolean", "", nil
	case kind == reflect.Slice:
		name, path, inner = jsonType(t.Elem())
		return "array of " + name + "s", "[]" + path, inner
	case kind == reflect.Map:
		return "object", "", nil
	case kind == reflect.Struct:
		return "object", "", t
	}
	return "number", "", nil
}

var goName = regexp.MustCompile(`\b(nil|[A-Z]\w+)\b`)

// meaningOf returns the comment of a field, with the names that JSON has for the fields of its struct.
func meaningOf(owner reflect.Type, field string) string {
	comment := regexp.MustCompile(`^`+field+` (is|are|counts|reports that|reports) `).ReplaceAllString(commentOf(owner, field), "")
	return goName.ReplaceAllStringFunc(words(strings.TrimRight(comment, ".\n")), func(word string) string {
		f, _ := owner.FieldByName(word)
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			return code(name)
		}
		return strings.Replace(word, "nil", "null", 1)
	})
}

// commentOf returns the comment behind a field, or else the one above it.
func commentOf(owner reflect.Type, field string) (comment string) {
	folder := strings.TrimPrefix(owner.PkgPath(), strings.TrimSuffix(reflect.TypeFor[admin.Topic]().PkgPath(), "admin"))
	if _, err := os.Stat(folder); err != nil { // a test runs in its own folder
		folder = filepath.Join("../../..", folder)
	}
	paths, _ := filepath.Glob(filepath.Join(folder, "*.go"))
	for _, path := range paths {
		source, _ := os.ReadFile(path)
		if !strings.Contains(string(source), "type "+owner.Name()+" struct") {
			continue
		}
		file, _ := parser.ParseFile(token.NewFileSet(), path, source, parser.ParseComments)
		ast.Inspect(file, func(n ast.Node) bool {
			if f, isField := n.(*ast.Field); isField && len(f.Names) == 1 && f.Names[0].Name == field && f.Tag != nil {
				comment = cmp.Or(comment, f.Comment.Text(), f.Doc.Text())
			}
			declared, isType := n.(*ast.TypeSpec)
			_, isFunc := n.(*ast.FuncDecl)
			return !isFunc && (!isType || declared.Name.Name == owner.Name())
		})
	}
	return comment
}
