package connect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"kdrill/internal/lazy"
)

// Hidden replaces the values of secrets.
const Hidden = "(hidden)"

// classSetting names the plugin of a connector.
const classSetting = "connector.class"

// secretWords matches a part of a name whose value must not be shown.
const secretWords = `(?:passw|passphrase|pwd|\bpass\b|secret|credential|token|jaas|user\.info|private|authorization|webhook|signature|\bsig\b|` +
	`(?:api|access|account|shared|sas|encryption|master|ssl|license|subscription|functions?)[._-]?key\b|keystore\.key)`

var (
	secretName = lazy.Regexp(`(?i)` + secretWords)
	// describing matches names that are about a secret, such as token.enabled. Their values are ordinary words elsewhere.
	describing = lazy.Regexp(`(?i)[._-](class|provider|type|source|endpoint|ms|seconds|enabled?|location|path|file|name|mode)$`)
	// reference matches the place of a real value, such as ${file:/etc/secrets:password}.
	reference = regexp.MustCompile(`\$\{[^}]*\}`)
	// pluginSetting matches settings that name a plugin. Its group is the prefix of the plugin's own settings.
	pluginSetting = regexp.MustCompile(`^(?:connector\.class|((?:key|value|header)\.converter)|((?:transforms|predicates)\..+)\.type)$`)
)

// embedded has the patterns of secrets within a text. The last group that matches is the secret. If a pattern has
// several groups, the first is the secret's name.
var embedded = []func() *regexp.Regexp{
	lazy.Regexp(`-----BEGIN [A-Z ]*PRIVATE KEY-----((?s:.*?))(?:-----END|$)`),
	lazy.Regexp(`(?i)(` + secretWords + `[\w.-]*)(?:\\?["']\s*:|\s*=)\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|\\"(.*?)\\")`), // JSON, JAAS
	lazy.Regexp(`(?i)(` + secretWords + `[\w.-]*)=(?:\{((?:[^}]|\}\})*)\}|([^&;\s"'][^&;\s]*))`),                        // URLs, connection strings
	lazy.Regexp(`(?i)(?:authorization|api-?key|-key|-token|-secret|cookie)[ \t]*:[ \t]*(?:(?:bearer|basic|token|splunk|apikey) +)?([^\s,|;"']+)`),
	lazy.Regexp(`\bBearer +([\w.~+/=-]{8,})`),
	lazy.Regexp(`(?i)jdbc:oracle:\w+:[^\s/@]+/("[^"]*"|[^\s]+)@`),
}

var (
	afterScheme = regexp.MustCompile(`://`)
	// loginEnd matches what cannot be a part of a URL's login, although passwords often lack their escapes.
	loginEnd = regexp.MustCompile(`\s|://|[?;&][\w.-]+=`)
)

// replaceEmbedded replaces each secret that has a known form. name is empty if the form has none.
func replaceEmbedded(text string, replace func(name, secret string) string) string {
	change := func(name string, from, to int) {
		if secret := text[from:to]; secret != Hidden && strings.Trim(reference.ReplaceAllString(secret, ""), ":") != "" {
			text = text[:from] + replace(name, secret) + text[to:]
		}
	}
	for _, scheme := range slices.Backward(afterScheme.FindAllStringIndex(text, -1)) {
		rest := text[scheme[1]:]
		if end := loginEnd.FindStringIndex(rest); end != nil {
			rest = rest[:end[0]]
		}
		if at := strings.LastIndexByte(rest, '@'); at > 0 {
			change(loginName, scheme[1], scheme[1]+at)
		}
	}
	for _, compiled := range embedded {
		pattern := compiled()
		for _, at := range slices.Backward(pattern.FindAllStringSubmatchIndex(text, -1)) {
			name := ""
			if len(at) > 4 {
				name = text[at[2]:at[3]]
			}
			for at[len(at)-1] < 0 {
				at = at[:len(at)-2]
			}
			change(name, at[len(at)-2], at[len(at)-1])
		}
	}
	return text
}

// loginName is the name of the secret user:password in a URL.
const loginName = "://"

// secrets knows the secrets of one connector.
type secrets struct {
	names  map[string]bool // of settings whose whole value is secret
	values []string        // to replace in any text, the longest first
}

// secrets finds the secrets in configurations: by the definitions of their plugins, by their names and by their forms.
func (c *Client) secrets(ctx context.Context, configs ...map[string]string) (*secrets, error) {
	declared := map[string]bool{}
	for _, config := range configs {
		for key, class := range config {
			m := pluginSetting.FindStringSubmatch(key)
			if m == nil || class == "" {
				continue
			}
			names, err := c.passwordsOf(ctx, class)
			if err != nil {
				return nil, err
			}
			for _, name := range names {
				declared[strings.TrimPrefix(m[1]+m[2]+"."+name, ".")] = true
			}
		}
	}
	return findSecrets(declared, configs...), nil
}

// passwordsOf returns the settings of a plugin that have the type PASSWORD. Workers before Kafka 3.2 report none.
func (c *Client) passwordsOf(ctx context.Context, class string) (names []string, err error) {
	if known, ok := c.passwords.Load(class); ok {
		return known.([]string), nil
	}
	var definitions []struct{ Name, Type string }
	err = c.do(ctx, http.MethodGet, "/connector-plugins/"+url.PathEscape(class)+"/config", nil, &definitions)
	if _, refused := errors.AsType[*RefusedError](err); err != nil && !refused { // a worker may lack the plugin
		return nil, err
	}
	for _, d := range definitions {
		if d.Type == "PASSWORD" {
			names = append(names, d.Name)
		}
	}
	c.passwords.Store(class, names)
	return names, nil
}

func findSecrets(declared map[string]bool, configs ...map[string]string) *secrets {
	s := &secrets{names: maps.Clone(declared)}
	for _, config := range configs {
		for name, value := range config {
			if declared[name] {
				s.add("", value)
			} else if secretName().MatchString(name) {
				s.names[name] = true
				s.add(name, value)
			}
			replaceEmbedded(value, func(name, secret string) string {
				s.add(name, secret)
				return Hidden
			})
		}
	}
	slices.SortFunc(s.values, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	s.values = slices.Compact(s.values)
	return s
}

const (
	shortestSecret = 4  // shorter values occur in any text by chance
	distinctSecret = 12 // from this length, a value is also replaced within a word
)

// add records a value, with the spellings that it has in URLs.
func (s *secrets) add(name, value string) {
	if name == loginName || strings.HasSuffix(name, "user.info") {
		_, value, _ = strings.Cut(value, ":")
	}
	value = strings.Trim(strings.TrimSpace(value), `"`)
	if describing().MatchString(name) || onlyReference(value) || strings.EqualFold(value, "true") || strings.EqualFold(value, "false") {
		return
	}
	plain, _ := url.PathUnescape(value)
	for _, spelling := range []string{value, plain, url.QueryEscape(value)} {
		if len(spelling) >= shortestSecret && !strings.Contains(Hidden, spelling) {
			s.values = append(s.values, spelling)
		}
	}
}

func onlyReference(value string) bool { return reference.ReplaceAllString(value, "") == "" }

// hide returns a text without secrets.
func (s *secrets) hide(text string) string {
	for _, value := range s.values {
		text = replaceValue(text, value)
	}
	return replaceEmbedded(text, func(string, string) string { return Hidden })
}

// replaceValue hides a value in a text. A short one must be a whole word: the password postgres is no part of postgresql.
func replaceValue(text, value string) string {
	var out strings.Builder
	done := 0
	for from := 0; ; {
		i := strings.Index(text[from:], value)
		if i < 0 {
			return out.String() + text[done:]
		}
		start, end := from+i, from+i+len(value)
		if from = start + 1; len(value) >= distinctSecret || !inWord(text, start-1) && !inWord(text, end) {
			out.WriteString(text[done:start] + Hidden)
			done, from = end, end
		}
	}
}

func inWord(text string, i int) bool {
	return i >= 0 && i < len(text) && ('0' <= text[i] && text[i] <= '9' || 'a' <= text[i]|0x20 && text[i]|0x20 <= 'z')
}

// hideAll returns a configuration without secrets.
func (s *secrets) hideAll(config map[string]string) map[string]string {
	shown := make(map[string]string, len(config))
	for name, value := range config {
		switch {
		case name == "name", name == classSetting, onlyReference(value): // a copy must still name its connector
		case s.names[name]:
			value = Hidden
		default:
			value = s.hide(value)
		}
		shown[name] = value
	}
	return shown
}

// hideIn returns an error without secrets. Workers quote the values that they reject.
func (s *secrets) hideIn(err error) error {
	if err == nil {
		return nil
	}
	if text := s.hide(err.Error()); text != err.Error() {
		return errors.New(text)
	}
	return err
}
