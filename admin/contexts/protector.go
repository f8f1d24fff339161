package contexts

import (
	"os"
	"path/filepath"
	"sync"
)

// Protection finds the context that protects a cluster which a console has opened without one.
type Protection struct {
	Dir string // of the contexts
	// ClusterID returns the id with which the cluster has answered, or "". It does not wait.
	ClusterID func() string
	// Find returns the read-only or production context of the cluster, or nil. It may wait for brokers.
	Find func() (name string, c *Context, err error)
}

// protectorSearch repeats [Protection.Find] when the contexts change, and when the cluster's id becomes known.
type protectorSearch struct {
	Protection

	mu     sync.Mutex // held while Find runs, so the console's own goroutine never takes it
	hasRun bool
	file   os.FileInfo // nil if there was none
	id     string
	err    error
}

// Protect makes a guard without a context obey the context that protects its cluster.
func (g *Guard) Protect(p Protection) { g.search.Store(&protectorSearch{Protection: p}) }

// pollProtector leaves a search that is running, or has failed, to [Guard.awaitProtector].
func (g *Guard) pollProtector() {
	s := g.search.Load()
	if s == nil || !s.mu.TryLock() {
		return
	}
	defer s.mu.Unlock()
	g.findProtector(s)
}

// awaitProtector returns an error if it is unknown whether a context protects the cluster.
func (g *Guard) awaitProtector() error {
	s := g.search.Load()
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasRun = s.hasRun && s.err == nil
	g.findProtector(s)
	return s.err
}

// findProtector withdraws a permission that the user has given without knowing of the protection. The caller holds s.mu.
func (g *Guard) findProtector(s *protectorSearch) {
	file, _ := os.Stat(filepath.Join(s.Dir, fileName)) // Find reports a file that cannot be read
	id := s.ClusterID()
	isSameFile := file == nil && s.file == nil || file != nil && isSameVersion(file, s.file)
	if s.hasRun && isSameFile && id == s.id {
		return
	}
	name, c, err := s.Find()
	s.hasRun, s.file, s.id, s.err = true, file, id, err
	if err != nil {
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	p := g.Permission()
	isProduction := c != nil && c.Production
	if isNew := name != p.Protector || isProduction && !p.Production; c != nil && isNew {
		p.IsAllowed = false
	}
	p.Protector, p.Production = name, isProduction
	g.state.Store(&p)
}
