package registry

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/internal/testkit/synctest"
)

func protobufSchema(text string) string { return schema(text, `"schemaType":"PROTOBUF"`) }

// serializeDescriptor returns a descriptor in base64, as the serializer for Python registers it.
func serializeDescriptor(t *testing.T, text string) string {
	t.Helper()
	var file descriptorpb.FileDescriptorProto
	if err := prototext.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	data, err := proto.Marshal(&file)
	if err != nil {
		t.Fatal(err)
	}
	return base64.StdEncoding.EncodeToString(data)
}

func TestProtobufNotationsShareAnID(t *testing.T) {
	const text = `syntax = "proto3"; package shop;
		message Stock { string item_id = 1; int64 updated_at = 2; map<string, int32> count_by_site = 3; }`
	const withEntry = `syntax = "proto3"; package shop;
		message Stock {
			string item_id = 1;
			int64 updated_at = 2;
			repeated .shop.Stock.CountBySiteEntry count_by_site = 3;
			message CountBySiteEntry { option map_entry = true; string key = 1; %s value = 2; }
		}`
	withoutJSONNames := serializeDescriptor(t, `name: "stock.proto" package: "shop" syntax: "proto3"
		message_type {
			name: "Stock"
			field { name: "item_id" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
			field { name: "updated_at" number: 2 label: LABEL_OPTIONAL type: TYPE_INT64 }
			field { name: "count_by_site" number: 3 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".shop.Stock.CountBySiteEntry" }
			nested_type {
				name: "CountBySiteEntry"
				options { map_entry: true }
				field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
				field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_INT32 }
			}
		}`)
	notations := map[string]string{"text": text, "Java": fmt.Sprintf(withEntry, "int32"), "Python": withoutJSONNames}
	for name, first := range notations {
		t.Run(name+" first", func(t *testing.T) {
			topic := &compacted{}
			play(t, start(t, topic), []step{{"POST /subjects/stock/versions", protobufSchema(first), `"version":1,"id":1,`}})
			for other, notation := range notations {
				play(t, start(t, topic), []step{
					{"POST /subjects/stock", protobufSchema(notation), `"version":1,"id":1,`},
					{"POST /subjects/" + other + "/versions", protobufSchema(notation), `"version":1,"id":1,`},
					{"POST /subjects/stock/versions", protobufSchema(fmt.Sprintf(withEntry, "string")), `"error_code":409`},
				})
			}
		})
	}
}

func TestDescriptorsAreReturnedAsText(t *testing.T) {
	descriptor := serializeDescriptor(t, `name: "stock.proto" package: "shop" syntax: "proto3" dependency: "site.proto"
		message_type {
			name: "Stock"
			field { name: "counts" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".shop.Stock.CountsEntry" }
			field { name: "site" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Site" }
			nested_type { name: "Before" }
			nested_type {
				name: "CountsEntry"
				options { map_entry: true }
				field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
				field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_INT32 }
			}
		}`)
	const text = `syntax = "proto3";
package shop;
import "site.proto";
message Stock {
  repeated CountsEntry counts = 1;
  Site site = 2;
  message Before {
  }
  message CountsEntry {
    option map_entry = true;
    string key = 1;
    int32 value = 2;
  }
}
`
	const withSite = `"schemaType":"PROTOBUF","references":[{"name":"site.proto","subject":"site","version":1}]`
	play(t, start(t, &compacted{}), []step{
		{"POST /subjects/site/versions", protobufSchema(`syntax = "proto3"; package shop; message Site {}`), `"id":1,`},
		{"POST /subjects/stock/versions", schema(descriptor, withSite), `"id":2,`},
		{"GET /schemas/ids/2/schema", "", text},
		{"GET /subjects/stock/versions/latest", "", "message Stock {"},
		{"GET /schemas/ids/2/schema?format=serialized", "", descriptor},
		{"POST /subjects/stock/versions", schema(text, withSite), `"version":1,"id":2,`},
	})
}

func TestDescriptorWithUnknownOptionIsKept(t *testing.T) {
	options := &descriptorpb.FileOptions{}
	options.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 50_000, protowire.VarintType), 1))
	data, err := proto.Marshal(&descriptorpb.FileDescriptorProto{Name: new("a.proto"), Options: options})
	if err != nil {
		t.Fatal(err)
	}
	descriptor := base64.StdEncoding.EncodeToString(data)
	play(t, start(t, &compacted{}), []step{
		{"POST /subjects/a/versions", protobufSchema(descriptor), `"id":1,`},
		{"GET /schemas/ids/1/schema", "", descriptor},
	})
}

func TestReadsDoNotWaitForLargeRegistrations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := start(t, &compacted{})
		large := protobufSchema(`syntax = "proto3"; message M {} // ` + strings.Repeat("x", largeSource))
		play(t, r, []step{{"POST /subjects/a/versions", large, `"id":1,`}})
		r.parsingLarge <- struct{}{}
		play(t, r, []step{{"GET /schemas/ids/1?format=serialized", "", `"id":1,`}})
	})
}

func TestLookUpWithResolvedReferences(t *testing.T) {
	const money = `{"type":"record","name":"Money","namespace":"shop","fields":[{"name":"cents","type":"%s"}]}`
	const bill = `{"type":"record","name":"Bill","namespace":"shop","fields":[{"name":"net","type":%s},{"name":"tax","type":"Money"}]}`
	referring := schema(fmt.Sprintf(bill, `"shop.Money"`), `"references":[{"name":"shop.Money","subject":"money","version":1}]`)
	resolved := func(cents string) string { return schema(fmt.Sprintf(bill, fmt.Sprintf(money, cents))) }
	topic := &compacted{}
	first := start(t, topic)
	play(t, first, []step{
		{"POST /subjects/money/versions", schema(fmt.Sprintf(money, "long")), `"id":1,`},
		{"POST /subjects/bill/versions", referring, `"id":2,`},
	})
	for _, r := range []*registry{first, start(t, topic)} {
		play(t, r, []step{
			{"POST /subjects/bill", resolved("long"), `"version":1,"id":2,`},
			{"POST /subjects/bill", resolved("int"), "40403"},
			{"POST /subjects/bill/versions", resolved("long"), `"version":1,"id":2,`},
		})
	}
}
