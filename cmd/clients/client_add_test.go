package clients

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kdrill/cmd/cli"
)

func TestTheFlagsOfANewClientBelongTogether(t *testing.T) {
	t.Chdir(t.TempDir())
	app := &cli.App{Streams: cli.Streams{Err: io.Discard}}
	const kcatLine = `{"topic":"a","partition":0,"offset":5,"tstype":"create","ts":1,"broker":1,"key":"k","payload":"paid"}`
	if err := os.WriteFile("order.json", []byte(kcatLine), 0o600); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{
		"--group g --from-beginning":             "add a --group g --from-beginning",
		"--writer":                               "add a --writer",
		"--writer --value v --header h=1":        "add a --writer --value v --header h=1",
		"--writer --sample order.json":           "add a --writer --key k --value paid",
		"--writer --sample order.json --key own": "add a --writer --key own --value paid",
		"--writer --example --key k":             "add a --writer --key k",
		"--writer --group g":                     "--group is for a consumer, and not for --writer",
		"--writer --from-beginning":              "--from-beginning is for a consumer, and not for --writer",
		"--value v":                              "--value needs --writer",
		"--writer --value v --example":           "exclude each other: choose one",
		"--writer --key k":                       "--key needs a sample: add --value, --sample or --example",
		"--writer --value v --header h":          "--header h: write name=value",
		"--writer --value {{unknown}}":           "--value '{{unknown}}'",
	} {
		var f addFlags
		flags := pflag.NewFlagSet("add", pflag.ContinueOnError)
		f.define(flags)
		f.addition.Topic = "a"
		err := cmp.Or(flags.Parse(strings.Fields(args)), f.checkKinds(flags), f.readSample(app, flags))

		got := f.addition.Line().String()
		if err != nil {
			got = fmt.Sprint(err)
		}
		if !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestAnUnknownPlaceholderIsSentWithAWarning(t *testing.T) {
	var f addFlags
	flags := pflag.NewFlagSet("add", pflag.ContinueOnError)
	f.define(flags)
	f.addition.Topic = "a"
	var warning strings.Builder
	app := &cli.App{Streams: cli.Streams{Err: &warning}}
	err := cmp.Or(flags.Parse([]string{"--writer", "--value", "{{unknown}}"}), f.readSample(app, flags))
	if err != nil || !strings.Contains(warning.String(), "{{unknown}} is sent unchanged") {
		t.Errorf("got %q, %v", &warning, err)
	}
}
