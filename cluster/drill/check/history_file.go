package check

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
)

const (
	mostHistoryBytes = 64 << 20 // about 250,000 records
	mostPhases       = 5000
	mostOutputs      = 100
	mostNames        = 5000 // of topics and groups
	mostRanges       = 1000 // of a partition
)

// ErrHistoryTooLarge is the error for a history that cannot be stored or read.
var ErrHistoryTooLarge = fmt.Errorf("a history may have %d MB and %d phases", mostHistoryBytes>>20, mostPhases)

// Save writes a history to a file that only the user can read.
func (h *History) Save(path string) error {
	numbered := *h
	numbered.Format = stored.Format
	text, err := json.Marshal(numbered)
	if err != nil {
		return err
	}
	if len(text) > mostHistoryBytes || len(h.Phases) > mostPhases {
		return ErrHistoryTooLarge
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(path, text, 0o600, false)
}

// ReadHistory reads a file that [History.Save] has written, possibly on another computer.
func ReadHistory(path string) (*History, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, mostHistoryBytes+1))
	if err != nil {
		return nil, err
	}
	h, err := parseHistory(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return h, nil
}

func parseHistory(text []byte) (*History, error) {
	if len(text) > mostHistoryBytes {
		return nil, ErrHistoryTooLarge
	}
	h := &History{}
	err := stored.DecodeJSON(text, h, historyMigrations...)
	if stored.IsNewer(err) {
		return nil, err
	}
	if err != nil || h.Format == 0 || len(h.Phases) == 0 {
		return nil, errors.New("it is no history of a check: use the file history.json that kdrill check has named")
	}
	if len(h.Phases) > mostPhases {
		return nil, ErrHistoryTooLarge
	}
	if !h.isValid() || !h.hasValidStages() {
		return nil, errors.New("the history is damaged: repeat the check")
	}
	return h, nil
}

func (h *History) isValid() bool {
	lacksOutputs := len(h.Cases) > 0 && len(h.Expected.Outputs) == 0 // every record would count as delivered
	if lacksOutputs || len(h.Phases) == 0 || len(h.Phases) > mostPhases {
		return false
	}
	return h.hasValidRecords() && h.hasValidPhases() && h.hasUsualSize()
}

func (h *History) hasValidStages() bool {
	for _, further := range h.Stages {
		isStage := further != nil && further.Stage != nil && len(further.Stages) == 0
		if !isStage || !further.isValid() {
			return false
		}
	}
	return len(h.Stages) <= mostStages
}

func (h *History) hasValidRecords() bool {
	for serial, r := range h.Records {
		if r == nil || r.Serial != serial || r.Lane < 0 {
			return false
		}
		if !slices.Contains([]recordState{queued, accepted, excused}, r.State) {
			return false
		}
	}
	return true
}

func (h *History) hasValidPhases() bool {
	first := 0
	hasPhase := map[int]bool{}
	for _, p := range h.Phases {
		if p == nil {
			return false
		}
		hasCase := 0 <= p.Case && p.Case <= len(h.Cases)
		hasRecords := first <= p.FirstRecord && p.FirstRecord <= len(h.Records)
		if !hasCase || !hasRecords {
			return false
		}
		first = p.FirstRecord
		hasPhase[p.Case] = true
	}
	for i, c := range h.Cases {
		if !c.Ended.IsZero() && !hasPhase[i+1] {
			return false
		}
	}
	return h.Phases[0].FirstRecord == 0
}

// hasUsualSize limits the lists that [Judge] searches for each record.
func (h *History) hasUsualSize() bool {
	for _, ranges := range h.Fetched {
		if len(ranges) > mostRanges {
			return false
		}
	}
	names := len(h.Groups) + len(h.Writers)
	for _, reader := range h.Readers {
		names += 1 + len(reader.Groups)
	}
	if names > mostNames {
		return false
	}
	hasManyTopics := func(o Output) bool { return len(o.Topics) > mostOutputs }
	if slices.ContainsFunc(h.Expected.Outputs, hasManyTopics) || len(h.Cases) > mostPhases {
		return false
	}
	return max(len(h.Expected.Outputs), len(h.Expected.UsualTopics)) <= mostOutputs
}
