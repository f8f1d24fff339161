package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/route"
	"kdrill/internal/userfile"
	"kdrill/tui/dialogs/clusters"
)

// connector checks and keeps the connections that the user types. It outlives the consoles of single clusters.
type connector struct {
	forms atomic.Int64 // counts the properties in memory, which must not share a login

	mu      sync.Mutex
	unsaved map[string]contexts.Context // by first address
}

func (c *connector) Check(ctx context.Context, a clusters.Attempt) error {
	target, settings, err := resolve(&a)
	if err != nil {
		return err
	}
	if len(settings) > 0 {
		target.Properties = c.hold(settings)
		defer security.Release(target.Properties)
	}

	cfg := kclient.Config{
		Bootstrap: target.Bootstrap, Properties: target.Properties, Registry: a.Registry, Route: route.For(target.Route),
	}
	if _, err := cfg.Security(); err != nil && a.CA != "" {
		return clusters.FieldError{Field: clusters.CAField, Err: fmt.Errorf("%s has no certificate in PEM format", a.CA)}
	}
	if target.Route.Tunnels() || len(target.Bootstrap) == 0 { // ssh may need the terminal, so the next console logs in
		return nil
	}
	return doctor.FindObstacle(ctx, cfg)
}

// hold keeps properties in memory, and returns the name that stands for their file.
func (c *connector) hold(settings contexts.Properties) string {
	name := fmt.Sprintf("connection form %d", c.forms.Add(1))
	security.Hold(name, settings.Format())
	return name
}

func (c *connector) Keep(a clusters.Attempt) (name string, err error) {
	target, settings, err := resolve(&a)
	switch {
	case err != nil:
		return "", err
	case a.IsSaved:
		security.Hold(target.Properties, settings.Format())
		return a.Name, nil
	case a.Name != "":
		return a.Name, save(a, settings)
	case len(settings) > 0:
		target.Properties = c.hold(settings)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsaved[target.Bootstrap[0]] = target
	return target.Bootstrap[0], nil
}

func save(a clusters.Attempt, settings contexts.Properties) error {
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
	if a.Password != "" && !a.SavesPassword {
		security.Hold(path, settings.Format())
	} else if a.File == "" {
		security.Release(path) // of a context that was replaced
	}
	return nil
}

// resolve returns the context of an attempt, and the properties that no file has. It completes the paths and addresses of the attempt.
func resolve(a *clusters.Attempt) (contexts.Context, contexts.Properties, error) {
	if a.IsSaved {
		return withPassword(a.Name, a.Password)
	}
	a.File = expandHome(a.File)
	a.CA = expandHome(a.CA)
	if err := checkFile(a.CA); err != nil {
		return contexts.Context{}, nil, clusters.FieldError{Field: clusters.CAField, Err: err}
	}
	brokers, err := brokersIn(a.File)
	if err != nil {
		return contexts.Context{}, nil, clusters.FieldError{Field: clusters.FileField, Err: err}
	}

	if len(a.Bootstrap) == 0 {
		a.Bootstrap = brokers
	}
	if len(a.Bootstrap) == 0 {
		err = clusters.FieldError{Field: clusters.AddressField, Err: errors.New("the file has no bootstrap.servers: type an address")}
	}
	target, settings := a.Context()
	return target, settings, err
}

func withPassword(name, password string) (contexts.Context, contexts.Properties, error) {
	file, err := cli.LoadContexts()
	if err != nil {
		return contexts.Context{}, nil, err
	}
	saved := file.Contexts[name]
	if saved == nil {
		return contexts.Context{}, nil, fmt.Errorf("cluster %s was removed meanwhile", name)
	}
	settings, err := saved.ReadProperties()
	return *saved, settings.WithPassword(password), err
}

// brokersIn returns the bootstrap.servers of a client.properties, whose path may be empty.
func brokersIn(path string) ([]string, error) {
	if err := checkFile(path); err != nil {
		return nil, err
	}
	settings, err := security.Commands{}.Load(userfile.Absolute(path))
	return settings.Brokers, err
}

// checkFile returns an error unless a path is empty or a readable file. A pipe would block, and a terminal would take the console's keys.
func checkFile(path string) error {
	if path == "" {
		return nil
	}
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) || (err == nil && !info.Mode().IsRegular()) {
		return fmt.Errorf("there is no file %s", userfile.Absolute(path))
	}
	_, err = userfile.Bytes(path)
	return err
}

// expandHome replaces ~/, as a shell would.
func expandHome(path string) string {
	rest, isInHome := strings.CutPrefix(path, "~/")
	if home, err := os.UserHomeDir(); isInHome && err == nil {
		return filepath.Join(home, rest)
	}
	return path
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
