package security

import (
	"net/url"
	"strings"

	"kdrill/internal/properties"
)

// registryPrefix is an optional prefix of the settings for the registry's login.
const registryPrefix = "schema.registry."

// registry returns the address and login of the schema registry, from the settings of Confluent's clients:
// schema.registry.url, basic.auth.* or bearer.auth.*, and schema.registry.ssl.*.
func (f *file) registry() (r Server, err error) {
	const at = registryPrefix + "url"
	var servers []string
	for _, text := range properties.List(f.get(at)) {
		u, err := url.Parse(text)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return Server{}, f.errorf(at, "is not a URL: write http://host:8081")
		}
		if u.User != nil { // the default of Confluent's clients
			password, _ := u.User.Password()
			r.User, u.User = u.User.Username()+":"+password, nil
		}
		servers = append(servers, u.String())
	}
	r.URL = strings.Join(servers, ",")
	setting := func(name string) (key, value string) { return f.first(registryPrefix+name, name) }
	if _, user := setting("basic.auth.user.info"); user != "" {
		r.User = user
	} else if key, source := setting("basic.auth.credentials.source"); source == "SASL_INHERIT" {
		name, password, err := f.user()
		if err != nil || name == "" {
			return Server{}, f.errorf(key, "SASL_INHERIT needs a login with username and password")
		}
		r.User = name + ":" + password
	}
	_, r.Token = setting("bearer.auth.token")
	if r.TLS, err = f.tls(registryPrefix + "ssl."); err != nil {
		return Server{}, err
	}
	return r, nil
}
