package compat

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/ast"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
)

func (s *Schema) parseProtobuf(ctx context.Context, references []codecs.Reference) (err error) {
	if nesting(s.Text) > mostDepth {
		return errTooDeep
	}
	s.proto, err = protobuf.CompileProto(ctx, s.Text, references)
	if err != nil {
		return err
	}
	var form protobufForm
	form.addFile(protodesc.ToFileDescriptorProto(s.proto))
	_, s.Identity.descriptor = protobuf.DecodeDescriptor(s.Text)
	if !s.Identity.descriptor {
		form.options = customOptions(s.Text)
	}
	s.Identity.form = digestOfSet(form.lines)
	if form.options != nil {
		s.Identity.options = digestOfSet(form.options)
	}
	return nil
}

func digestOfSet(lines []string) Digest {
	return digestOf(fmt.Sprintf("%q", slices.Sorted(slices.Values(lines))))
}

// nesting returns the greatest number of open braces.
func nesting(text string) (most int) {
	open := 0
	for _, c := range []byte(text) {
		switch c {
		case '{':
			open++
			most = max(most, open)
		case '}':
			open = max(0, open-1)
		}
	}
	return most
}

// protobufForm describes a file as a set of lines, so that the order of imports, options, fields and values does not count.
// The order of messages does, because a record names its message by position.
type protobufForm struct {
	lines   []string
	options []string // the custom ones
}

func (f *protobufForm) addFile(file *descriptorpb.FileDescriptorProto) {
	for i, path := range file.Dependency {
		f.lines = append(f.lines, fmt.Sprint("import ", path, slices.Contains(file.PublicDependency, int32(i))))
	}
	file.Name = nil
	file.SourceCodeInfo = nil
	file.Dependency = nil
	file.PublicDependency = nil
	file.WeakDependency = nil
	f.addElement("", file.ProtoReflect())
}

// addElement adds a line for a part of a descriptor, and further lines for the parts within it.
func (f *protobufForm) addElement(path string, element protoreflect.Message) {
	if message, ok := element.Interface().(*descriptorpb.DescriptorProto); ok {
		f.detachFields(path, message)
	}
	if custom := element.GetUnknown(); len(custom) > 0 {
		f.options = append(f.options, path+string(custom))
	}
	element.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		here := path + "/" + string(field.Name())
		switch {
		case field.IsExtension():
			f.options = append(f.options, here)
		case field.IsList():
			f.addList(here, value.List(), field.Message() != nil)
		case field.Message() != nil:
			f.addElement(here, value.Message())
		default:
			f.lines = append(f.lines, here+"="+value.String())
		}
		return true
	})
}

func (f *protobufForm) addList(path string, list protoreflect.List, hasElements bool) {
	position := 0
	for i := range list.Len() {
		if !hasElements {
			f.lines = append(f.lines, path+"="+list.Get(i).String())
			continue
		}
		element := list.Get(i).Message()
		here := path + "/" + keyOf(element.Interface(), i)
		if message, ok := element.Interface().(*descriptorpb.DescriptorProto); ok && !message.GetOptions().GetMapEntry() {
			f.lines = append(f.lines, fmt.Sprint(here, "@", position))
			position++
		}
		f.addElement(here, element)
	}
}

// keyOf returns the name of an element, the start of a range, or else its position.
func keyOf(element proto.Message, position int) string {
	switch e := element.(type) {
	case interface{ GetName() string }:
		return e.GetName()
	case interface{ GetStart() int32 }:
		return fmt.Sprint(e.GetStart())
	}
	return fmt.Sprint(position)
}

// detachFields replaces the position of each field's oneof by a line with its name.
func (f *protobufForm) detachFields(path string, message *descriptorpb.DescriptorProto) {
	for _, field := range message.Field {
		if field.OneofIndex != nil && int(field.GetOneofIndex()) < len(message.OneofDecl) {
			f.lines = append(f.lines, fmt.Sprint(path, "/", field.GetName(), " in ", message.OneofDecl[field.GetOneofIndex()].GetName()))
		}
		field.OneofIndex = nil
	}
}

// customOptions returns the options with a name in parentheses, each with the names of the elements around it.
func customOptions(text string) (options []string) {
	file, err := parser.Parse("", strings.NewReader(text), reporter.NewHandler(nil))
	if err != nil {
		return nil
	}
	var around ast.AncestorTracker
	visitor := &ast.SimpleVisitor{DoVisitOptionNode: func(option *ast.OptionNode) error {
		if !option.Name.Parts[0].IsExtension() {
			return nil
		}
		var words []string
		for _, node := range around.Path() {
			words = append(words, declaredName(node))
		}
		words = append(words, tokensOf(file, option.Name)...)
		words = append(words, tokensOf(file, option.Val)...)
		options = append(options, strings.Join(words, " "))
		return nil
	}}
	_ = ast.Walk(file, visitor, around.AsWalkOptions()...) // the visitor returns no error
	return options
}

func tokensOf(file *ast.FileNode, node ast.Node) (tokens []string) {
	for token := node.Start(); token <= node.End(); token++ {
		info := file.ItemInfo(ast.Item(token))
		if _, isComment := info.(ast.Comment); !isComment && info.RawText() != "," {
			tokens = append(tokens, info.RawText())
		}
	}
	return tokens
}

// declaredName returns the name that a node declares, if any.
func declaredName(node ast.Node) string {
	switch n := node.(type) {
	case *ast.MessageNode:
		return n.Name.Val
	case *ast.FieldNode:
		return n.Name.Val
	case *ast.MapFieldNode:
		return n.Name.Val
	case *ast.OneofNode:
		return n.Name.Val
	case *ast.EnumNode:
		return n.Name.Val
	case *ast.EnumValueNode:
		return n.Name.Val
	case *ast.ServiceNode:
		return n.Name.Val
	case *ast.RPCNode:
		return n.Name.Val
	}
	return ""
}

// outlineProtobuf hashes the package, the top-level messages and the names of their fields.
func outlineProtobuf(text string) Digest {
	file, isDescriptor := protobuf.DecodeDescriptor(text)
	if !isDescriptor {
		errs := reporter.NewHandler(nil)
		tree, err := parser.Parse("", strings.NewReader(text), errs)
		if err != nil {
			return Digest{}
		}
		parsed, err := parser.ResultFromAST(tree, false, errs)
		if err != nil {
			return Digest{}
		}
		file = parsed.FileDescriptorProto()
	}
	names := []string{file.GetPackage()}
	for _, message := range file.MessageType {
		names = append(names, message.GetName())
		for _, field := range message.Field {
			names = append(names, message.GetName()+"."+field.GetName())
		}
	}
	return digestOfSet(names)
}

// Serialized returns the descriptor of a Protobuf schema in base64, which clients without a parser ask for. It returns other schemas
// as text.
func (s *Schema) Serialized() (string, error) {
	if s.proto == nil || s.Identity.descriptor {
		return s.Text, nil
	}
	file := protodesc.ToFileDescriptorProto(s.proto)
	file.Name = new("default") // as in Confluent's registry
	data, err := proto.Marshal(file)
	return base64.StdEncoding.EncodeToString(data), err
}
