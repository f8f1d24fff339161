package avro

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/userfile"
)

// An Avro file names other types without saying where they are. Build tools get a list of files; kdrill searches the
// folder of the file and then the one above it, each with its subfolders.
const (
	mostFolderDepth   = 4
	mostFolderEntries = 20_000
)

var avroKinds = []string{
	"null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "fixed", "array", "map",
}

// LoadAvro returns the codec for a schema file, with the types that it needs from other files.
func LoadAvro(path string) (AvroCodec, error) {
	text, err := readJSONFile(path)
	if err != nil {
		return nil, err
	}
	c, err := newAvroCodec(string(text), nil)
	if err != nil && strings.Contains(err.Error(), "unknown type") {
		if text, err = includeAvroTypes(path, text); err != nil {
			return c, err
		}
		c, err = newAvroCodec(string(text), nil)
	}
	if err != nil {
		return c, fmt.Errorf("%s is not an Avro schema: %w", path, err)
	}
	c.bare = false // only Confluent's serializers omit the length
	return c, nil
}

func readJSONFile(path string) ([]byte, error) {
	text, err := userfile.Text(path)
	if err != nil {
		return nil, err
	}
	return userfile.JSON(path, text)
}

// avroDefinition is a named type in a file. Its JSON has the full name.
type avroDefinition struct {
	path   string
	schema map[string]any
}

// avroDefinitions has the definitions of each full name.
type avroDefinitions map[string][]avroDefinition

// mapAvroTypes returns a copy of a schema. replace is called for each name and each definition, with the full name. It
// returns the schema to continue with: a name, or a definition, whose parts are visited next.
func mapAvroTypes(schema any, namespace string, replace func(name string, schema any) any) any {
	switch s := schema.(type) {
	case string:
		if slices.Contains(avroKinds, s) {
			return s
		}
		return mapAvroParts(replace(fullName(s, namespace), s), namespace, replace)
	case []any:
		branches := make([]any, len(s))
		for i := range s {
			branches[i] = mapAvroTypes(s[i], namespace, replace)
		}
		return branches
	case map[string]any:
		kind, isText := s["type"].(string)
		switch {
		case !isText || !slices.Contains(avroKinds, kind): // {"type": "Order"}
			return mapAvroTypes(s["type"], namespace, replace)
		case isNamedKind(kind):
			definition := withFullName(s, namespace)
			return mapAvroParts(replace(definition["name"].(string), definition), namespace, replace)
		}
	}
	return mapAvroParts(schema, namespace, replace)
}

func withFullName(definition map[string]any, namespace string) map[string]any {
	if own, ok := definition["namespace"].(string); ok {
		namespace = own
	}
	name, _ := definition["name"].(string)
	name = fullName(name, namespace)
	definition = maps.Clone(definition)
	definition["name"] = name
	definition["namespace"] = namespaceOf(name)
	return definition
}

func mapAvroParts(schema any, namespace string, replace func(string, any) any) any {
	s, ok := schema.(map[string]any)
	if !ok {
		return schema
	}
	s = maps.Clone(s)
	for _, part := range []string{"items", "values"} {
		if s["type"] == ownedBy[part] {
			s[part] = mapAvroTypes(s[part], namespace, replace)
		}
	}
	if fields, ok := s["fields"].([]any); ok {
		own, _ := s["namespace"].(string)
		fields = slices.Clone(fields)
		for i := range fields {
			if field, ok := fields[i].(map[string]any); ok {
				field = maps.Clone(field)
				field["type"] = mapAvroTypes(field["type"], own, replace)
				fields[i] = field
			}
		}
		s["fields"] = fields
	}
	return s
}

func (all avroDefinitions) add(path string, text []byte) {
	schema, _ := codecs.Parse(text)
	mapAvroTypes(schema, "", func(name string, schema any) any {
		if definition, ok := schema.(map[string]any); ok {
			all[name] = append(all[name], avroDefinition{path, definition})
		}
		return schema
	})
}

// avroDefinitionsIn returns the types in the .avsc files of a folder and its subfolders. It skips unreadable files.
func avroDefinitionsIn(dir string) avroDefinitions {
	all := avroDefinitions{}
	entries := 0
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		entries++
		switch {
		case entries > mostFolderEntries:
			return fs.SkipAll
		case err != nil || name == ".":
		case entry.IsDir() && (entry.Name()[0] == '.' || strings.Count(name, "/") >= mostFolderDepth):
			return fs.SkipDir
		case strings.EqualFold(filepath.Ext(name), ".avsc") && isRegularFile(filepath.Join(dir, name)):
			if text, err := readJSONFile(filepath.Join(dir, name)); err == nil {
				all.add(filepath.Join(dir, name), text)
			}
		}
		return nil
	})
	return all
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// avroIncluder replaces the first use of each name by its definition.
type avroIncluder struct {
	folders  []string          // that were not searched yet
	searched []avroDefinitions // the file itself, then the folders
	included map[string]bool
	err      error
}

// includeAvroTypes returns a schema with the definitions of the types that it names.
func includeAvroTypes(path string, text []byte) ([]byte, error) {
	full, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	own := avroDefinitions{}
	own.add(path, text)
	dir := filepath.Dir(full)
	in := avroIncluder{folders: []string{dir, filepath.Dir(dir)}, searched: []avroDefinitions{own}, included: map[string]bool{}}
	schema, _ := codecs.Parse(text)
	schema = mapAvroTypes(schema, "", in.include)
	if in.err != nil {
		return nil, fmt.Errorf("%s: %w", path, in.err)
	}
	return json.Marshal(schema)
}

func (in *avroIncluder) include(name string, schema any) any {
	if in.included[name] {
		return name
	}
	if written, isName := schema.(string); isName {
		found := in.find(name)
		if found == nil && name != written { // Java also accepts a type without a namespace
			name = written
			found = in.find(name)
		}
		if in.included[name] {
			return name
		}
		definition, err := chooseDefinition(written, found)
		if err != nil {
			in.err = cmp.Or(in.err, err)
			return name
		}
		schema = definition
	}
	in.included[name] = true
	return schema
}

// find returns the nearest definitions of a name.
func (in *avroIncluder) find(name string) []avroDefinition {
	for i := 0; i < len(in.searched) || len(in.folders) > 0; i++ {
		if i == len(in.searched) {
			in.searched = append(in.searched, avroDefinitionsIn(in.folders[0]))
			in.folders = in.folders[1:]
		}
		if found := in.searched[i][name]; found != nil {
			return found
		}
	}
	return nil
}

// chooseDefinition returns the definition of a name, unless files disagree: Avro's bytes would not reveal a wrong choice.
func chooseDefinition(name string, found []avroDefinition) (map[string]any, error) {
	if len(found) == 0 {
		return nil, fmt.Errorf("the type %s is not defined: put its .avsc file into the same folder", name)
	}
	for _, other := range found[1:] {
		if !reflect.DeepEqual(structureOf(found[0].schema), structureOf(other.schema)) {
			return nil, fmt.Errorf("the type %s differs in %s and %s: move one of the files away", name, found[0].path, other.path)
		}
	}
	return found[0].schema, nil
}

// structureOf returns a definition without its documentation, and with nested definitions replaced by their names.
func structureOf(definition map[string]any) any {
	structure := mapAvroParts(definition, "", func(name string, _ any) any { return name }).(map[string]any)
	delete(structure, "doc")
	fields, _ := structure["fields"].([]any)
	for _, field := range fields {
		if field, ok := field.(map[string]any); ok {
			delete(field, "doc")
		}
	}
	return structure
}
