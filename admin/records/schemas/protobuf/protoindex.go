package protobuf

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// split returns the message that the index at the beginning of a value names, and the rest of the value.
//
// The compiler adds a nested message for the entries of each map. Confluent's client for Python counts these in an index. The one for
// Java skips them if it has the schema as text, or normalizes it (toMessageIndexes in ProtobufSchema.java). If both readings name a
// declared message, the one that fits better applies, or else Python's.
func (c ProtobufCodec) split(data []byte) (_ protoreflect.MessageDescriptor, content []byte, _ error) {
	index, content, err := new(sr.ConfluentHeader).DecodeIndex(data, MostNested)
	if err != nil {
		return nil, nil, err
	}
	counted, err := c.messageAt(index)
	if len(index) < 2 {
		return counted, content, err
	}

	switch declared := c.declaredAt(index); {
	case declared == nil, declared == counted:
	case err != nil, counted.IsMapEntry(), c.countMisfits(declared, content) < c.countMisfits(counted, content):
		return declared, content, nil
	}
	return counted, content, err
}

// declaredAt returns the message at an index that skips the entries of maps, or nil.
func (c ProtobufCodec) declaredAt(index []int) (kind protoreflect.MessageDescriptor) {
	messages := c.Messages()
	for _, at := range index {
		for i := 0; i <= at && at < messages.Len(); i++ {
			if messages.Get(i).IsMapEntry() {
				at++
			}
		}
		if at < 0 || at >= messages.Len() {
			return nil
		}
		kind = messages.Get(at)
		messages = kind.Messages()
	}
	return kind
}

func (c ProtobufCodec) countMisfits(kind protoreflect.MessageDescriptor, content []byte) int {
	printed, err := c.print(kind, content)
	if err != nil {
		return math.MaxInt
	}
	return countUnknown(printed.text)
}

// A header names its message by a position in the registered schema, and the user's file may have another order or
// fewer messages. So the position counts only if the file has another message there, and the value fits that one too.

// CheckIndex returns an error if data, which begins with Confluent's index, may be another message of the file.
func (c MessageCodec) CheckIndex(data []byte) error {
	index, content, err := new(sr.ConfluentHeader).DecodeIndex(data, MostNested)
	if err != nil {
		return nil
	}
	if c.declaredAt(index) == c.kind {
		return nil
	}
	if other, err := c.messageAt(index); err == nil && c.mayBe(string(other.FullName()), content) {
		const text = "its header names the message %s, not %s: choose that message; " +
			"if the registered schema has another order, use that order in the file, or name the registry with --registry URL"
		return fmt.Errorf(text, other.FullName(), c.Name)
	}
	return nil
}

// CheckGlueIndex is [MessageCodec.checkIndex] for Glue, which counts the messages in the order of their names.
func (c MessageCodec) CheckGlueIndex(index uint64, content []byte) error {
	names := MessageNames(c.Messages())
	slices.Sort(names)
	if index < uint64(len(names)) && c.mayBe(names[index], content) {
		const text = "its header names the message %s, not %s: choose that message; " +
			"if the registered schema has other messages, use that schema, or --schema glue"
		return fmt.Errorf(text, names[index], c.Name)
	}
	return nil
}

// CheckName returns an error if Apicurio's header names another message.
func (c MessageCodec) CheckName(name string) error {
	if strings.HasSuffix("."+c.Name, "."+name) {
		return nil
	}
	return fmt.Errorf("its header names the message %s, not %s: choose that message", name, c.Name)
}

// mayBe reports whether content fits another message at least as well as the chosen one.
func (c MessageCodec) mayBe(name string, content []byte) bool {
	if name == c.Name {
		return false
	}
	other, err := c.MessageCodec(name)
	if err != nil {
		return false
	}
	asOther, _, err := other.Decode(content)
	if err != nil {
		return false
	}
	asChosen, _, err := c.Decode(content)
	return err != nil || countUnknown(asOther) <= countUnknown(asChosen)
}

// countUnknown returns the number of messages with unknown fields in their JSON.
func countUnknown(text []byte) int { return bytes.Count(text, []byte(`"`+unknownKey+`":`)) }

// MessageNames returns the full names of all messages, including nested ones and the entries of maps.
func MessageNames(messages protoreflect.MessageDescriptors) (names []string) {
	for i := range messages.Len() {
		names = append(names, string(messages.Get(i).FullName()))
		names = append(names, MessageNames(messages.Get(i).Messages())...)
	}
	return names
}
