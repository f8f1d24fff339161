package security

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestALoginNamesItsMissingLibrary(t *testing.T) {
	isolateAWS(t)
	dir := t.TempDir()
	t.Setenv("HOME", dir) // tests with the same environment share their source of keys
	defer Supply(libraries)
	Supply(Libraries{})
	for name, properties := range map[string]string{"AWS": iamLogin, "Kerberos": kerberosLogin} {
		got := logInWith(t, writeFile(t, filepath.Join(dir, name), properties))
		if !strings.Contains(got, "built without the library for "+name) {
			t.Errorf("%s: %s", name, got)
		}
	}
}
