package fault

import (
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// Stored is the content of a file with a failure.
type Stored struct {
	Failure failure.Failure `json:"failure"`
}

// OutagesDuring returns the stored outages in the time of some waits, given the folder of a cluster. It leaves out a file that cannot be
// read, so that only the timeline explains those waits.
func OutagesDuring(dir string, all []waits.Wait) (found []waits.Outage) {
	if len(all) == 0 || dir == "" {
		return nil
	}
	r := recording.Of(dir)
	defer r.Close()

	from, to := waits.Extent(all)
	files, _ := r.Failures()
	for _, data := range files {
		var file Stored
		if stored.DecodeJSON(data, &file) == nil {
			found = append(found, file.Failure.Spans.During(from, to).ForWaits()...)
		}
	}
	return found
}
