package cli

import "testing"

func TestCheckPackage(t *testing.T) {
	for versions, ok := range map[[2]string]bool{
		{"1.2.0", "v1.2.0"}: true, {"1.2.0", "v1.3.0"}: false, {"", "v1.3.0"}: true, {"0.0.0", "v1.3.0"}: true,
		{"1.2.0", "(devel)"}: true, {"1.2.0", "v0.0.0-20260101120000-0123456789ab"}: true,
	} {
		if err := CheckPackageVersion(versions[0], versions[1]); (err == nil) != ok {
			t.Errorf("%v: %v", versions, err)
		}
	}
}
