package main

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPythonVersion(t *testing.T) {
	for version, want := range map[string]string{"1.2.0": "1.2.0", "1.2.0-rc.1": "1.2.0rc1", "1.2.0-beta2": "1.2.0b2", "1.2.0-Test.3": "1.2.0.dev0+test.3"} {
		if got := pythonVersion(version); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}

func TestOnlyPublishedPackagesLetNpmLookUpNames(t *testing.T) {
	for _, published := range []bool{false, true} {
		r := release{version: "1.2.0", sources: "..", out: t.TempDir(), registries: published, licences: []file{{name: "LICENSE"}}, programs: []program{{os: "darwin", arch: "amd64"}}}
		if err := r.node(); err != nil {
			t.Fatal(err)
		}
		packed, err := os.Open(filepath.Join(r.out, "kdrill-1.2.0.tgz"))
		if err != nil {
			t.Fatal(err)
		}
		defer packed.Close()
		unpacked, err := gzip.NewReader(packed)
		if err != nil {
			t.Fatal(err)
		}
		var manifest []byte
		for archive := tar.NewReader(unpacked); manifest == nil; {
			header, err := archive.Next()
			if err != nil {
				t.Fatal(err)
			}
			if header.Name == "package/package.json" {
				manifest, _ = io.ReadAll(archive)
			}
		}
		if got := string(manifest); strings.Contains(got, "optionalDependencies") != published || !strings.Contains(got, `"kdrill-darwin-x64": "1.2.0"`) {
			t.Errorf("published %v: %s", published, got)
		}
	}
}
