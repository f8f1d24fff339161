package cli

import (
	"strings"

	"kdrill/internal/lazy"
)

// pseudoVersion matches the versions that Go gives to builds between releases.
var pseudoVersion = lazy.Regexp(`\d{14}-[0-9a-f]{12}|\+dirty$`)

// CheckPackageVersion returns an error if a package and this program are different releases. Builds between releases
// work with every version.
func CheckPackageVersion(wanted, own string) error {
	wanted = strings.TrimPrefix(wanted, "v")
	own = strings.TrimPrefix(own, "v")
	for _, v := range []string{wanted, own} {
		if v == "" || v == "0.0.0" || v == "(devel)" || pseudoVersion().MatchString(v) {
			return nil
		}
	}
	if wanted != own {
		return Usagef("the program has version %s, but the package has version %s: "+
			"unset KDRILL_PROGRAM, or set it to a kdrill of version %[2]s", own, wanted)
	}
	return nil
}
