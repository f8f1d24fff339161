package security

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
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
		return withoutTLS(err), err
	}
	if err := f.checkProvided(registryPrefix, "basic.auth.", "bearer.auth."); err != nil {
		return Server{TLS: r.TLS}, err
	}
	r.Headers = f.registryHeaders()
	tokens, err := f.registryTokens(r)
	if tokens != nil {
		r.NewToken = tokens.get
	}
	return r, err
}

// The settings of Confluent's clients for a registry with OAuth.
const (
	bearerURL     = "bearer.auth.issuer.endpoint.url"
	bearerID      = "bearer.auth.client.id"
	bearerSecret  = "bearer.auth.client.secret"
	bearerScope   = "bearer.auth.scope"
	bearerCluster = "bearer.auth.logical.cluster"
	bearerPool    = "bearer.auth.identity.pool.id"
)

// registrySetting returns a setting of the registry, which may have the prefix.
func (f *file) registrySetting(name string) string {
	_, value := f.first(registryPrefix+name, name)
	return value
}

// registryHeaders returns the headers with which Confluent Cloud selects the registry and the identity pool.
func (f *file) registryHeaders() map[string]string {
	pool := f.registrySetting(bearerPool)
	if f.registrySetting("bearer.auth.credentials.source") == inheritTokens {
		options, _ := f.jaas()
		pool = cmp.Or(pool, options["extension_identityPoolId"], pairs(strings.Split(f.get(extensions), ","), "")["identityPoolId"])
	}
	cluster := f.registrySetting(bearerCluster)
	if cluster == "" && pool == "" {
		return nil
	}
	headers := map[string]string{"target-sr-cluster": cluster, "Confluent-Identity-Pool-Id": pool}
	maps.DeleteFunc(headers, func(_, value string) bool { return value == "" })
	return headers
}

// inheritTokens is the source of credentials with which the registry gets the tokens of the brokers.
const inheritTokens = "SASL_OAUTHBEARER_INHERIT"

// registryTokens returns the source of the registry's tokens, or nil if it has none.
func (f *file) registryTokens(r Server) (tokenSource, error) {
	key, kind := f.first(registryPrefix+"bearer.auth.credentials.source", "bearer.auth.credentials.source")
	switch kind {
	case "":
		if f.registrySetting(bearerURL) == "" {
			return nil, nil
		}
	case "STATIC_TOKEN":
		return nil, nil
	case inheritTokens:
		options, err := f.jaas()
		if err != nil {
			return nil, err
		}
		return f.tokens(options)
	case "OAUTHBEARER":
	default:
		return nil, f.errorf(key, "must be OAUTHBEARER, %s or STATIC_TOKEN; for other tokens, use --registry-token-command", inheritTokens)
	}
	at, err := url.Parse(f.registrySetting(bearerURL))
	if err != nil || at.Host == "" {
		return nil, f.errorf(bearerURL, "must be https://… of a token endpoint")
	}
	endpoint := tokenEndpoint{
		url:     at.String(),
		id:      f.registrySetting(bearerID),
		secret:  f.registrySetting(bearerSecret),
		scope:   f.registrySetting(bearerScope),
		timeout: f.endpointTimeout(),
		advice:  fmt.Sprintf("check %s, %s and %s in %s", bearerURL, bearerID, bearerSecret, f.path),
	}
	if endpoint.id == "" || endpoint.secret == "" {
		return nil, f.errorf(bearerURL, "needs %s and %s", bearerID, bearerSecret)
	}
	return endpoint.tokens(at.Host, &http.Client{Transport: Server{TLS: r.TLS}.transport(nil)}), nil
}
