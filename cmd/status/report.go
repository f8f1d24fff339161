package status

import (
	"path/filepath"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/history"
	"kdrill/cmd/cli"
)

// checkReports refuses a name before the cluster is read.
func checkReports(paths []string) error {
	for _, path := range paths {
		if err := report.Check(path); err != nil {
			return cli.Usagef("%v", err)
		}
		if filepath.Ext(path) == ".xml" {
			return cli.Usagef("report %s: a status is no test, so it has no JUnit report: choose .html, .md, .txt or .json", path)
		}
	}
	return nil
}

func writeReports(a *cli.App, s *admin.Snapshot, paths []string, hasDetails bool) error {
	if len(paths) == 0 {
		return nil
	}
	return history.Present(a.Name(), s, s.At.Local(), failure.Failure{}, nil).Report(nil, hasDetails).Write(paths...)
}
