package e2e_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/cmd/cli"
	"kdrill/cmd/schema"
	"kdrill/cmd/testkit"
)

// No broker and no local cluster runs here.
func TestSchemasOfARegistry(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	dir := t.TempDir()
	t.Chdir(dir)
	testkit.WriteFile(t, dir, "order.avsc", `{"type":"record","name":"Order","namespace":"acme","fields":[{"name":"id","type":"long"}]}`)
	testkit.WriteFile(t, dir, "order2.avsc",
		`{"type":"record","name":"Order","namespace":"acme",`+
			`"fields":[{"name":"id","type":"long"},{"name":"note","type":"string","default":""}]}`)
	testkit.WriteFile(t, dir, "order.proto", "syntax = \"proto3\";\npackage acme;\nmessage Sale { int64 id = 1; }\n")
	testkit.WriteFile(t, dir, "person.json",
		`{"$schema":"http://json-schema.org/draft-07/schema#","type":"object","properties":{"order":{"$ref":"order.json"}}}`)
	testkit.WriteFile(t, dir, "person2.json", `{"type":"object","properties":{"last":{"$ref":"order.json"}}}`)
	testkit.WriteFile(t, dir, "broken.avsc", `{"type":`)
	registry := srfake.New(srfake.WithGlobalCompat(sr.CompatBackward))
	defer registry.Close()
	for _, s := range []testkit.Call{
		{Command: "schemas", Want: "SUBJECT"},
		{Command: "schema register orders-value order.avsc", Want: "orders-value has the schema as version 1, id 1."},
		{Command: "schema register orders-value order.avsc --dry-run", Want: "nothing would change"},
		{Command: "schema register orders-value order2.avsc --dry-run", Want: "WHAT NOW THEN\norders-value version 1 a new version"},
		{Command: "schema register orders-value order2.avsc", Want: "version 2, id 2"},
		{Command: "schema register acme.Sale order.proto", Want: "version 1"},
		{Command: "schema register people-value person.json --reference order.json=orders-value:1", Want: "version 1"},
		{
			Command: "schema register people-value person2.json --dry-run",
			Want:    "References from the previous version: order.json=orders-value:1.",
		},
		{Command: "schema register orders-value broken.avsc", Fails: "broken.avsc:1: the file is not JSON: "},
		{Command: "schema register orders-value order.avsc --reference a=b", Fails: "write NAME=SUBJECT:VERSION"},
		{Command: "schemas", Want: "SUBJECT TYPE VERSION ID BY ITS NAME FOR\nacme.Sale Protobuf 1 3 records of any topic\n" +
			"orders-value Avro 2 2 values of orders\npeople-value JSON Schema 1 4 values of people"},
		{Command: "schema describe orders-value", Want: "version 2\nid 2\ntype Avro\ncompatibility BACKWARD, the global level\n" +
			"by its name values of orders\n\"name\": \"note\","},
		{Command: "schema describe orders-value --version 1", Want: "version 1\nused by people-value v1"},
		{Command: "schema describe orders-value --version 7", Fails: "orders-value has no version 7"},
		{Command: "schema describe nothing", Fails: "there is no subject nothing"},
		{Command: "schema versions orders-value", Want: "VERSION ID TYPE\n2 2 Avro\n1 1 Avro"},
		{Command: "schema diff orders-value", Want: "VERSION 1 TO 2\n+ {\n+ \"name\": \"note\","},
		{Command: "schema diff acme.Sale", Fails: "acme.Sale has no version before 1"},
		{Command: "schema check orders-value order.avsc", Want: "orders-value BACKWARD already registered as version 1"},
		{Command: "schema compatibility orders-value --set full", Want: "The compatibility level of orders-value is FULL."},
		{Command: "schema compatibility orders-value --set some", Fails: "must be one of NONE, BACKWARD"},
		{Command: "schema compatibility", Want: "SUBJECT LEVEL\n(global) BACKWARD\norders-value FULL"},
		{Command: "schema compatibility orders-value --unset", Want: "The global compatibility level BACKWARD applies to orders-value."},
		{
			Command: "schema delete orders-value --version 1 --dry-run",
			Fails:   "people-value v1 refers to orders-value v1: delete that first",
		},
		{Command: "schema delete orders-value --version 1", Fails: "delete orders-value: people-value v1 refers to orders-value v1: " +
			"delete that first"},
		{Command: "schema delete people-value orders-value --dry-run", Want: "orders-value v1 Avro, id 1 deleted"},
		{Command: "schema delete people-value", Want: "1 version of people-value deleted; they can still be read by their ids."},
		{Command: "schema delete people-value --dry-run", Fails: "already deleted: to delete it permanently, add --permanent"},
		{Command: "schemas --deleted", Want: "people-value JSON Schema 1 4 values of people deleted"},
		{Command: "schema delete people-value --permanent --yes", Want: "1 version of people-value deleted permanently."},
		{Command: "schema delete orders-value --permanent --dry-run", Want: "orders-value v2 Avro, id 2 gone\n" +
			"Records with these schemas can no longer be decoded."},
		{Command: "schema delete orders-value --permanent --yes", Want: "2 versions of orders-value deleted permanently."},
		{Command: "schemas --deleted", Want: "acme.Sale"},
		{
			Command: "schemas -o json",
			Want:    `{"subject":"acme.Sale","deleted":false,"type":"PROTOBUF","version":1,"id":3,"use":{"strategy":"RecordName"}}`,
		},
	} {
		schemaCommands.Expect(t, s, "--registry", registry.URL())
	}
	schemaCommands.Expect(t, testkit.Call{Command: "schemas", Fails: "no schema registry is known: name it with --registry URL"})
	schemaCommands.Expect(t, testkit.Call{
		Command: "schemas", Fails: "the schema registry http://127.0.0.1:1 does not answer: connection refused; start it",
	}, "--registry", "http://ann:secret@127.0.0.1:1")
}

func TestTopicsWithASchema(t *testing.T) {
	client, address := testkit.Orders(t)
	registry := srfake.New()
	defer registry.Close()
	registered, err := sr.NewClient(sr.URLs(registry.URL()))
	if err != nil {
		t.Fatal(err)
	}
	for _, subject := range []string{"acme.Sale", "missing-value", "orders-key"} {
		if _, err := registered.CreateSchema(t.Context(), subject,
			sr.Schema{Schema: `{"type":"record","name":"acme.Sale","fields":[]}`}); err != nil {
			t.Fatal(err)
		}
	}
	if err := client.ProduceSync(t.Context(), &kgo.Record{Value: []byte{0, 0, 0, 0, 1}}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for _, s := range []testkit.Call{
		{Command: "schema topics acme.Sale", Want: "TOPIC PART SCHEMA KNOWN FROM\norders value acme.Sale v1, Avro its newest records"},
		{Command: "schema topics orders-key", Want: "orders key orders-key the subject's name"},
		{Command: "schema topics missing-value", Want: "TOPIC PART SCHEMA KNOWN FROM"},
		{Command: "schema topics nothing", Fails: "there is no subject nothing"},
	} {
		schemaCommands.Expect(t, s, "--registry", registry.URL(), "--bootstrap-server", address)
	}
}

// The answers follow the source of Confluent's registry. It has the deleted subject gone, and pay in two contexts.
func TestContextsAndDeletedSubjectsOfConfluentsRegistry(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	dir := t.TempDir()
	t.Chdir(dir)
	testkit.WriteFile(t, dir, "pay.avsc", `"long"`)
	const pay = `{"subject":":.eu:pay","version":3,"id":7,"schema":"\"long\""}`
	answers := map[string]string{
		"GET /subjects":                           `[":.eu:pay",":.us:pay"]`,
		"GET /subjects?deleted":                   `[":.eu:pay",":.us:pay","gone"]`,
		"GET /schemas":                            `[` + pay + `]`,
		"GET /subjects/gone/versions?deleted":     `[1,2]`,
		"GET /subjects/gone/versions/2?deleted":   `{"subject":"gone","version":2,"id":5,"schema":"\"int\""}`,
		"GET /subjects/pay/versions/latest":       pay,
		"POST /subjects/pay":                      pay,
		"POST /subjects/:.eu:pay":                 pay,
		"POST /contexts/.eu/subjects/pay":         pay,
		"GET /config":                             `{"compatibilityLevel":"NONE"}`,
		"GET /config/:.eu:":                       `{"compatibilityLevel":"FULL"}`,
		"GET /config/:.__GLOBAL:?defaultToGlobal": `{"compatibilityLevel":"BACKWARD"}`,
	}
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route := r.Method + " " + r.URL.Path
		for _, flag := range []string{"deleted", "defaultToGlobal"} {
			if r.URL.Query().Get(flag) == "true" {
				route += "?" + flag
			}
		}
		if answers[route] == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, cmp.Or(answers[route], `{"error_code":40401,"message":"Subject not found."}`))
	}))
	defer registry.Close()
	for _, s := range []testkit.Call{
		{Command: "schemas --deleted", Want: "gone Avro 2 5 deleted"},
		{Command: "schema register pay pay.avsc --dry-run", Want: "pay - version 1"},
		{Command: "schema register :.eu:pay pay.avsc --dry-run", Want: "nothing would change"},
		{Command: "schema check pay pay.avsc", Want: "pay NONE compatible"},
		{Command: "schema diff pay", Fails: "there is no such version: only :.eu:pay has it"},
		{Command: "schema compatibility :.eu:pay", Want: ":.eu:pay FULL the level of context :.eu:"},
		{Command: "schema compatibility :.us:pay", Want: ":.us:pay BACKWARD the global level"},
		{Command: "schema compatibility :.eu:pay --set NONE --dry-run", Want: "FULL (:.eu:) NONE"},
		{Command: "schema compatibility", Want: "(global) NONE\n:.eu: FULL"},
	} {
		schemaCommands.Expect(t, s, "--registry", registry.URL)
	}
	schemaCommands.Expect(t, testkit.Call{Command: "schema register pay pay.avsc --dry-run", Want: "nothing would change"}, "--registry",
		registry.URL+"/contexts/.eu")
}

var schemaCommands = testkit.Program(func(a *cli.App) []*cobra.Command {
	return []*cobra.Command{schema.NewSchemas(a), schema.NewSchema(a, a, &a.Streams)}
})
