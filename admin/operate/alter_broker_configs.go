package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// planBroker plans changes of a broker's configs, or of those of all brokers.
func (o AlterConfigs) planBroker(ctx context.Context, c *kclient.Client) (Plan, error) {
	names := append(slices.Sorted(maps.Keys(o.Set)), o.Unset...)
	at, err := o.read(ctx, c, names)
	if err != nil {
		return Plan{}, err
	}
	for _, name := range names {
		if err := o.changeable(name, at); err != nil {
			return Plan{}, err
		}
	}
	if err := o.askBrokers(ctx, c); err != nil {
		return Plan{}, err
	}
	plan, err := o.changes(func(name string) present { return o.present(name, at) }, o.judgeBroker)
	if err != nil {
		return Plan{}, err
	}
	plan.alertOf(o.notes(names, at))
	minISR, err := warnOfDefaultMinISR(ctx, c, plan.configs)
	plan.alert(minISR)
	return plan, err
}

// atBrokers has configs by the ID of their broker.
type atBrokers map[string][]kclient.ConfigEntry

func (a atBrokers) entry(broker, name string) (kclient.ConfigEntry, bool) {
	i := slices.IndexFunc(a[broker], func(e kclient.ConfigEntry) bool { return e.Name == name })
	if i < 0 {
		return kclient.ConfigEntry{}, false
	}
	return a[broker][i], true
}

// read returns the configs of the broker, or of every broker that answers.
func (o AlterConfigs) read(ctx context.Context, c *kclient.Client, names []string) (atBrokers, error) {
	if o.Broker != kclient.AllBrokers {
		entries, err := c.BrokerConfigs(ctx, o.Broker, names...)
		return atBrokers{o.Broker: entries}, err
	}
	m, err := c.Brokers(ctx)
	if err != nil {
		return nil, err
	}
	at := atBrokers{}
	var failed error
	var mu sync.Mutex
	var reading background.Group
	for _, b := range m.Brokers {
		reading.Go(func() {
			id := strconv.Itoa(int(b.NodeID))
			entries, err := c.BrokerConfigs(ctx, id, names...)
			mu.Lock()
			defer mu.Unlock()
			if failed = err; err == nil {
				at[id] = entries
			}
		})
	}
	reading.Wait()
	if len(at) == 0 {
		return nil, failed
	}
	return at, nil
}

// knows reports whether a name is a config of the brokers. They list the configs of listeners and throttles only while these are set.
func (a atBrokers) knows(name string) bool {
	for broker := range a {
		if _, isListed := a.entry(broker, name); isListed {
			return true
		}
	}
	_, isOfListener := kclient.ListenerConfig(name)
	return isOfListener || strings.HasSuffix(name, ".throttled.rate") || strings.HasSuffix(name, ".io.max.bytes.per.second")
}

// changeable returns an error if a config cannot be changed while the broker runs. Kafka accepts names that it does not
// know, for plugins, so a misspelt one would change nothing.
func (o AlterConfigs) changeable(name string, at atBrokers) error {
	if !at.knows(name) && !o.AllowsUnknown {
		if synonyms := kclient.TopicConfigSynonyms()[name]; len(synonyms) > 0 {
			return fmt.Errorf("brokers have no config %s: did you mean %s?", name, synonyms[0])
		}
		return fmt.Errorf("brokers have no config %s: check the spelling, or add --allow-unknown if it belongs to a plugin", name)
	}
	for broker := range at {
		e, known := at.entry(broker, name)
		switch {
		case !known:
		case e.UpdateMode == kclient.ReadOnly:
			return fmt.Errorf("%s cannot be changed while a broker runs: set it in the broker's file, and restart the broker", name)
		case e.UpdateMode == kclient.PerBroker && o.Broker == kclient.AllBrokers:
			return fmt.Errorf("%s can only be changed for one broker at a time: name the broker", name)
		}
	}
	return nil
}

// present returns the value of a config that is set for the broker or for all brokers.
func (o AlterConfigs) present(name string, at atBrokers) present {
	own := o.own()
	p := present{withoutWords: "not set", isSensitive: !at.knows(name)} // a plugin's config may be a secret under any name
	for i, broker := range slices.Sorted(maps.Keys(at)) {
		e, known := at.entry(broker, name)
		if !known {
			continue
		}
		if value, set := e.From(own); set {
			p.value, p.own = value, true
		}
		p.isSensitive = p.isSensitive || e.Sensitive
		value, source := e.Without(own)
		if o.Broker == kclient.AllBrokers { // the broker's own value applies in any case
			value, source = e.Below(own)
		}
		if source == "" && e.Source != own {
			value, source = e.Value, e.Source
		}
		words := "not set"
		if value != "" {
			words = fmt.Sprintf("%s (%s)", phrases.ConfigWords(name, value), source)
		}
		if i > 0 && words != p.withoutWords {
			value, words = "", "differs between the brokers"
		}
		p.without, p.withoutWords = value, words
	}
	return p
}

// notes describes brokers whose own values have priority.
func (o AlterConfigs) notes(names []string, at atBrokers) string {
	var notes []string
	for _, name := range names {
		var except []string
		for _, broker := range slices.Sorted(maps.Keys(at)) {
			e, _ := at.entry(broker, name)
			if o.Broker == kclient.AllBrokers && e.Source == kclient.SourceThisBroker {
				except = append(except, kclient.BrokerWords(broker))
			}
		}
		if len(except) > 0 {
			notes = append(notes, fmt.Sprintf("%s has its own value on %s, which stays.", name, human.And(except)))
		}
	}
	return strings.Join(notes, " ")
}

// sendBroker sends the change to the broker itself, because no other broker accepts it. With check, the broker only checks
// the new values.
func (o AlterConfigs) sendBroker(ctx context.Context, c *kclient.Client, configs map[string]*string, check bool) error {
	m, err := c.Brokers(ctx)
	if err != nil {
		return err
	}
	at, name := m.ControllerID, ""
	if o.Broker != kclient.AllBrokers {
		id, err := strconv.ParseInt(o.Broker, 10, 32)
		if err != nil {
			return fmt.Errorf("%q is not the ID of a broker", o.Broker)
		}
		at, name = int32(id), o.Broker
	}
	if !slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == at }) {
		return errors.New(admin.NodeName(at) + " does not run, and only that broker can change its configs")
	}
	req := configsRequest(kmsg.ConfigResourceTypeBroker, map[string]map[string]*string{name: configs})
	req.ValidateOnly = check
	if err := sendConfigs(ctx, c, at, req); err != nil {
		if o.Broker == kclient.AllBrokers {
			return fmt.Errorf("alter the configs of all brokers: %w", err)
		}
		return fmt.Errorf("alter the configs of %w", err)
	}
	return nil
}

// applyTime is how long a change waits until the brokers use it.
const applyTime = time.Second

// awaitBroker waits until the brokers use the new configs, because a list that is read before would show the old ones. Some brokers report a value in
// another form, so it is no error if the time is over.
func (o AlterConfigs) awaitBroker(ctx context.Context, c *kclient.Client) {
	ctx, stop := context.WithTimeout(ctx, applyTime)
	defer stop()
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	names := append(slices.Sorted(maps.Keys(o.Set)), o.Unset...)
	for {
		if at, err := o.read(ctx, c, names); err != nil || o.applied(at) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		}
	}
}

// applied reports whether all brokers that answered use the new configs.
func (o AlterConfigs) applied(at atBrokers) bool {
	set, _ := configValues(o.Set) // it was checked before
	for _, entries := range at {
		for _, e := range entries {
			value, is := e.From(o.own())
			want, should := set[e.Name]
			if is != should || is && value != want && !e.Sensitive || !e.Applied() {
				return false
			}
		}
	}
	return true
}

// own returns the source of the configs that the operation changes.
func (o AlterConfigs) own() string {
	if o.Broker == kclient.AllBrokers {
		return kclient.SourceAllBrokers
	}
	return kclient.SourceThisBroker
}

// isStore reports whether a config names a file that the broker reads again when the config is set, even to the same value.
func isStore(name string) bool {
	return strings.HasSuffix(name, "ssl.keystore.location") || strings.HasSuffix(name, "ssl.truststore.location")
}

// IsSecretConfig reports whether the value of a config must not be shown. The words of package secret would also hide
// ordinary configs, such as delegation.token.expiry.time.ms.
func IsSecretConfig(name string) bool {
	for _, part := range []string{"password", "jaas.config", "keystore.key", "secret"} {
		if strings.Contains(strings.ToLower(name), part) {
			return true
		}
	}
	return false
}

func secretWords(set bool) string {
	if set {
		return "hidden"
	}
	return "not set"
}

// withoutSecrets returns the configs for a command line.
func withoutSecrets(configs map[string]string) map[string]string {
	shown := maps.Clone(configs)
	for name := range shown {
		if IsSecretConfig(name) {
			shown[name] = "SECRET"
		}
	}
	return shown
}
