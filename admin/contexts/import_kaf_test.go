package contexts

import (
	"fmt"
	"strings"
	"testing"
)

// importKaf imports one cluster of kaf with some settings.
func importKaf(t *testing.T, settings string) (*Context, error) {
	t.Helper()
	file := &File{dir: t.TempDir()}
	found, err := Import(write(t, t.TempDir(), "config", "clusters:\n- {name: shop, "+settings+"}"))
	if err == nil {
		err = file.Update(func() error { return file.Take("shop", found[0]) })
	}
	return file.Contexts["shop"], err
}

func TestAnEntryOfKafIsTranslatedOrRefused(t *testing.T) {
	const login = "brokers: [a:1], SASL: {username: ann, password: "
	for settings, want := range map[string]string{
		"brokers: [a:1], via: direct":                      "[] <nil>",
		"brokers: [a:1], via: 'ssh://ann@bastion:2222'":    "[[ssh ssh://ann@bastion:2222]]",
		"brokers: [a:1], via: 'socks5://localhost:1080'":   "[[socks localhost:1080]]",
		"brokers: [a:1], via: 'socks5://ann:s3cret@p:80'":  "cannot import its tunnel",
		"brokers: [a:1], via: 'k8s://live/kafka'":          "cannot import its tunnel",
		login + "'keyring:kaf/shop/sasl'}":                 `its password from "keyring:"`,
		login + "'cmd:echo s3cret'}":                       `its password from "cmd:"`,
		login + "'my-env:s3cret'}":                         "[] <nil>",
		"brokers: [a:1], TLS: {cafile: 'k8s-secret:a/b'}":  `its TLS from "k8s-secret:"`,
		"brokers: ['SASL_SSL://a:1'], SASL: {username: a}": "TLS is off",
	} {
		c, err := importKaf(t, settings)
		got := fmt.Sprint(err)
		if c != nil {
			got = fmt.Sprint(c.Route.Fields(), err)
		}
		if !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: got %s, want %s", settings, got, want)
		}
	}
}

func TestAVariableOfKafIsReadAtEachUse(t *testing.T) {
	c, err := importKaf(t, "brokers: [a:1], SASL: {username: ann, password: 'env:SHOP_WORD'}, "+
		"schema-registry-url: 'http://r:1', schema-registry-credentials: {username: ben, password: 'env:SHOP_WORD'}")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Tokens.Load(c.PropertiesPath()); !strings.Contains(fmt.Sprint(err), "has no value") {
		t.Errorf("without the variable: got %v, want a refusal", err)
	}

	t.Setenv("SHOP_WORD", `a"b`)
	s, err := c.Tokens.Load(c.PropertiesPath())
	if err != nil || s.User != "ann" || s.Registry.User != `ben:a"b` {
		t.Errorf("got the users %q and %q, %v", s.User, s.Registry.User, err)
	}
}
