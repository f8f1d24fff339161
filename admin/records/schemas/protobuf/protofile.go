package protobuf

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	_ "google.golang.org/genproto/googleapis/type/calendarperiod"
	_ "google.golang.org/genproto/googleapis/type/color"
	_ "google.golang.org/genproto/googleapis/type/date"
	_ "google.golang.org/genproto/googleapis/type/datetime"
	_ "google.golang.org/genproto/googleapis/type/dayofweek"
	_ "google.golang.org/genproto/googleapis/type/decimal"
	_ "google.golang.org/genproto/googleapis/type/expr"
	_ "google.golang.org/genproto/googleapis/type/fraction"
	_ "google.golang.org/genproto/googleapis/type/interval"
	_ "google.golang.org/genproto/googleapis/type/latlng"
	_ "google.golang.org/genproto/googleapis/type/money"
	_ "google.golang.org/genproto/googleapis/type/month"
	_ "google.golang.org/genproto/googleapis/type/phone_number"
	_ "google.golang.org/genproto/googleapis/type/postaladdress"
	_ "google.golang.org/genproto/googleapis/type/quaternion"
	_ "google.golang.org/genproto/googleapis/type/timeofday"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/admin/records/schemas/codecs"
)

// connectTypes are the messages that Confluent's registry knows without a reference. Kafka Connect uses them for SQL
// numbers.
var connectTypes = map[string]string{
	"confluent/type/decimal.proto": `syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }`,
	"confluent/type/variant.proto": `syntax = "proto3"; package confluent.type; message Variant { bytes metadata = 1; bytes value = 2; }`,
}

// protoFiles finds the files that a schema imports.
type protoFiles struct {
	texts   map[string]string // by path
	missing []string          // imports that were not found; they are treated as empty
}

// CompileProto compiles a schema. It omits custom options, because they do not affect the encoding of a message, and
// registries accept schemas without the files that define them.
func CompileProto(ctx context.Context, text string, references []codecs.Reference) (protoreflect.FileDescriptor, error) {
	files := protoFiles{texts: map[string]string{}}
	for _, r := range references {
		files.texts[r.Name] = r.Text
	}
	name := "schema"
	for slices.ContainsFunc(references, func(r codecs.Reference) bool { return r.Name == name }) { // references may have any name
		name += "'"
	}
	files.texts[name] = text
	compiled, err := compileProtoFile(ctx, name, &files)
	if err != nil && files.missing != nil {
		return nil, fmt.Errorf("%w; the registry has no import %s", err, strings.Join(files.missing, ", "))
	}
	return compiled, err
}

// compileProtoFile compiles one of files. Google's standard files take precedence over copies among them.
func compileProtoFile(ctx context.Context, name string, files protocompile.Resolver) (protoreflect.FileDescriptor, error) {
	standard := protocompile.WithStandardImports(protocompile.CompositeResolver{})
	// A CompositeResolver would report its first error, "not found", and hide the mistake in the user's file.
	find := protocompile.ResolverFunc(func(path string) (protocompile.SearchResult, error) {
		if found, err := standard.FindFileByPath(path); err == nil {
			return found, nil
		}
		found, err := files.FindFileByPath(path)
		if _, hasPlace := errors.AsType[reporter.ErrorWithPos](err); hasPlace {
			err = fmt.Errorf("%v", err) // the compiler would replace the place by that of the import
		}
		return found, err
	})
	compiler := protocompile.Compiler{MaxParallelism: 1, Resolver: find}
	compiled, err := compiler.Compile(ctx, name)
	if err != nil {
		return nil, err
	}
	return compiled[0], nil
}

// FindFileByPath implements [protocompile.Resolver].
func (f *protoFiles) FindFileByPath(path string) (found protocompile.SearchResult, err error) {
	text, ok := f.texts[path]
	if !ok {
		text, ok = connectTypes[path]
	}
	if ok {
		return parseProto(path, text)
	}
	if found.Desc, err = protoregistry.GlobalFiles.FindFileByPath(path); err == nil {
		return found, nil
	}
	f.missing = append(f.missing, path)
	return protocompile.SearchResult{Proto: &descriptorpb.FileDescriptorProto{Name: &path}}, nil
}

// parseProto parses the text of a file, or its descriptor in base64, which some clients register.
func parseProto(path, text string) (found protocompile.SearchResult, err error) {
	if file, ok := DecodeDescriptor(text); ok {
		file.Name = &path
		return protocompile.SearchResult{Proto: file}, nil
	}
	tree, err := parser.Parse(path, strings.NewReader(text), reporter.NewHandler(nil))
	if err != nil {
		return found, err
	}
	hasEntries := false
	allowEntries := func(err reporter.ErrorWithPos) error {
		if !strings.Contains(err.Error(), "map_entry option should not be set explicitly") {
			return err
		}
		hasEntries = true
		return nil
	}
	parsed, err := parser.ResultFromAST(tree, true, reporter.NewHandler(reporter.NewReporter(allowEntries, nil)))
	if err != nil && !errors.Is(err, reporter.ErrInvalidSource) {
		return found, err
	}
	file := parsed.FileDescriptorProto()
	dropCustomOptions(file.ProtoReflect())
	if hasEntries { // the compiler accepts them only in a descriptor
		markMapEntries(nil, file.MessageType)
		return protocompile.SearchResult{Proto: file}, nil
	}
	return protocompile.SearchResult{ParseResult: parsed}, nil
}

// dropCustomOptions removes all options with a name in parentheses.
func dropCustomOptions(of protoreflect.Message) {
	of.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				dropCustomOptions(value.List().Get(i).Message())
			}
		default:
			dropCustomOptions(value.Message())
		}
		return true
	})
	options, ok := of.Interface().(interface {
		GetUninterpretedOption() []*descriptorpb.UninterpretedOption
	})
	if !ok || options.GetUninterpretedOption() == nil {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(options.GetUninterpretedOption()), func(o *descriptorpb.UninterpretedOption) bool {
		return o.Name[0].GetIsExtension()
	})
	field := of.Descriptor().Fields().ByName("uninterpreted_option")
	list := of.NewField(field).List()
	for _, o := range kept {
		list.Append(protoreflect.ValueOfMessage(o.ProtoReflect()))
	}
	of.Set(field, protoreflect.ValueOfList(list))
}
