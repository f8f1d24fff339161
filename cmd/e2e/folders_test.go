package e2e

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// crowdedFolders has the folders that attract new files, because their private state is within reach there.
var crowdedFolders = []struct {
	folder   string
	maxFiles int
	advice   string
}{
	{
		"admin", 35,
		"put values that need no Snapshot into a package in admin/values, " +
			"and conclusions from a Snapshot into a package such as admin/verdict or admin/predict",
	},
	{
		"admin/observe", 63,
		"keep only code here that needs the observer's state, and give other readers a package such as admin/observe/connectors",
	},
	{
		"admin/records/schemas", 35,
		"put the code of one format into avro, protobuf or jsonschema, and what the formats share into codecs",
	},
}

func TestCrowdedFoldersStaySmall(t *testing.T) {
	for _, c := range crowdedFolders {
		files, err := filepath.Glob(filepath.Join("../..", c.folder, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s has no files: %v", c.folder, err)
		}

		files = slices.DeleteFunc(files, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
		if len(files) > c.maxFiles {
			t.Errorf("%s has %d source files, want at most %d: %s", c.folder, len(files), c.maxFiles, c.advice)
		}
	}
}
