package krb5

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jcmturner/gokrb5/v8/credentials"
)

// readCache reads the ticket cache with a name such as FILE:/tmp/krb5cc_1000. If the settings name a principal, the cache
// must belong to it.
func (l *login) readCache(name, defaultRealm string) (*credentials.CCache, error) {
	paths, err := cacheFiles(name)
	if err != nil {
		return nil, err
	}
	wanted := l.Principal
	if wanted != "" && !strings.Contains(wanted, "@") && defaultRealm != "" {
		wanted += "@" + defaultRealm
	}
	for _, path := range paths[1:] {
		if cache, err := loadCache(path); err == nil && owner(cache) == wanted {
			l.ticketFile.Store(&path)
			return cache, nil
		}
	}
	l.ticketFile.Store(&paths[0])
	cache, err := loadCache(paths[0])
	if err != nil {
		return nil, err
	}
	sameName := wanted == cache.DefaultPrincipal.PrincipalName.PrincipalNameString()
	if wanted != "" && wanted != owner(cache) && !sameName {
		return nil, fmt.Errorf("the principal is %s, but the ticket cache %s belongs to %s", wanted, name, owner(cache))
	}
	return cache, nil
}

// cacheFiles returns the files of a ticket cache or of a collection, beginning with its primary cache.
func cacheFiles(name string) ([]string, error) {
	kind, rest, hasKind := strings.Cut(name, ":")
	switch {
	case !hasKind || strings.Contains(kind, "/"):
		return []string{name}, nil
	case kind == "FILE":
		return []string{rest}, nil
	case kind != "DIR":
		const advice = "set KRB5CCNAME=FILE:PATH for both kinit and kdrill"
		return nil, fmt.Errorf("the ticket cache %s has the type %s, and kdrill reads only FILE and DIR; %s", name, kind, advice)
	case strings.HasPrefix(rest, ":"): // one cache of a collection
		return []string{rest[1:]}, nil
	}
	primary := "tkt"
	if text, err := os.ReadFile(filepath.Join(rest, "primary")); err == nil {
		primary = filepath.Base(strings.TrimSpace(string(text)))
	}
	all, _ := filepath.Glob(filepath.Join(rest, "tkt*"))
	return append([]string{filepath.Join(rest, primary)}, all...), nil
}

func loadCache(path string) (*credentials.CCache, error) {
	cache, err := credentials.LoadCCache(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the ticket cache %s: %w", path, withoutPath(err))
	}
	cache.Path = path
	return cache, nil
}

// owner returns the principal of a ticket cache, with its realm.
func owner(cache *credentials.CCache) string {
	return cache.DefaultPrincipal.PrincipalName.PrincipalNameString() + "@" + cache.DefaultPrincipal.Realm
}

func withoutPath(err error) error {
	if e, ok := errors.AsType[*os.PathError](err); ok {
		return e.Err
	}
	return err
}
