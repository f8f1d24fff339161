package check

import "kdrill/internal/stored"

var historyMigrations = []stored.Migration[History]{
	{To: 4, Apply: (*History).noteMissingReaders},
}

func (h *History) noteMissingReaders() {
	h.unrecorded = []Unchecked{{What: "further groups and retry topics", Why: "an older version of kdrill recorded this history"}}
}
