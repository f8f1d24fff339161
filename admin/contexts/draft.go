package contexts

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"kdrill/admin/security"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

// Draft is a connection that a user has typed, before it becomes a context.
type Draft struct {
	Name      string // empty if it is not to be saved
	Bootstrap []string
	TLSPrefix string // of a typed address, such as SASL_SSL://
	Map       []string
	Registry  string

	// File is an existing client.properties. It replaces the fields below.
	File string

	TLS                       bool
	CA, CAPassword            string // a file in PEM format, or a trust store
	Certificate               string // a file in PEM format, or a key store
	Key, KeyPassword          string // the key is empty if the certificate's file has it
	Mechanism, User, Password string
	SavesPassword             bool // otherwise, none of the passwords is saved
}

// HasPassword reports whether the user has typed any password.
func (d Draft) HasPassword() bool {
	return d.Password+d.CAPassword+d.KeyPassword != "" || len(plain.Logins(d.Registry)) > 0
}

// ErrExists is the error for a draft whose name is taken.
var ErrExists = errors.New("a saved cluster has this name")

// Context returns the read-only context of a draft, and the client properties that it needs.
func (d Draft) Context() (c Context, settings []Setting) {
	c = Context{Bootstrap: d.Bootstrap, Properties: fullPath(d.File)}
	c.Route.Map = d.Map
	if d.File == "" {
		l := login{tls: d.TLS, ca: fullPath(d.CA), mechanism: d.Mechanism, user: d.User, password: d.Password}
		settings, _ = l.settings() // nothing is lost of PLAIN and SCRAM
		settings = append(settings, d.storeSettings()...)
	}
	return c, append(settings, c.SetRegistry(d.Registry)...)
}

// storeSettings returns the settings for the client's certificate, and the passwords of the stores.
func (d Draft) storeSettings() []Setting {
	all := []Setting{{security.TrustPassword, d.CAPassword}, {security.KeyPassword, d.KeyPassword}}
	if d.Key == "" {
		all = append(all, Setting{"ssl.keystore.location", fullPath(d.Certificate)}, Setting{security.KeyStorePassword, d.KeyPassword})
	} else {
		all = append(all, Setting{"ssl.certificate.location", fullPath(d.Certificate)}, Setting{"ssl.key.location", fullPath(d.Key)})
	}
	return slices.DeleteFunc(all, func(s Setting) bool { return s.Value == "" })
}

func fullPath(typed string) string { return userfile.Absolute(userfile.Expand(typed)) }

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
		if c.PropertiesPath() == path {
			return true
		}
	}
	return false
}

// withoutPasswords keeps only the user of a login, so that [security.Commands.MissingPasswords] finds what to ask for.
func withoutPasswords(settings []Setting, user string) (kept []Setting) {
	for _, s := range settings {
		switch s.Key {
		case userInfo, security.TrustPassword, security.KeyStorePassword, security.KeyPassword:
		case "sasl.jaas.config":
			kept = append(kept, Setting{"sasl.username", user})
		default:
			kept = append(kept, s)
		}
	}
	return kept
}

// PropertiesPath returns the path of the client properties, which the user may have written with ~ or a variable.
func (c *Context) PropertiesPath() string { return userfile.Expand(c.Properties) }

// CheckProperties returns the mistake in the client properties. Passwords that the user will be asked for may be missing.
func (c *Context) CheckProperties() error {
	_, err := c.Tokens.Load(c.PropertiesPath())
	if wrong, isOfSetting := errors.AsType[*security.SettingError](err); isOfSetting {
		isAsked := func(p security.MissingPassword) bool { return p.Key == wrong.Key }
		if slices.ContainsFunc(c.Tokens.MissingPasswords(c.PropertiesPath()), isAsked) {
			return nil
		}
	}
	return err
}

// CheckLasting returns an error if a context cannot refer to a file, because later commands could not read it.
func CheckLasting(path string) error {
	if userfile.IsInherited(path) {
		return fmt.Errorf("%s is a pipe or standard input, which later commands cannot read: save the settings in a file", path)
	}
	return nil
}

// Properties are the client properties of a context.
type Properties []Setting

// ReadProperties reads the context's file as it is written. It runs no provider and no command, and does not wait for a pipe.
func (c *Context) ReadProperties() (all Properties, err error) {
	if c.Properties == "" {
		return nil, nil
	}
	if info, err := os.Stat(c.PropertiesPath()); err != nil || !info.Mode().IsRegular() {
		return nil, err
	}
	data, err := userfile.Read(c.PropertiesPath())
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

// Format returns the text of a file with the properties.
func (p Properties) Format() []byte {
	var entries []properties.Entry
	for _, s := range p {
		entries = append(entries, properties.Entry{Key: s.Key, Value: s.Value})
	}
	return properties.Format(entries)
}
