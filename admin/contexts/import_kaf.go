package contexts

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/internal/route"
)

// kafCluster is a cluster in kaf's configuration, as in its crates/kaf-core/src/config.rs.
type kafCluster struct {
	Name    string   `yaml:"name"`
	Brokers []string `yaml:"brokers"`
	SASL    *struct {
		Mechanism    string            `yaml:"mechanism"`
		User         string            `yaml:"username"`
		Password     string            `yaml:"password"`
		ClientID     string            `yaml:"clientID"`
		ClientSecret string            `yaml:"clientSecret"`
		TokenURL     string            `yaml:"tokenURL"`
		Scopes       []string          `yaml:"scopes"`
		Token        string            `yaml:"token"`
		Audience     string            `yaml:"audience"`
		Extensions   map[string]string `yaml:"extensions"`
	} `yaml:"SASL"`
	TLS *struct {
		CA          string `yaml:"cafile"`
		Certificate string `yaml:"clientfile"`
		Key         string `yaml:"clientkeyfile"`
		Insecure    bool   `yaml:"insecure"`
	} `yaml:"TLS"`
	Protocol    string `yaml:"security-protocol"`
	Registry    string `yaml:"schema-registry-url"`
	Credentials struct {
		User     string `yaml:"username"`
		Password string `yaml:"password"`
	} `yaml:"schema-registry-credentials"`

	// Since kaf 1.0:
	Via string `yaml:"via"`
	AWS struct {
		Profile string `yaml:"profile"`
	} `yaml:"aws"`
	RegistryOptions map[string]any `yaml:"schema-registry"`
}

func (c kafCluster) found() Found {
	var secrets kafSecrets
	l := login{tls: c.TLS != nil || strings.HasSuffix(strings.ToUpper(c.Protocol), "SSL"), awsProfile: c.AWS.Profile}
	if t := c.TLS; t != nil {
		l.ca, l.certificate, l.key, l.insecure = t.CA, t.Certificate, t.Key, t.Insecure
		secrets.refuseReferences("TLS", t.CA, t.Certificate, t.Key)
	}
	var extensions []string
	if s := c.SASL; s != nil {
		l.mechanism, l.user = cmp.Or(s.Mechanism, "PLAIN"), cmp.Or(s.User, s.ClientID)
		l.password = secrets.translate("password", cmp.Or(s.Password, s.ClientSecret))
		l.hasVariable = secrets.hasVariable
		l.tokenURL, l.scope, l.token, l.audience = s.TokenURL, strings.Join(s.Scopes, " "), s.Token, s.Audience
		secrets.refuseReferences("token", s.Token)
		for _, name := range slices.Sorted(maps.Keys(s.Extensions)) {
			extensions = append(extensions, name+"="+s.Extensions[name])
		}
	}

	f := Found{Title: c.Name, Context: Context{Bootstrap: c.Brokers}, Token: l.token}
	f.Settings, f.Lost = l.settings()
	if len(extensions) > 0 {
		f.Settings = append(f.Settings, Setting{"sasl.oauthbearer.extensions", strings.Join(extensions, ",")})
	}
	c.addRegistry(&f, &secrets)
	if secrets.hasVariable {
		const class = "org.apache.kafka.common.config.provider.EnvVarConfigProvider"
		f.Settings = append(f.Settings, Setting{"config.providers", "env"}, Setting{"config.providers.env.class", class})
	}

	f.Route, f.Refusal = kafRoute(c.Via)
	f.Refusal = cmp.Or(f.Refusal, secrets.err)
	return f
}

// addRegistry leaves out a registry whose options would be lost. In another context of a registry, an id means another schema.
func (c kafCluster) addRegistry(f *Found, secrets *kafSecrets) {
	for _, name := range slices.Sorted(maps.Keys(c.RegistryOptions)) {
		isHarmless := name == "subject-strategy" || name == "auth" && c.RegistryOptions[name] == "basic"
		if !isHarmless {
			const text = "its schema registry was left out, because kdrill cannot import schema-registry.%s: add it with kdrill context add"
			f.Lost = append(f.Lost, fmt.Sprintf(text, name))
			return
		}
	}

	f.Settings = append(f.Settings, f.SetRegistry(c.Registry)...)
	if u := c.Credentials; u.User != "" {
		info := u.User + ":" + secrets.translate("registry's password", u.Password)
		f.Settings = append(f.Settings, Setting{"basic.auth.credentials.source", "USER_INFO"}, Setting{userInfo, info})
	}
}

// kafReferences are the prefixes with which a value of kaf 1.0 names the place of a secret.
var kafReferences = []string{"env:", "cmd:", "keyring:", "k8s-secret:", "provider:"}

// kafSecrets translates the secrets of one cluster.
type kafSecrets struct {
	hasVariable bool
	err         error // for the first reference that kdrill cannot follow
}

// translate returns a password for client properties. The value of a variable is read at each use, and is never stored.
func (s *kafSecrets) translate(what, value string) string {
	if name, isVariable := strings.CutPrefix(value, "env:"); isVariable {
		s.hasVariable = true
		return "${env:" + name + "}"
	}
	s.refuseReferences(what, value)
	return value
}

func (s *kafSecrets) refuseReferences(what string, values ...string) {
	for _, prefix := range kafReferences {
		if slices.ContainsFunc(values, func(value string) bool { return strings.HasPrefix(value, prefix) }) {
			const text = "kdrill cannot read its %s from %q: " +
				"add the cluster with kdrill context add and --command-config or --token-command"
			s.err = cmp.Or(s.err, fmt.Errorf(text, what, prefix))
		}
	}
}

// kafRoute translates the setting via. Without its tunnel, the addresses of a cluster may lead to another one.
func kafRoute(via string) (spec route.Spec, err error) {
	scheme, rest, _ := strings.Cut(strings.TrimSpace(via), "://")
	rest = strings.TrimSuffix(rest, "/")
	switch strings.ToLower(scheme) {
	case "", "direct", "none":
		return spec, nil
	case "ssh":
		spec.SSH = "ssh://" + rest
	case "socks5", "socks5h":
		spec.SOCKS = rest
	}

	user, _, hasUser := strings.Cut(rest, "@")
	hasPassword := hasUser && strings.Contains(user, ":")
	if !spec.Tunnels() || hasPassword || spec.Check() != nil {
		return route.Spec{}, errors.New("kdrill cannot import its tunnel (via): " +
			"add the cluster with kdrill context add and --ssh, --socks or --port-forward")
	}
	return spec, nil
}
