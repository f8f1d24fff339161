package connect

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"kdrill/internal/lazy"
	"kdrill/internal/secret"
)

// Hidden replaces the values of secrets.
const Hidden = secret.Hidden

// classSetting names the plugin of a connector.
const classSetting = "connector.class"

// pluginSetting matches settings that name a plugin. Its group is the prefix of the plugin's own settings.
var pluginSetting = lazy.Regexp(`^(?:connector\.class|((?:key|value|header)\.converter)|((?:transforms|predicates)\..+)\.type)$`)

// secrets knows the secrets of one connector.
type secrets struct {
	names  map[string]bool // of settings whose whole value is secret
	values secret.Set
}

// replaced has the configurations that this process has replaced. A stack trace quotes their secrets until its task has restarted, and
// a console reads it with other clients in that time.
var replaced formerConfigs

type formerConfigs struct {
	mu     sync.Mutex
	byName map[string][]map[string]string
}

func (f *formerConfigs) add(name string, config map[string]string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byName == nil {
		f.byName = map[string][]map[string]string{}
	}
	f.byName[name] = append(f.byName[name], config)
}

func (f *formerConfigs) of(name string) []map[string]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.byName[name])
}

// HideSettings returns new settings for the connector without their secrets. A zero Connector knows secrets only by names and forms.
func (c Connector) HideSettings(settings map[string]string) map[string]string {
	declared := map[string]bool{}
	if c.secrets != nil {
		maps.Copy(declared, c.secrets.names)
	}
	for key := range settings {
		m := pluginSetting().FindStringSubmatch(key)
		if m == nil {
			continue
		}
		// Only a worker knows which settings of a new plugin are passwords.
		for name := range settings {
			if name != key && strings.HasPrefix(name, m[1]+m[2]) {
				declared[name] = true
			}
		}
	}

	shown := findSecrets(declared, settings).hideAll(settings)
	if c.secrets != nil {
		return c.secrets.hideAll(shown)
	}
	return shown
}

// secrets finds the secrets in configurations: by the definitions of their plugins, by their names and by their forms.
func (c *Client) secrets(ctx context.Context, configs ...map[string]string) (*secrets, error) {
	declared := map[string]bool{}
	for _, config := range configs {
		for key, class := range config {
			m := pluginSetting().FindStringSubmatch(key)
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
	c.mu.Lock()
	known, ok := c.passwords[class]
	c.mu.Unlock()
	if ok {
		return known, nil
	}
	var definitions []struct{ Name, Type string }
	err = c.do(ctx, http.MethodGet, "/connector-plugins/"+url.PathEscape(class)+"/config", nil, &definitions)
	lacksPlugin := isRefusal(err) && !isGatewayError(err)
	if err != nil && !lacksPlugin { // without the definitions, passwords would be shown
		return nil, err
	}
	for _, d := range definitions {
		if d.Type == "PASSWORD" {
			names = append(names, d.Name)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.passwords == nil {
		c.passwords = map[string][]string{}
	}
	c.passwords[class] = names
	return names, nil
}

func findSecrets(declared map[string]bool, configs ...map[string]string) *secrets {
	s := &secrets{names: maps.Clone(declared)}
	for _, config := range configs {
		for name, value := range config {
			if declared[name] {
				s.values.Add("", value)
			} else if secret.IsName(name) {
				s.names[name] = true
			}
			s.values.AddSetting(name, value)
		}
	}
	return s
}

// hide returns a text without secrets.
func (s *secrets) hide(text string) string { return s.values.Hide(text) }

// hideAll returns a configuration without secrets.
func (s *secrets) hideAll(config map[string]string) map[string]string {
	shown := make(map[string]string, len(config))
	for name, value := range config {
		switch {
		case name == "name", name == classSetting, secret.IsReference(value): // a copy must still name its connector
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
