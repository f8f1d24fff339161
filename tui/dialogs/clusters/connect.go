package clusters

import (
	"errors"
	"slices"
	"strings"

	"kdrill/admin/contexts"
	"kdrill/admin/security"
	"kdrill/internal/bootstrap"
	"kdrill/internal/plain"
	"kdrill/internal/route"
	"kdrill/internal/shell"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// The fields of the form.
const (
	AddressField      = "address"
	FileField         = "or a file"
	encryptionField   = "encryption"
	CAField           = "CA file"
	caPasswordField   = "CA password"
	CertificateField  = "certificate"
	KeyField          = "key"
	keyPasswordField  = "key password"
	loginField        = "login"
	userField         = "user"
	passwordField     = "password"
	RegistryField     = "registry"
	mapField          = "map"
	NameField         = "save as"
	savePasswordField = "save password"
)

const none = "none"

var mechanisms = []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}

// FieldError is an error that the user repairs in a field.
type FieldError struct {
	Field string
	Err   error
}

func (e FieldError) Error() string { return e.Err.Error() }

// Connect opens the form for a connection. With an address, it tries that at once.
func Connect(address string, known []Entry) []ui.Request {
	d := &dialog{read: readAttempt}
	d.open(form.Form{Title: "Connect to a cluster", Verb: "connect, read-only", Fields: connectFields(address, known), Line: commandLine})
	if address == "" {
		return []ui.Request{ui.Ask{Overlay: d.form}}
	}
	return d.check(&Attempt{Draft: readDraft(d.form.Values())})
}

// settingFields has the field for each setting whose mistakes the user repairs there.
var settingFields = map[string]string{
	"ssl.ca.location": CAField, security.TrustPassword: caPasswordField,
	"ssl.keystore.location": CertificateField, "ssl.certificate.location": CertificateField, "ssl.key.location": KeyField,
	security.KeyStorePassword: keyPasswordField, security.KeyPassword: keyPasswordField, security.LoginPassword: passwordField,
}

// AskPassword opens the form for a saved cluster whose passwords were not saved.
func AskPassword(e Entry) ui.Request {
	title := "Log in to " + e.Name
	var user string
	var fields []form.Field
	for _, p := range e.Missing {
		help := "The password of " + p.Of + ". It stays in memory until you quit."
		fields = append(fields, form.Field{Name: settingFields[p.Key], Secret: true, Required: true, Help: help})
		if p.Key == security.LoginPassword {
			user = p.Of
			title += " as " + user
		}
	}

	d := &dialog{read: func(v form.Values) (*Attempt, error) {
		for _, field := range fields {
			if v.Raw(field.Name) == "" {
				return nil, FieldError{field.Name, errors.New("type the " + field.Name)}
			}
		}
		typed := contexts.Draft{Name: e.Name, User: user, Mechanism: e.Mechanism}
		typed.Password, typed.CAPassword, typed.KeyPassword = v[passwordField], v[caPasswordField], v[keyPasswordField]
		return &Attempt{IsSaved: true, Draft: typed}, nil
	}}
	d.open(form.Form{Title: ui.Clean(title), Verb: "log in", Fields: fields})
	return ui.Ask{Overlay: d.form}
}

func connectFields(address string, known []Entry) []form.Field {
	const short, path = 20, 28
	checkName := func(name string) error {
		if slices.ContainsFunc(known, func(e Entry) bool { return e.Kind == Local && e.Name == name }) {
			return ErrLocalName
		}
		return contexts.CheckName(name)
	}
	return []form.Field{
		{
			Name: AddressField, Value: address, Placeholder: "HOST:PORT", Check: optional(checkAddress),
			Help: "One broker or several. For a tunnel, use kdrill context add with --ssh, --socks or --port-forward.",
		},
		{Name: FileField, Placeholder: "client.properties", Help: "Replaces encryption and login, and an empty address."},
		{Name: encryptionField, Value: none, Choices: []string{none, "TLS"}, Help: "TLS adds the fields for a client certificate."},
		{
			Name: CAField, Width: path, Placeholder: "the system's authorities",
			Help: "The certificate of the brokers' authority: a PEM file, or a trust store in PKCS12 or JKS.",
		},
		{Name: caPasswordField, Label: passwordField, Beside: true, Secret: true, Help: "The password of the trust store, if it has one."},
		{
			Name: CertificateField, KeepsRoom: true, Placeholder: none,
			Help: "The client's certificate, if the brokers require one: a PEM file, or a key store in PKCS12 or JKS.",
		},
		{
			Name: KeyField, KeepsRoom: true, Width: path, Placeholder: "in the certificate's file",
			Help: "The private key of the client's certificate, as a PEM file.",
		},
		{Name: keyPasswordField, Label: passwordField, Beside: true, Secret: true, Help: "The password of the key or key store."},
		{
			Name: loginField, Value: none, Choices: append([]string{none}, mechanisms...),
			Help: "For OAuth, IAM or Kerberos, use a client.properties file, or kdrill context add with --token-command.",
		},
		{Name: userField, Width: path, Required: true},
		{Name: passwordField, Beside: true, Secret: true, Required: true},
		{Name: RegistryField, Placeholder: none, Help: "The URL of a schema registry, such as http://registry:8081."},
		{
			Name: mapField, Placeholder: none, Check: optional(checkMap),
			Help: "Reaches an advertised address at another one, such as kafka:9092=localhost:29092.",
		},
		{Name: NameField, Width: short, Placeholder: "do not save", Check: optional(checkName), Help: "The name in the list of clusters."},
		{
			Name: savePasswordField, Value: "no", Choices: []string{"no", "yes"},
			Help: "yes: all passwords, in a file that only you can read. no: kdrill asks each time, and scripts cannot log in.",
		},
	}
}

// ErrLocalName is the error for saving a connection under the name of a local cluster.
var ErrLocalName = errors.New("a local cluster has this name: choose another one")

func optional(check func(string) error) func(string) error {
	return func(text string) error {
		if text = strings.TrimSpace(text); text == "" {
			return nil
		}
		return check(text)
	}
}

func checkAddress(text string) error { return bootstrap.Check(bootstrap.Split(text)) }

func checkMap(text string) error {
	if (route.Spec{Map: splitList(text)}).Check() != nil {
		return errors.New("write each advertised address once, as in kafka:9092=localhost:29092")
	}
	return nil
}

// adaptFields lets tab skip the fields that do not apply. They stay visible, so that no row moves, except those that only TLS has.
func adaptFields(f *form.Form, changed string) {
	if changed == CAField {
		f.Field(encryptionField).Set("TLS", false)
	}
	d := readDraft(f.Values())
	f.Field(encryptionField).Aside = d.File != ""
	f.Field(loginField).Aside = d.File != ""
	f.Field(CAField).Aside = !d.TLS
	for _, name := range []string{caPasswordField, CertificateField, KeyField, keyPasswordField} {
		f.Field(name).Hidden = !d.TLS
	}
	f.Field(caPasswordField).Aside = d.CA == ""
	f.Field(KeyField).Aside = d.Certificate == ""
	f.Field(keyPasswordField).Aside = d.Certificate == ""
	f.Field(userField).Aside = d.Mechanism == ""
	f.Field(passwordField).Aside = d.Mechanism == ""
	f.Field(mapField).Aside = len(d.Map) == 0
	f.Field(savePasswordField).Aside = d.Name == "" || (d.Mechanism == "" && !d.HasPassword())
}

// readDraft returns the values that apply.
func readDraft(v form.Values) contexts.Draft {
	d := contexts.Draft{
		Name: v.Get(NameField), Bootstrap: bootstrap.Split(v.Get(AddressField)), Map: splitList(v.Get(mapField)),
		Registry: v.Get(RegistryField), File: v.Get(FileField), SavesPassword: v.Get(savePasswordField) == "yes",
		TLSPrefix: bootstrap.TLSPrefix(v.Get(AddressField)),
	}
	if d.File != "" {
		return d
	}
	if v.Get(encryptionField) != none {
		d.TLS = true
		d.CA, d.CAPassword = v.Get(CAField), v.Raw(caPasswordField)
		d.Certificate, d.Key, d.KeyPassword = v.Get(CertificateField), v.Get(KeyField), v.Raw(keyPasswordField)
	}
	if v.Get(loginField) != none {
		d.Mechanism = v.Get(loginField)
		d.User = v.Get(userField)
		d.Password = v.Raw(passwordField)
	}
	return d
}

func readAttempt(v form.Values) (*Attempt, error) {
	d := readDraft(v)
	hasRegistryLogin := len(plain.Logins(d.Registry)) > 0
	switch {
	case len(d.Bootstrap) == 0 && d.File == "":
		return nil, FieldError{AddressField, errors.New("write host:port, such as localhost:9092")}
	case d.Key != "" && d.Certificate == "":
		return nil, FieldError{CertificateField, errors.New("name the certificate of the key")}
	case d.Mechanism != "" && d.User == "":
		return nil, FieldError{userField, errors.New("type the user")}
	case d.Mechanism != "" && d.Password == "":
		return nil, FieldError{passwordField, errors.New("type the password")}
	case hasRegistryLogin && d.File != "":
		return nil, FieldError{RegistryField, errors.New("move the login from the URL to basic.auth.user.info in the file")}
	case hasRegistryLogin && d.Name != "" && !d.SavesPassword:
		return nil, FieldError{savePasswordField, errors.New("the registry's URL has a password: choose yes, or do not save the cluster")}
	}
	return &Attempt{Draft: d}, nil
}

// commandLine returns the command that does the same. Encryption and login need a file there.
func commandLine(v form.Values) string {
	d := readDraft(v)
	line := shell.Command("kdrill")
	if d.Name != "" {
		line = shell.Command("kdrill context add", d.Name)
	}
	if d.TLS || d.Mechanism != "" {
		d.File = "FILE"
	}
	for _, flag := range [][2]string{
		{"--bootstrap-server", strings.Join(d.Bootstrap, ",")},
		{"--command-config", d.File},
		{"--registry", plain.URLs(d.Registry)},
		{"--map", strings.Join(d.Map, ",")},
	} {
		if flag[1] != "" {
			line = line.With(flag[0], flag[1])
		}
	}
	return line.String()
}
