package operate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/internal/lazy"
	"kdrill/internal/properties"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// ConfigureConnector creates a connector, or replaces its configuration.
type ConfigureConnector struct {
	onConnect
	Name         string
	File         string // where the configuration comes from, for the command line
	Config       map[string]string
	InitialState string // of a new connector; empty for the worker's default
}

// Line implements Operation.
func (o ConfigureConnector) Line() shell.Line {
	return shell.Command("kdrill connector apply", o.File).With("--name", o.Name).Add("--yes")
}

// prepare implements Operation. The worker validates the configuration.
func (o ConfigureConnector) prepare(ctx context.Context, env Env) (Plan, error) {
	workers, err := env.Client.Connect()
	if err != nil {
		return Plan{}, err
	}
	draft, err := workers.Prepare(ctx, o.Name, o.Config)
	if err != nil {
		return Plan{}, err
	}
	plan := planDraft(draft, "the value in the file")
	if draft.Exists && len(plan.Changes) > 0 {
		plan.note(strings.TrimSpace(o.stateNote(draft)))
	} else if !draft.Exists && o.InitialState != "" {
		plan.Changes = append(plan.Changes, Change{What: initialState, After: o.InitialState})
	}
	return plan, nil
}

// planDraft lists the settings that change. newSecret stands for a value that differs only in its secrets.
func planDraft(draft connect.Draft, newSecret string) (plan Plan) {
	for _, d := range draft.Differences {
		switch {
		case d.Removed:
			d.After = "removed"
		case d.After == d.Before:
			d.After = newSecret
		}
		plan.Changes = append(plan.Changes, Change{What: d.Name, Before: d.Before, After: d.After})
	}
	if draft.Exists && len(plan.Changes) > 0 {
		plan.note("The connector restarts with the new configuration.")
	}
	return plan
}

// applyDraft stores a configuration, and waits until the tasks have restarted with it.
func applyDraft(
	ctx context.Context, c *kclient.Client, workers *connect.Client, name string, draft connect.Draft, state string,
) (string, error) {
	expected := connect.Expectation{}
	if len(draft.Differences) > 0 { // otherwise no task restarts
		expected.Reconfigures = true
		expected.Restarts = func(id int, state string) bool { return id != connect.Itself || state == connect.Failed }
	}
	return changeAndAwait(ctx, c, workers, []string{name}, expected, func(string) error {
		if err := workers.Configure(ctx, draft, state); err != nil {
			return fmt.Errorf("configure connector %s: %w", name, err)
		}
		return nil
	})
}

// stateNote returns a sentence if the file's initial state does not apply.
func (o ConfigureConnector) stateNote(draft connect.Draft) string {
	if !draft.Exists || o.InitialState == "" {
		return ""
	}
	return " It exists already, so " + initialState + " has no effect."
}

// apply implements Operation.
func (o ConfigureConnector) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	draft, err := workers.Prepare(ctx, o.Name, o.Config)
	if err != nil {
		return Result{}, err
	}
	done, err := applyDraft(ctx, env.Client, workers, o.Name, draft, o.InitialState)
	return Result{Done: done + o.stateNote(draft)}, err
}

// initialState is the field of Kafka Connect's API for the state of a new connector.
const initialState = "initial_state"

// ParseConnector reads a configuration in a form that Kafka Connect accepts: JSON with the settings, JSON with a name
// and its config, or the properties of a standalone worker. name replaces the one in the file, unless it is empty.
func ParseConnector(path string, data []byte, name string) (o ConfigureConnector, err error) {
	o = ConfigureConnector{File: path}
	if data, err = userfile.Unmark(path, data); err != nil {
		return o, err
	}
	if filepath.Ext(path) == ".properties" || classProperty().Match(data) {
		o.Config, err = connectorProperties(path, data)
	} else {
		o.Config, err = connectorJSON(path, data, name)
	}
	if err != nil {
		return o, err
	}
	o.Name, o.InitialState = cmp.Or(name, o.Config["name"]), strings.ToUpper(o.Config[initialState])
	delete(o.Config, initialState)
	switch o.Config["name"] = o.Name; {
	case o.Name == "":
		return o, fmt.Errorf("%s has no name for the connector", path)
	case o.Config["connector.class"] == "":
		return o, fmt.Errorf("%s has no connector.class", path)
	case !slices.Contains([]string{"", connect.Running, connect.Paused, connect.Stopped}, o.InitialState):
		return o, fmt.Errorf("%s: %s must be RUNNING, PAUSED or STOPPED", path, initialState)
	}
	return o, nil
}

var classProperty = lazy.Regexp(`(?m)^\s*connector\.class\s*=`)

func connectorProperties(path string, data []byte) (map[string]string, error) {
	entries, err := properties.ParseAssigned(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	config := map[string]string{}
	for _, e := range entries {
		config[e.Key] = e.Value
	}
	return config, nil
}

func connectorJSON(path string, data []byte, name string) (map[string]string, error) {
	text, err := userfile.Decode(path, data)
	if err == nil {
		text, err = userfile.JSON(path, text)
	}
	if err != nil {
		return nil, err
	}
	var value any
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	if err := in.Decode(&value); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if list, ok := value.([]any); ok && len(list) == 1 { // as connector describe prints it
		value = list[0]
	}
	settings, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("%s: write a JSON object with the settings of one connector", path)
	}
	if inner, ok := settings["config"].(map[string]any); ok {
		if err := inherit(inner, settings, name); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		settings = inner
	}
	config := map[string]string{}
	for key, value := range settings {
		switch value.(type) {
		case string, json.Number, bool:
			config[key] = fmt.Sprint(value)
		case nil:
		default:
			return nil, fmt.Errorf("%s: the value of %s must be a text, a number or a boolean", path, key)
		}
	}
	return config, nil
}

// startField matches fields that decide when or where a connector starts. The others only describe it.
var startField = lazy.Regexp(`(?i)initial|offset`)

// inherit copies the fields beside "config" into it.
func inherit(config, outer map[string]any, name string) error {
	for _, key := range slices.Sorted(maps.Keys(outer)) {
		switch value := outer[key]; {
		case value == nil:
		case key == "name" && config[key] == nil, key == initialState:
			config[key] = value
		case key == "name" && name == "" && fmt.Sprint(value) != fmt.Sprint(config[key]):
			return errors.New(`the name beside "config" differs from the name in it: change one of them`)
		case startField().MatchString(key):
			return fmt.Errorf(`kdrill cannot apply %q: remove it; beside "config", only "name" and %q have an effect`, key, initialState)
		}
	}
	return nil
}
