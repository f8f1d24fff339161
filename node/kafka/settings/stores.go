package settings

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/node/config"
	"kdrill/node/kafka/auth"
)

// Stores maps listener names to key and trust stores.
type Stores map[string]*auth.Stores

// Begin sets the initial stores from v. The error names the place of the mistake.
func (s *Settings) Begin(v Values) error {
	next, err := s.ReadStores(v)
	switch {
	case err == nil:
		s.Use(next)
		return nil
	case slices.ContainsFunc(slices.Collect(maps.Keys(v.broker)), isOfStores):
		return config.Errorf("%w (some of this is set %s)", err, s.Stored())
	case s.storeless != nil: // this error names the line
		return s.storeless
	}
	return config.Errorf("%w", err)
}

// ReadStores reads the stores that v names, for the listeners whose stores or files have changed. The error explains in
// one line why some cannot be used.
func (l *Listening) ReadStores(v Values) (Stores, error) {
	var wrong mistakes
	next := l.readStores(v, wrong.add)
	if err := wrong.err(); err != nil {
		return nil, err
	}
	return next, nil
}

func (l *Listening) readStores(v Values, reject reject) Stores {
	next := Stores{}
	for _, name := range slices.Sorted(maps.Keys(l.Security)) {
		if stores := l.Security[name].ReadStores(scope{v, name}, reject); stores != nil {
			next[name] = stores
		}
	}
	return next
}

// Use makes new connections of the listeners use other stores.
func (l *Listening) Use(stores Stores) {
	for name, of := range stores {
		l.Security[name].Use(of)
	}
}

// mistakes combines wrong properties into an error of one line.
type mistakes []string

func (m *mistakes) add(key, format string, args ...any) {
	*m = append(*m, key+": "+fmt.Sprintf(format, args...))
}

func (m mistakes) err() error {
	if len(m) == 0 {
		return nil
	}
	return errors.New(strings.Join(m, "; "))
}

// isOfStores reports whether a property belongs to the stores of one listener.
func isOfStores(name string) bool {
	return strings.HasPrefix(name, ownPrefix) && slices.Contains(auth.Renewable(), base(name))
}
