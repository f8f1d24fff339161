package schemas

import (
	"strings"
	"testing"
)

func TestSchemaFiles(t *testing.T) {
	for _, c := range []struct{ path, text, want string }{
		{"a.avsc", "\ufeff\"long\"", `AVRO "long"`},
		{"-", "/* licence */\n{\"type\": \"long\", \"doc\": \"http://x\"} // end", `AVRO {"type": "long", "doc": "http://x"}`},
		{"a.json", "// ours\n{\"type\": \"object\"}", `JSON {"type": "object"}`},
		{"-", "// kept\nmessage A {}", "PROTOBUF // kept\nmessage A {}"},
		{"a.proto", "\xff\xfe/\x00/\x00\xee\x00", "PROTOBUF //î"},
		{"a.avsc", "{\"type\": \"long\",\n\"doc\": \"N\xeemes\"}", "a.avsc:2: the file is not UTF-8"},
	} {
		s, err := Parse(c.path, []byte(c.text), "", nil)
		got := s.Type.String() + " " + s.Schema
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}
