package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/bootstrap"
	"kdrill/internal/route"
	"kdrill/internal/userfile"
	"kdrill/tui/dialogs/clusters"
)

// connector checks and keeps the connections that the user types. It outlives the consoles of single clusters.
type connector struct {
	forms atomic.Int64 // counts the properties in memory, which must not share a login

	mu      sync.Mutex
	unsaved map[string]contexts.Context // by first address
	guards  map[string]*contexts.Guard  // by the name of the cluster
}

func (c *connector) Check(ctx context.Context, a clusters.Attempt) error {
	target, settings, err := resolve(&a)
	if err != nil {
		return err
	}
	if len(settings) > 0 {
		target.Properties = c.hold(target, settings)
		defer security.Release(target.Properties)
	}

	cfg := kclient.Config{
		Bootstrap: target.Bootstrap, Properties: target.Properties, Registry: a.Registry, Route: route.For(target.Route),
		Tokens: target.Tokens,
	}
	if _, err := cfg.Security(); err != nil {
		return err
	}
	if target.Route.Tunnels() || len(target.Bootstrap) == 0 { // ssh may need the terminal, so the next console logs in
		return nil
	}
	return doctor.FindObstacle(ctx, cfg)
}

// hold keeps properties in memory, and returns the name that stands for their file. If the context has a file, the name is in its
// folder, where relative paths begin.
func (c *connector) hold(target contexts.Context, settings []byte) string {
	name := filepath.Join(filepath.Dir(target.Properties), fmt.Sprintf("connection form %d", c.forms.Add(1)))
	security.Hold(name, settings)
	return name
}

func (c *connector) Keep(a clusters.Attempt) (name string, err error) {
	target, settings, err := resolve(&a)
	switch {
	case err != nil:
		return "", err
	case a.IsSaved:
		security.Hold(target.Properties, settings)
		return a.Name, nil
	case a.Name != "":
		if err = save(a, settings); err == nil {
			c.forgetGuard(a.Name)
		}
		return a.Name, err
	case len(settings) > 0:
		target.Properties = c.hold(target, settings)
	}

	c.forgetGuard(target.Bootstrap[0])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsaved[target.Bootstrap[0]] = target
	return target.Bootstrap[0], nil
}

func save(a clusters.Attempt, settings []byte) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	local, err := cluster.ClusterNames(stateDir)
	if err != nil {
		return err
	}
	if slices.Contains(local, a.Name) {
		return clusters.FieldError{Field: clusters.NameField, Err: clusters.ErrLocalName}
	}

	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	if err := file.Save(a.Draft, a.MayReplace); err != nil {
		return err
	}
	path := file.Contexts[a.Name].Properties
	if a.HasPassword() && !a.SavesPassword {
		security.Hold(path, settings)
	} else if a.File == "" {
		security.Release(path) // of a context that was replaced
	}
	return nil
}

// resolve returns the context of an attempt, and the properties that no file has. It completes the addresses of the attempt.
func resolve(a *clusters.Attempt) (contexts.Context, []byte, error) {
	if a.IsSaved {
		return withPasswords(a)
	}
	paths := [][2]string{
		{clusters.FileField, a.File}, {clusters.CAField, a.CA}, {clusters.CertificateField, a.Certificate}, {clusters.KeyField, a.Key},
	}
	for _, p := range paths {
		if err := checkFile(p[1]); err != nil {
			return contexts.Context{}, nil, clusters.FieldError{Field: p[0], Err: err}
		}
	}

	if err := checkTLS(a.Draft); err != nil {
		return contexts.Context{}, nil, clusters.FieldError{Field: clusters.AddressField, Err: err}
	}
	if len(a.Bootstrap) == 0 {
		brokers, err := security.Brokers(userfile.Expand(a.File))
		if err != nil {
			return contexts.Context{}, nil, clusters.FieldError{Field: clusters.FileField, Err: err}
		}
		a.Bootstrap = brokers
	}
	if len(a.Bootstrap) == 0 {
		err := errors.New("the file has no bootstrap.servers: type an address")
		return contexts.Context{}, nil, clusters.FieldError{Field: clusters.AddressField, Err: err}
	}
	target, settings := a.Context()
	return target, contexts.Properties(settings).Format(), nil
}

// checkTLS returns an error if the address promises TLS, and the other fields have none.
func checkTLS(d contexts.Draft) error {
	switch {
	case d.File != "":
		return security.CheckTLS(d.TLSPrefix, userfile.Expand(d.File))
	case d.TLSPrefix != "" && !d.TLS:
		return fmt.Errorf("the address begins with %s: set encryption to TLS", d.TLSPrefix)
	}
	return nil
}

func withPasswords(a *clusters.Attempt) (contexts.Context, []byte, error) {
	file, err := cli.LoadContexts()
	if err != nil {
		return contexts.Context{}, nil, err
	}
	saved := file.Contexts[a.Name]
	if saved == nil {
		return contexts.Context{}, nil, fmt.Errorf("cluster %s was removed meanwhile", a.Name)
	}
	if err := security.CheckTLS(bootstrap.TLSPrefix(saved.Bootstrap...), saved.PropertiesPath()); err != nil {
		return contexts.Context{}, nil, err
	}
	saved.Bootstrap = bootstrap.Split(saved.Bootstrap...)
	saved.Properties = saved.PropertiesPath()

	typed := map[string]string{}
	for _, p := range saved.Tokens.MissingPasswords(saved.Properties) {
		typed[p.Key] = a.PasswordFor(p.Key)
	}
	settings, err := security.WithPasswords(saved.Properties, typed)
	return *saved, settings, err
}

// checkFile returns an error unless a typed path is empty or readable. A pipe would block, and a terminal would take the console's keys.
func checkFile(typed string) error {
	if typed == "" {
		return nil
	}
	path := userfile.Absolute(userfile.Expand(typed))
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return fmt.Errorf("cannot read %s: %w", path, security.Cause(err))
	case !info.Mode().IsRegular() && !info.IsDir():
		return fmt.Errorf("cannot read %s: it is not a regular file", path)
	}
	return nil
}

// names returns the connections that were not saved.
func (c *connector) names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.unsaved))
}

// choose sets the flags of a connection that was not saved, and reports whether there is one with this name.
func (c *connector) choose(conn *cli.Connection, name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	target, exists := c.unsaved[name]
	if exists {
		conn.Bootstrap = target.Bootstrap
		conn.CommandConfig = target.Properties
		conn.Registry = target.Registry
		conn.Route = target.Route
	}
	return exists
}
