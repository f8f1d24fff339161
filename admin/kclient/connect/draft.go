package connect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Draft is a configuration that a worker has checked. Its exported fields contain no secrets.
type Draft struct {
	Exists      bool // the connector
	Differences []Difference

	name    string
	config  map[string]string
	before  map[string]string
	secrets *secrets
	// keepsValues reports that config has values that were read from the worker, and that the user has not written.
	keepsValues bool
}

// Difference is a setting that changes. Before and After are equal if only a secret changes.
type Difference struct {
	Name, Before, After string
	Removed             bool
}

// Prepare compares a configuration with the stored one, and lets the worker check it. A value that is exactly what
// [Client.Connector] shows keeps its stored secrets. Any other value with [Hidden], or a secret that looks masked, is an error.
func (c *Client) Prepare(ctx context.Context, name string, config map[string]string) (Draft, error) {
	var stored expanded
	err := c.do(ctx, http.MethodGet, at(name), nil, &stored.Info)
	if err != nil && !IsMissing(err) {
		return Draft{}, err
	}
	return c.prepare(ctx, Draft{Exists: err == nil, name: name, config: maps.Clone(config), before: stored.Info.Config})
}

// PrepareChange is [Client.Prepare] for some settings of an existing connector. The others keep their stored values.
func (c *Client) PrepareChange(ctx context.Context, name string, set map[string]string, unset []string) (Draft, error) {
	var stored expanded
	if err := c.do(ctx, http.MethodGet, at(name), nil, &stored.Info); err != nil {
		return Draft{}, missing(name, err)
	}

	config := map[string]string{}
	maps.Copy(config, stored.Info.Config)
	for _, key := range unset {
		delete(config, key)
	}
	maps.Copy(config, set)
	switch {
	case config["name"] != stored.Info.Config["name"]:
		return Draft{}, fmt.Errorf("connector %s cannot be renamed: keep its setting name", name)
	case config[classSetting] == "":
		return Draft{}, fmt.Errorf("connector %s needs the setting %s", name, classSetting)
	}
	return c.prepare(ctx, Draft{Exists: true, name: name, config: config, before: stored.Info.Config, keepsValues: true})
}

func (c *Client) prepare(ctx context.Context, d Draft) (_ Draft, err error) {
	name, config, before := d.name, d.config, d.before
	if d.secrets, err = c.secrets(ctx, before); err != nil {
		return Draft{}, err
	}
	shown := d.secrets.hideAll(before)
	for _, key := range slices.Sorted(maps.Keys(config)) {
		switch value := config[key]; {
		case !strings.Contains(value, Hidden):
		case value == shown[key]:
			d.config[key] = before[key]
			d.keepsValues = true
		default:
			const text = "%s contains %s, but connector %s has no such value: write the secret itself there"
			return Draft{}, fmt.Errorf(text, key, Hidden, name)
		}
	}
	if d.secrets, err = c.secrets(ctx, append(replaced.of(name), before, config)...); err != nil {
		return Draft{}, err
	}
	d.Differences = d.differences(before)

	if key := d.newMask(); key != "" {
		return Draft{}, fmt.Errorf("the new value of %s looks masked: write the secret itself there", key)
	}
	if d.keptMask() != "" { // a validation may log in with the mask. The worker validates a patch, too, with the real value.
		d.keepsValues = true
		return d, nil
	}
	return d, d.secrets.hideIn(c.validate(ctx, d.config))
}

func (d Draft) differences(before map[string]string) (all []Difference) {
	was, now := d.secrets.hideAll(before), d.secrets.hideAll(d.config)
	both := maps.Clone(was)
	maps.Copy(both, now)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		old, had := before[key]
		if value, has := d.config[key]; has != had || value != old {
			all = append(all, Difference{Name: key, Before: was[key], After: now[key], Removed: !has})
		}
	}
	return all
}

const validatePath = "/config/validate"

// validate returns an error if the worker rejects a configuration.
func (c *Client) validate(ctx context.Context, config map[string]string) error {
	var answer struct {
		Configs []struct {
			Value struct {
				Name   string   `json:"name"`
				Errors []string `json:"errors"`
			} `json:"value"`
		} `json:"configs"`
	}
	class := config[classSetting]
	plugin := url.PathEscape(class[strings.LastIndexByte(class, '.')+1:])
	err := c.do(ctx, http.MethodPut, "/connector-plugins/"+plugin+validatePath, config, &answer)
	var problems []string
	for _, found := range answer.Configs {
		for _, problem := range found.Value.Errors {
			problems = append(problems, found.Value.Name+": "+problem)
		}
	}
	if len(problems) > 0 {
		return errors.New("the worker rejects the configuration: " + strings.Join(slices.Compact(problems), "; "))
	}
	return err
}

// Configure creates a connector or changes its configuration. A new connector begins in state, unless that is empty.
func (c *Client) Configure(ctx context.Context, d Draft, state string) error {
	replaced.add(d.name, d.before)
	switch {
	case d.keepsValues:
		return d.secrets.hideIn(c.patch(ctx, d))
	case d.Exists:
		return d.secrets.hideIn(c.do(ctx, http.MethodPut, at(d.name)+"/config", d.config, nil))
	case state == "" || state == Running:
		return d.secrets.hideIn(c.putIfUnchanged(ctx, d))
	}

	err := c.do(ctx, http.MethodPost, "/connectors", map[string]any{"name": d.name, "config": d.config, "initial_state": state}, nil)
	if err != nil && strings.Contains(err.Error(), `Unrecognized field "initial_state"`) {
		return errors.New("the worker does not know initial_state: this needs Kafka 3.7 or later")
	}
	return d.secrets.hideIn(err)
}

// patch sends only the settings that change (KIP-477). The others may be masked, or another client may have changed them by now.
// Workers before Kafka 3.8 can only replace the whole configuration.
func (c *Client) patch(ctx context.Context, d Draft) error {
	if len(d.Differences) == 0 {
		return nil
	}
	changes := map[string]*string{} // nil removes a setting
	for _, difference := range d.Differences {
		changes[difference.Name] = nil
		if !difference.Removed {
			changes[difference.Name] = new(d.config[difference.Name])
		}
	}
	err := c.do(ctx, http.MethodPatch, at(d.name)+"/config", changes, nil)
	if !isUnknownPath(err) {
		return missing(d.name, err)
	}

	if key := d.keptMask(); key != "" {
		const text = "the value of %s looks masked, and would replace the secret: set %s too, or use a worker of Kafka 3.8 or later, " +
			"which can change single settings"
		return fmt.Errorf(text, key, key)
	}
	return c.putIfUnchanged(ctx, d)
}

// putIfUnchanged stores the whole configuration, unless the connector has changed since the draft. A validation can take a minute.
func (c *Client) putIfUnchanged(ctx context.Context, d Draft) error {
	var stored expanded
	err := c.do(ctx, http.MethodGet, at(d.name), nil, &stored.Info)
	if err != nil && !IsMissing(err) {
		return err
	}
	if !maps.Equal(stored.Info.Config, d.before) {
		return errors.New("another client has just changed it, so nothing was written: try again")
	}
	return c.do(ctx, http.MethodPut, at(d.name)+"/config", d.config, nil)
}
