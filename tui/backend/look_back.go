package backend

import (
	"fmt"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// lookBackTime is how far back a console searches Kafka's logs.
const lookBackTime = 24 * time.Hour

// lookBack is the only search of a console for absences of brokers.
type lookBack struct {
	mu       sync.Mutex
	progress string // empty unless it runs
	found    *admin.Absences
}

// begin reports whether the caller has to search.
func (l *lookBack) begin() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.found != nil || l.progress != "" {
		return false
	}
	l.progress = "Searching Kafka's logs for the last 24 hours."
	return true
}

func (l *lookBack) advance(done, all int) {
	l.set(fmt.Sprintf("Searching Kafka's logs for the last 24 hours: %d of %s.", done, human.Plural(all, "partition")), nil)
}

func (l *lookBack) set(progress string, found *admin.Absences) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress, l.found = progress, found
}

func (l *lookBack) state() (progress string, found *admin.Absences) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.progress, l.found
}

func (b *Backend) searchLogs(s *admin.Snapshot, now time.Time) {
	var found admin.Absences
	var err error
	if bug := background.Contain("the search for absences", func() {
		found, err = b.with.Kafka.Absences(b.ctx, s, now.Add(-lookBackTime), b.lookBack.advance)
	}); bug != nil {
		err = bug
	}
	if err != nil {
		found.Unseen = []string{err.Error()}
	}
	b.lookBack.set("", &found)
}
