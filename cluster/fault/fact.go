package fault

// Fact is a value with a short name, for a question or a report.
type Fact struct {
	Name  string
	Value string
	Mood  Mood
}

// Mood says how good a fact is, so that a screen can colour it.
type Mood string

// The moods.
const (
	Plain Mood = ""
	Warn  Mood = "warn" // not normal, or unknown
	Bad   Mood = "bad"  // it affects clients
)
