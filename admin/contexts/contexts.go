// Package contexts stores the clusters that a user has named, in a file in the user's configuration folder.
//
// A context replaces the flags of a command line: the address of a cluster, the login, and the allowed changes.
// [Import] takes over the clusters that other tools have configured.
//
// Each change locks the folder, reads the whole file and replaces it. Only the user can read a password in it and the
// client properties beside it.
package contexts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/admin/kclient/topicformat"
	"kdrill/admin/security"
	"kdrill/internal/atomicfile"
	"kdrill/internal/route"
	"kdrill/internal/stored"
)

// Context is a named cluster. Its keys are the names of the corresponding flags.
type Context struct {
	Bootstrap     []string `yaml:"bootstrap-server,omitempty,flow"`
	Properties    string   `yaml:"command-config,omitempty"` // path of a client.properties
	Registry      string   `yaml:"registry,omitempty"`       // URL of the schema registry
	Connect       string   `yaml:"connect,omitempty"`        // URL of a Kafka Connect worker
	Metrics       []string `yaml:"metrics,omitempty,flow"`   // URLs of the brokers' metrics
	ZooKeeper     string   `yaml:"zookeeper,omitempty"`
	ZooKeeperAuth string   `yaml:"zookeeper-auth,omitempty"`
	ZooKeeperTLS  string   `yaml:"zk-tls-config-file,omitempty"`
	AdminPort     uint16   `yaml:"zookeeper-admin-port,omitempty"`
	Targets       string   `yaml:"targets,omitempty"` // path of a file that describes its nodes as targets of faults

	Route  route.Spec        `yaml:",inline"`
	Tokens security.Commands `yaml:",inline"`

	Destination Destination `yaml:"destination,omitempty"`

	Formats []topicformat.Format `yaml:"formats,omitempty"`

	// ReadOnly forbids all changes of the cluster, and so does nil: see [Context.Locked].
	ReadOnly *bool `yaml:"read-only,omitempty"`
	// Production requires the user to type the cluster's name before each change.
	Production bool   `yaml:"production,omitempty"`
	Colour     string `yaml:"colour,omitempty"` // of the name in the console, one of Colours
	// Theme is the name or the file of the console's theme for this cluster.
	Theme string `yaml:"theme,omitempty"`
}

// Destination is where kubectl and docker led when a context was added. Their current contexts change, and a name must not follow them.
type Destination struct {
	Kube   route.Kube `yaml:"kubectl,omitempty"`
	Docker string     `yaml:"docker-context,omitempty"`
	// Pending is true if kubectl had no context yet. The first use then stores it.
	Pending bool `yaml:"pending,omitempty"`
}

// Colours are the possible colours of a name.
var Colours = []string{"red", "amber", "green", "blue"}

// Locked reports whether changes are forbidden. They are, unless the user has allowed them explicitly.
func (c *Context) Locked() bool { return c.ReadOnly == nil || *c.ReadOnly }

// Check returns an error if a context is invalid.
func (c *Context) Check() error {
	switch {
	case len(c.Bootstrap) == 0 && c.ZooKeeper == "" && c.Route.PortForward == "":
		return errors.New("name its brokers with --bootstrap-server host:port,…")
	case c.Colour != "" && !slices.Contains(Colours, c.Colour):
		return fmt.Errorf("colour %q: must be %s", c.Colour, strings.Join(Colours, ", "))
	}
	for _, f := range c.Formats {
		if err := f.Check(); err != nil {
			return err
		}
	}
	return c.Route.Check()
}

// File holds the contexts of a user.
type File struct {
	Current  string              `yaml:"current,omitempty"` // the cluster for commands that do not name one; empty for the default cluster
	Contexts map[string]*Context `yaml:"contexts,omitempty"`

	// Unknown has the keys that this release ignores. [File.Update] keeps them.
	Unknown []stored.UnknownKey `yaml:"-"`

	dir string
}

// Dir returns the folder of the file.
func Dir() (string, error) {
	base := os.Getenv("XDG_CONFIG_HOME")
	if !filepath.IsAbs(base) {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("there is no folder for the configuration: set HOME or XDG_CONFIG_HOME: %w", err)
		}
		base = filepath.Join(home, ".config")
	}
	return filepath.Join(base, "kdrill"), nil
}

const fileName = "contexts.yaml"

// Path returns the path of the file.
func (f *File) Path() string { return filepath.Join(f.dir, fileName) }

// Load reads the file in dir. Without a file there are no contexts.
func Load(dir string) (*File, error) {
	f := &File{dir: dir, Contexts: map[string]*Context{}}
	data, err := readOptional(f.Path())
	if err != nil {
		return nil, err
	}
	if f.Unknown, err = stored.DecodeYAML(data, f); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Path(), err)
	}
	for name, c := range f.Contexts {
		if c == nil {
			return nil, fmt.Errorf("%s: context %s is empty", f.Path(), name)
		}
		if err := c.Check(); err != nil {
			return nil, fmt.Errorf("%s: context %s: %w", f.Path(), name, err)
		}
	}
	if err := f.migrateDestinations(); err != nil {
		return nil, err
	}
	return f, nil
}

// Update reads the file again, calls change, and writes the result unless that fails. Other processes wait meanwhile, so no change is
// lost. change must not use contexts that were read earlier, and must not save layouts or call Update.
func (f *File) Update(change func() error) error {
	unlock, err := atomicfile.LockFolder(f.dir)
	if err != nil {
		return err
	}
	defer unlock()
	current, err := Load(f.dir)
	if err != nil {
		return err
	}
	*f = *current
	if err := change(); err != nil {
		return err
	}
	return f.save()
}

// save writes the file, readable only by the user. Comments and unknown keys in it are kept.
func (f *File) save() error {
	have, err := readOptional(f.Path())
	if err != nil {
		return err
	}
	data, err := stored.UpdateYAML(have, f)
	if err != nil {
		return fmt.Errorf("%s: %w", f.Path(), err)
	}
	if err := f.write(fileName, data); err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(f.dir, destinationsName))
}

// write replaces a file of the folder atomically, so that other commands read either the old or the new one. The caller has
// locked the folder.
func (f *File) write(name string, data []byte) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}
	path := filepath.Join(f.dir, name)
	if target, err := filepath.EvalSymlinks(path); err == nil { // users link these files to their dotfiles
		path = target
	}
	return atomicfile.Write(path, data, 0o600, false)
}

// Remove removes a context, and its client properties if kdrill wrote them.
func (f *File) Remove(name string) error {
	err := f.Update(func() error {
		delete(f.Contexts, name)
		if f.Current == name {
			f.Current = ""
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, path := range []string{f.properties(name), filepath.Join(f.dir, name+tokenSuffix)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// properties returns the path of the client properties that kdrill writes for a context.
func (f *File) properties(name string) string { return filepath.Join(f.dir, name+".properties") }
