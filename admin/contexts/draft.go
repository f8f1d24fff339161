package contexts

import (
	"errors"
	"os"
	"slices"

	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

// Draft is a connection that a user has typed, before it becomes a context.
type Draft struct {
	Name      string // empty if it is not to be saved
	Bootstrap []string
	Map       []string
	Registry  string

	// File is an existing client.properties. It replaces the fields below.
	File string

	TLS                       bool
	CA                        string
	Mechanism, User, Password string
	SavesPassword             bool
}

// ErrExists is the error for a draft whose name is taken.
var ErrExists = errors.New("a saved cluster has this name")

// Context returns the read-only context of a draft, and the client properties that it needs.
func (d Draft) Context() (c Context, settings []Setting) {
	c = Context{Bootstrap: d.Bootstrap, Properties: userfile.Absolute(d.File)}
	c.Route.Map = d.Map
	if d.File == "" {
		l := login{tls: d.TLS, ca: userfile.Absolute(d.CA), mechanism: d.Mechanism, user: d.User, password: d.Password}
		settings, _ = l.settings() // nothing is lost of PLAIN and SCRAM
	}
	return c, append(settings, c.SetRegistry(d.Registry)...)
}

// The settings of a login. A context whose password was not saved has only the user.
const (
	jaasSetting     = "sasl.jaas.config"
	userSetting     = "sasl.username"
	passwordSetting = "sasl.password"
)

// Save stores a draft as a context. Unless mayReplace is set, it returns [ErrExists] instead of overwriting a context or its properties.
func (f *File) Save(d Draft, mayReplace bool) error {
	if err := CheckName(d.Name); err != nil {
		return err
	}
	c, settings := d.Context()
	if !d.SavesPassword {
		settings = withoutPasswords(settings, d.User)
	}

	own := f.properties(d.Name)
	isObsolete := false
	err := f.Update(func() error {
		old := f.Contexts[d.Name]
		_, statErr := os.Lstat(own)
		overwrites := old != nil || (statErr == nil && len(settings) > 0)
		if overwrites && !mayReplace {
			return ErrExists
		}
		err := f.Take(d.Name, Found{Context: c, Settings: settings})
		isObsolete = statErr == nil && old != nil && old.Properties == own && !f.refersTo(own)
		return err
	})
	if err == nil && isObsolete { // it may have a password
		return os.Remove(own)
	}
	return err
}

func (f *File) refersTo(path string) bool {
	for _, c := range f.Contexts {
		if c.Properties == path {
			return true
		}
	}
	return false
}

func withoutPasswords(settings []Setting, user string) (kept []Setting) {
	for _, s := range settings {
		switch s.Key {
		case userInfo:
		case jaasSetting:
			kept = append(kept, Setting{userSetting, user})
		default:
			kept = append(kept, s)
		}
	}
	return kept
}

// Properties are the client properties of a context.
type Properties []Setting

// ReadProperties reads the context's file as it is written. It runs no provider and no command, and does not wait for a pipe.
func (c *Context) ReadProperties() (all Properties, err error) {
	if c.Properties == "" {
		return nil, nil
	}
	if info, err := os.Stat(c.Properties); err != nil || !info.Mode().IsRegular() {
		return nil, err
	}
	data, err := userfile.Read(c.Properties)
	if err != nil {
		return nil, err
	}

	entries, err := properties.Parse(data)
	for _, e := range entries {
		all = append(all, Setting{e.Key, e.Value})
	}
	return all, err
}

// Get returns the last value of a key, or "".
func (p Properties) Get(key string) string {
	for _, s := range slices.Backward(p) {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// UserWithoutPassword returns the user of a login that lacks its password, or "".
func (p Properties) UserWithoutPassword() string {
	if p.Get(jaasSetting)+p.Get(passwordSetting) != "" {
		return ""
	}
	return p.Get(userSetting)
}

// WithPassword completes such a login.
func (p Properties) WithPassword(password string) Properties {
	own, _ := login{mechanism: p.Get("sasl.mechanism"), user: p.Get(userSetting), password: password}.settings()
	others := slices.DeleteFunc(slices.Clone(p), func(s Setting) bool { return s.Key == userSetting })
	return append(others, Setting{jaasSetting, Properties(own).Get(jaasSetting)})
}

// Format returns the text of a file with the properties.
func (p Properties) Format() []byte {
	var entries []properties.Entry
	for _, s := range p {
		entries = append(entries, properties.Entry{Key: s.Key, Value: s.Value})
	}
	return properties.Format(entries)
}
