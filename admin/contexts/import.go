package contexts

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/admin/security"
	"kdrill/internal/bootstrap"
	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
	"kdrill/internal/shell"
	"kdrill/internal/stored"
	"kdrill/internal/userfile"
	"kdrill/internal/yamltext"
)

// Found is a cluster found in a file of another tool.
type Found struct {
	Title string // the other tool's name for it; [Name] converts it
	Context
	Settings []Setting // client properties to store beside the contexts; none if the file itself is a client.properties
	Token    string    // for OAUTHBEARER, also stored there
	Lost     []string  // settings that do not work here, each as a sentence
	Refusal  error     // why the cluster cannot be imported; nil if it can
}

// Setting is a client property with Apache's name.
type Setting struct{ Key, Value string }

// Import reads the clusters in a file. It supports kaf (~/.kaf/config), rpk (rpk.yaml or one of its profiles), and
// client settings of Apache's clients and librdkafka. It detects the format from the content, whatever the file's name.
func Import(path string) ([]Found, error) {
	path, err := filepath.Abs(userfile.Expand(path))
	if err != nil {
		return nil, err
	}
	data, err := userfile.Read(path)
	if err == nil {
		err = userfile.CheckYAMLSize(path, data)
	}
	if err != nil {
		return nil, err
	}
	if mistake := yamltext.Check(data); mistake != nil && sections().Match(data) {
		return nil, fmt.Errorf("%s: %w", path, mistake)
	}
	var known struct {
		Clusters   []kafCluster `yaml:"clusters"`
		Profiles   []rpkProfile `yaml:"profiles"`
		Auths      []rpkAuth    `yaml:"cloud_auth"`
		Older      *rpkProfile  `yaml:"rpk"` // a section of redpanda.yaml
		rpkProfile `yaml:",inline"`
	}
	wrongYAML := yaml.Unmarshal(data, &known)
	var found []Found
	for _, c := range known.Clusters {
		found = append(found, c.found())
	}
	for _, p := range append(known.Profiles, known.rpkProfile) {
		if len(p.Kafka.Brokers) > 0 {
			found = append(found, p.found(known.Auths))
		}
	}
	if known.Older != nil {
		found = append(found, known.Older.found(nil))
	}
	if len(found) > 0 && wrongYAML == nil {
		for i := range found {
			found[i].Title = cmp.Or(found[i].Title, stem(path))
			found[i].locate(filepath.Dir(path))
		}
		return found, nil
	}
	if sections().Match(data) {
		if wrongYAML != nil {
			return nil, fmt.Errorf("%s: %w", path, stored.WithoutValues(wrongYAML))
		}
		return nil, fmt.Errorf("%s has no clusters: import a client.properties file, the config of kaf or rpk.yaml", path)
	}
	return importProperties(path, data)
}

// locate makes the paths of files absolute. They are relative to the folder in which the other tool is started, which
// is often the folder of its own file.
func (f *Found) locate(dir string) {
	for i, s := range f.Settings {
		if !strings.HasSuffix(s.Key, ".location") || filepath.IsAbs(userfile.Expand(s.Value)) {
			continue
		}
		whole := filepath.Join(dir, s.Value)
		if _, err := os.Stat(whole); err != nil {
			f.Lost = append(f.Lost, fmt.Sprintf("%s is not in %s: set the complete path with %s", s.Value, dir, s.Key))
		}
		f.Settings[i].Value = whole
	}
}

// sections matches keys that only occur in the files of kaf and rpk.
var sections = lazy.Regexp(`(?m)^(clusters|profiles|kafka_api|rpk)\s*:`)

func stem(path string) string {
	name := filepath.Base(path)
	return strings.TrimSuffix(name, filepath.Ext(name))
}

// importProperties imports a client.properties. The context refers to the original file.
func importProperties(path string, data []byte) ([]Found, error) {
	if err := CheckLasting(path); err != nil {
		return nil, err
	}
	entries, err := properties.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f := Found{Title: stem(path), Context: Context{Properties: path}}
	for _, e := range entries {
		switch e.Key {
		case "bootstrap.servers", "metadata.broker.list":
			f.Bootstrap = bootstrap.Split(e.Value)
			f.Refusal = security.CheckTLS(bootstrap.TLSPrefix(e.Value), path)
		case "schema.registry.url": // the login stays in the file
			f.Registry = plain.URLs(e.Value)
		}
	}
	if err := bootstrap.Check(f.Bootstrap); err != nil { // a provider may have the addresses
		if f.Bootstrap, err = security.Brokers(path); err != nil {
			return nil, err
		}
	}
	if len(f.Bootstrap) == 0 {
		return nil, fmt.Errorf("%s has no bootstrap.servers: use %s", path, shell.Command("kdrill context add NAME").With("--command-config", path).Add("--bootstrap-server host:port"))
	}
	if err := f.CheckProperties(); err != nil {
		f.Lost = append(f.Lost, err.Error())
	}
	return []Found{f}, nil
}

// Take adds a found cluster under a name, within [File.Update]. Client properties and a token are written to files
// beside the contexts.
func (f *File) Take(name string, found Found) error {
	if err := cmp.Or(found.Refusal, found.checkTLS()); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	c := found.Context
	c.Bootstrap = bootstrap.Split(c.Bootstrap...)
	if err := c.Check(); err != nil {
		return fmt.Errorf("%s: %w", name, errors.New("it has no brokers"))
	}
	settings := found.Settings
	if found.Token != "" {
		if err := f.write(name+tokenSuffix, []byte(found.Token+"\n")); err != nil {
			return err
		}
		at := url.URL{Scheme: "file", Path: filepath.Join(f.dir, name+tokenSuffix)}
		settings = append(settings, Setting{"sasl.oauthbearer.token.endpoint.url", at.String()})
	}
	if len(settings) > 0 {
		if err := f.Keep(name, &c, settings); err != nil {
			return err
		}
	}
	f.Contexts[name] = &c
	return nil
}

// checkTLS returns an error if an address promises TLS, and the settings have none. A context does not keep that part of an address.
func (f *Found) checkTLS() error {
	prefix := bootstrap.TLSPrefix(f.Bootstrap...)
	if f.Properties != "" {
		return security.CheckTLS(prefix, f.PropertiesPath())
	}
	if prefix != "" && !strings.HasSuffix(Properties(f.Settings).Get("security.protocol"), "SSL") {
		return fmt.Errorf("an address begins with %s, but TLS is off", prefix)
	}
	return nil
}

const tokenSuffix = ".token"

// Keep writes a context's client properties to a file that only the user can read, and makes the context refer to it.
func (f *File) Keep(name string, c *Context, settings []Setting) error {
	var entries []properties.Entry
	if c.Properties != "" {
		if c.PropertiesPath() != f.properties(name) {
			return fmt.Errorf("write %s=NAME:PASSWORD into %s, and remove the login from the URL", settings[0].Key, c.Properties)
		}
		data, err := userfile.Read(c.PropertiesPath())
		if err != nil {
			return err
		}
		if entries, err = properties.Parse(data); err != nil {
			return fmt.Errorf("%s: %w", c.Properties, err)
		}
	}
	for _, s := range settings {
		entries = slices.DeleteFunc(entries, func(e properties.Entry) bool { return e.Key == s.Key })
		entries = append(entries, properties.Entry{Key: s.Key, Value: s.Value})
	}
	c.Properties = f.properties(name)
	return f.write(filepath.Base(c.Properties), properties.Format(entries))
}

// login holds the login and the trusted authorities of another tool's client.
type login struct {
	tls                       bool
	ca, certificate, key      string
	insecure                  bool
	mechanism, user, password string
	tokenURL, scope           string // for OAUTHBEARER, with the client's id and secret as user and password
	token                     string // for OAUTHBEARER, as an alternative
	audience                  string // for OAUTHBEARER
	awsProfile                string // for AWS_MSK_IAM
	hasVariable               bool   // the password is a variable of a provider, whose value may have quotes
}

// settings converts the login to Apache's properties.
func (l login) settings() (all []Setting, lost []string) {
	sasl := l.user != "" || l.mechanism != ""
	protocol := map[[2]bool]string{{true, true}: "SASL_SSL", {true, false}: "SASL_PLAINTEXT", {false, true}: "SSL"}[[2]bool{sasl, l.tls}]
	set := func(key, value string) {
		if value != "" {
			all = append(all, Setting{key, value})
		}
	}
	set("security.protocol", protocol)
	if sasl {
		mechanism := cmp.Or(strings.ToUpper(l.mechanism), "PLAIN")
		set("sasl.mechanism", mechanism)
		quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
		switch {
		case mechanism == "AWS_MSK_IAM" && l.awsProfile != "":
			set("sasl.jaas.config", `software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName="`+quote(l.awsProfile)+`";`)
		case mechanism == "AWS_MSK_IAM":
			lost = append(lost, "it uses your default AWS credentials: for another profile, set AWS_PROFILE")
		case mechanism == "OAUTHBEARER" && l.token != "":
			lost = append(lost, "its token was copied: import the cluster again when the token has expired")
		case mechanism == "OAUTHBEARER" && l.tokenURL == "":
			lost = append(lost, "it has neither a token nor a token endpoint: set sasl.oauthbearer.token.endpoint.url")
		case mechanism == "OAUTHBEARER":
			set("sasl.oauthbearer.token.endpoint.url", l.tokenURL)
			line := fmt.Sprintf(`org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="%s" clientSecret="%s"`, quote(l.user), quote(l.password))
			if l.scope != "" {
				line += fmt.Sprintf(` scope="%s"`, quote(l.scope))
			}
			if l.audience != "" {
				line += fmt.Sprintf(` oauth.audience="%s"`, quote(l.audience))
			}
			set("sasl.jaas.config", line+";")
		case l.hasVariable:
			set("sasl.username", l.user)
			set("sasl.password", l.password)
		default:
			set("sasl.jaas.config", security.JAASLine(mechanism, l.user, l.password))
		}
	}
	set("ssl.ca.location", l.ca)
	set("ssl.certificate.location", l.certificate)
	set("ssl.key.location", l.key)
	if l.insecure {
		set("enable.ssl.certificate.verification", "false")
		lost = append(lost, "it accepts every certificate, as before: for a check, set ssl.ca.location to the certificate of your authority")
	}
	return all, lost
}
