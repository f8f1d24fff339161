package measure

import (
	"context"
	"path/filepath"
	"time"

	"kdrill/cluster"
	"kdrill/internal/sleep"
	"kdrill/node/client"
)

// longestCatchUp is how long groups may take to read the remaining records. A client may wait a minute for a broker that hung, or 45 s for the
// partitions of a dead member.
const longestCatchUp = 75 * time.Second

// afterSession is how long a group with a longer session timeout may take after the session of a dead member has ended.
const afterSession = 30 * time.Second

// catchUp waits until all groups with a running member have read every acknowledged record. After the timeout, the verdict counts the unread ones.
func catchUp(ctx context.Context, all []Running) {
	timeout := longestCatchUp
	for _, r := range all {
		timeout = max(timeout, r.Session+afterSession)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var journals []*journal
	groups := map[string]bool{}
	for _, r := range all {
		if r.group() != "" && r.State == cluster.Serving {
			groups[r.group()] = true
		}
		if j, err := openJournal(r.Name, filepath.Dir(r.Log)); err == nil {
			defer j.file.Close()
			journals = append(journals, j)
		}
	}
	for d := newDelivery(); ; {
		for j, n := range merged(journals) {
			d.take(j.client, n)
		}
		if !d.behind(groups) {
			return
		}
		if sleep.For(ctx, client.Pulse) != nil {
			return
		}
	}
}
