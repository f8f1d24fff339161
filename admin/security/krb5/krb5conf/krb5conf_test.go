package krb5conf

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func load(t *testing.T, files map[string]string, paths ...string) (*Profile, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return Load(paths)
}

func TestFilesAreMergedAndTheFirstValueApplies(t *testing.T) {
	t.Setenv("KRB5CCNAME", "")
	p, err := load(t, map[string]string{
		"own": `a remark before the first section
includedir parts
[libdefaults]
  default_realm = LATE.TEST
  dns_canonicalize_hostname = fallback
  forwardable = on
  default_ccache_name = FILE:/run/%{uid}/ticket
[realms]
  BANK.TEST =
  {
    kdc = first.bank.test # in the basement
    auth_to_local_names = {
      kdc = nobody
    }
    auth_to_local = RULE:[1:$1](^.{3}$)s/a/b/
  }
[domain_realm]*
  bank.test = BANK.TEST`,
		"parts/10-realm.conf":   "[libdefaults]\ndefault_realm = \"BANK.TEST\"\npermitted_enctypes = aes128-cts,DEFAULT -rc4 -aes256-sha2",
		"parts/00-realm.rpmnew": "[libdefaults]\ndefault_realm = BACKUP.TEST",
		"system":                "[realms]\nBANK.TEST = {\nkdc = [::1]\n}\n[domain_realm]\n.eu.bank.test = OTHER.TEST",
	}, "own", "absent", "system")
	if err != nil {
		t.Fatal(err)
	}
	c := p.Config()
	for _, pair := range [][2]any{
		{c.LibDefaults.DefaultRealm, "BANK.TEST"},
		{c.LibDefaults.Forwardable, true},
		{c.LibDefaults.DefaultTktEnctypeIDs, "[17 18 19]"},
		{c.Realms[0].KDC, "[first.bank.test:88 [::1]:88]"},
		{c.ResolveRealm("kafka.eu.bank.test"), "BANK.TEST"},
		{p.DefaultCache(), fmt.Sprintf("FILE:/run/%d/ticket", os.Getuid())},
	} {
		if fmt.Sprint(pair[0]) != fmt.Sprint(pair[1]) {
			t.Errorf("got %v, want %v", pair[0], pair[1])
		}
	}
}

func TestMistakesAreNamedWithFileAndLine(t *testing.T) {
	for text, want := range map[string]string{
		"[realms]\n}":        "conf:2: this } closes no block",
		"[realms]\nkdc here": "conf:2: the line must be NAME = VALUE",
		"include absent":     "conf:1: open absent",
		"include conf":       "check whether a file includes itself",
	} {
		if _, err := load(t, map[string]string{"conf": text}, "conf"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func FuzzProfile(f *testing.F) {
	f.Add("[libdefaults]\nclockskew = 1d2h\npermitted_enctypes = -aes,+rc4\n[realms]\nA = {\nkdc = \"b\"\n}*")
	f.Fuzz(func(_ *testing.T, text string) {
		p := &Profile{}
		if !strings.Contains(text, "include") && p.parse("conf", text, nil) == nil {
			p.Config()
		}
	})
}
