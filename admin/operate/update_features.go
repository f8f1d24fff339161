package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// UpdateFeatures changes the levels of features.
type UpdateFeatures struct {
	Levels map[string]int16 // by feature; 0 turns a feature off
	// Down allows lower levels. With Unsafe, the cluster may lose metadata that the lower level cannot store.
	Down, Unsafe bool
}

// Line implements Operation.
func (o UpdateFeatures) Line() shell.Line {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(o.Levels)) {
		words = append(words, fmt.Sprintf("%s=%d", name, o.Levels[name]))
	}
	switch {
	case o.Unsafe:
		return shell.Command("kdrill features downgrade", words...).Add("--unsafe")
	case o.Down:
		return shell.Command("kdrill features downgrade", words...)
	}
	return shell.Command("kdrill features upgrade", words...)
}

// prepare implements Operation. The cluster checks the change without making it, if its version can.
func (o UpdateFeatures) prepare(ctx context.Context, env Env) (Plan, error) {
	c := env.Client
	features, _, err := inspect.ReadFeatures(ctx, c)
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.plan(features)
	if err != nil || len(plan.Changes) == 0 {
		return plan, err
	}
	switch can, err := supports(ctx, c, kmsg.UpdateFeatures, 1); { // older versions would make the change
	case err != nil:
		return Plan{}, err
	case !can:
		plan.warnOf("This version of Kafka cannot check the change before it is made.")
		return plan, nil
	}
	return plan, o.send(ctx, c, true)
}

func (o UpdateFeatures) plan(features []*inspect.Feature) (plan Plan, err error) {
	for _, name := range slices.Sorted(maps.Keys(o.Levels)) {
		change, level := Change{What: name, Before: human.Unknown, After: phrases.LevelWords(name, o.Levels[name])}, o.Levels[name]
		if i := slices.IndexFunc(features, func(f *inspect.Feature) bool { return f.Name == name }); i >= 0 {
			f := features[i]
			switch {
			case f.Level == level:
				continue
			case level > f.Max || level != 0 && level < f.Min:
				return plan, fmt.Errorf("the brokers support levels %d to %d of %s, not %d", f.Min, f.Max, name, level)
			case level < f.Level && !o.Down:
				problem := fmt.Errorf("%s has level %d, and %d is lower", name, f.Level, level)
				return plan, shell.Suggest(problem, "use", UpdateFeatures{Levels: map[string]int16{name: level}, Down: true}.Line())
			case level > f.Level && o.Down:
				problem := fmt.Errorf("%s has level %d, and %d is higher", name, f.Level, level)
				return plan, shell.Suggest(problem, "use", UpdateFeatures{Levels: map[string]int16{name: level}}.Line())
			}
			change.Before = phrases.LevelWords(name, f.Level)
		} else if features != nil {
			return plan, fmt.Errorf("there is no feature %s: kdrill features lists them", name)
		}
		plan.Changes = append(plan.Changes, change)
	}
	switch {
	case o.Unsafe:
		plan.warnOf("The cluster permanently loses metadata that the lower level cannot store.")
	case o.Down:
		plan.warnOf("What needs the higher level stops working.")
	default:
		plan.warnOf("Nodes that do not support the new level can no longer join. A downgrade is not always possible.")
	}
	return plan, nil
}

// supports reports whether the brokers know a version of a request.
func supports(ctx context.Context, c *kclient.Client, key kmsg.Key, version int16) (bool, error) {
	resp, err := c.AskAny(ctx, kclient.APIVersions, kclient.Answered)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(resp.(*kmsg.ApiVersionsResponse).ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(key) && k.MaxVersion >= version
	}), nil
}

func (o UpdateFeatures) send(ctx context.Context, c *kclient.Client, check bool) error {
	const upgrade, safe, unsafe = 1, 2, 3
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.TimeoutMillis, req.ValidateOnly = requestTimeout, check
	for _, name := range slices.Sorted(maps.Keys(o.Levels)) {
		u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
		u.Feature, u.MaxVersionLevel, u.AllowDowngrade, u.UpgradeType = name, o.Levels[name], o.Down, upgrade
		if o.Unsafe {
			u.UpgradeType = unsafe
		} else if o.Down {
			u.UpgradeType = safe
		}
		req.FeatureUpdates = append(req.FeatureUpdates, u)
	}
	_, err := c.Change(ctx, req)
	if errors.Is(err, kclient.ErrEmptyAnswer) { // since version 2, a success has no items
		err = nil
	}
	if err != nil {
		return fmt.Errorf("update features: %w", err)
	}
	return nil
}

// apply implements Operation.
func (o UpdateFeatures) apply(ctx context.Context, env Env) (Result, error) {
	if err := o.send(ctx, env.Client, false); err != nil {
		return Result{}, err
	}
	var done []string
	for _, name := range slices.Sorted(maps.Keys(o.Levels)) {
		done = append(done, name+" now has level "+phrases.LevelWords(name, o.Levels[name]))
	}
	return Result{Done: strings.Join(done, ", ") + "."}, nil
}
