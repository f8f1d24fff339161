package clusters

import (
	"errors"
	"slices"
	"strings"

	"kdrill/admin/contexts"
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

// AskPassword opens the form for a saved cluster whose password was not saved.
func AskPassword(e Entry) ui.Request {
	d := &dialog{read: func(v form.Values) (*Attempt, error) {
		if v.Raw(passwordField) == "" {
			return nil, errors.New("type the password")
		}
		return &Attempt{IsSaved: true, Draft: contexts.Draft{Name: e.Name, User: e.AsksUser, Password: v.Raw(passwordField)}}, nil
	}}
	password := form.Field{Name: passwordField, Secret: true, Help: "kept in memory until you quit"}
	d.open(form.Form{Title: ui.Clean("Log in to " + e.Name + " as " + e.AsksUser), Verb: "log in", Fields: []form.Field{password}})
	return ui.Ask{Overlay: d.form}
}

func connectFields(address string, known []Entry) []form.Field {
	const short = 20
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
		{Name: encryptionField, Value: none, Choices: []string{none, "TLS"}, Help: "A client certificate needs a client.properties file."},
		{Name: CAField, Placeholder: "the system's authorities", Help: "The certificate of the brokers' authority, in PEM format."},
		{
			Name: loginField, Value: none, Choices: append([]string{none}, mechanisms...),
			Help: "For OAuth, IAM or Kerberos, use a client.properties file, or kdrill context add with --token-command.",
		},
		{Name: userField, Width: short},
		{Name: passwordField, Beside: true, Secret: true},
		{Name: RegistryField, Placeholder: none, Help: "The URL of a schema registry, such as http://registry:8081."},
		{
			Name: mapField, Placeholder: none, Check: optional(checkMap),
			Help: "Reaches an advertised address at another one, such as kafka:9092=localhost:29092.",
		},
		{Name: NameField, Width: short, Placeholder: "do not save", Check: optional(checkName), Help: "The name in the list of clusters."},
		{
			Name: savePasswordField, Value: "no", Choices: []string{"no", "yes"},
			Help: "yes: in a file that only you can read. no: the console asks again, and shell commands cannot log in.",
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

func checkAddress(text string) error {
	if !IsAddress(text) {
		return errors.New("write HOST:PORT, such as localhost:9092")
	}
	return nil
}

func checkMap(text string) error {
	if (route.Spec{Map: splitList(text)}).Check() != nil {
		return errors.New("write each advertised address once, as in kafka:9092=localhost:29092")
	}
	return nil
}

// adaptFields lets tab skip the fields that do not apply. They stay visible, so that no row moves.
func adaptFields(f *form.Form, changed string) {
	if changed == CAField {
		f.Field(encryptionField).Set("TLS", false)
	}
	d := readDraft(f.Values())
	f.Field(encryptionField).Aside = d.File != ""
	f.Field(loginField).Aside = d.File != ""
	f.Field(CAField).Aside = !d.TLS
	f.Field(userField).Aside = d.Mechanism == ""
	f.Field(passwordField).Aside = d.Mechanism == ""
	f.Field(mapField).Aside = len(d.Map) == 0
	f.Field(savePasswordField).Aside = d.Name == "" || d.Mechanism == ""
}

// readDraft returns the values that apply.
func readDraft(v form.Values) contexts.Draft {
	d := contexts.Draft{
		Name: v.Get(NameField), Bootstrap: splitAddresses(v.Get(AddressField)), Map: splitList(v.Get(mapField)),
		Registry: v.Get(RegistryField), File: v.Get(FileField), SavesPassword: v.Get(savePasswordField) == "yes",
	}
	if d.File != "" {
		return d
	}
	if v.Get(encryptionField) != none {
		d.TLS = true
		d.CA = v.Get(CAField)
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
		return nil, FieldError{AddressField, checkAddress("")}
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
