package settings

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/node/config"
)

// Values are the properties of a broker. ZooKeeper overrides the file, and the file overrides Apache's defaults.
type Values struct {
	table  Table
	topics Table
	groups Table
	broker map[string]string // /config/brokers/<id>
	all    map[string]string // /config/brokers/<default>
	file   map[string]string
}

// valuesFor returns the values without a file, for a cluster with or without ZooKeeper.
func valuesFor(kraft bool) Values {
	v := Values{table: Broker(), topics: Topic(), groups: Group(), file: map[string]string{}}
	if kraft {
		v.table, v.topics = KRaft(), KRaftTopic()
	}
	return v
}

// Topics returns the configurations that topics can have in this cluster.
func (v Values) Topics() Table { return v.topics }

// checked reads every entry of the file, and rejects names and values that Apache does not allow.
func checked(file *config.File) Values {
	v := valuesFor(file.Has(rolesKey))
	for e := range file.Prefixed("") {
		name := e.Key
		if slices.Contains(formatKeys, name) && slices.Contains(file.List(rolesKey), controllerRole) {
			continue
		}
		if strings.HasPrefix(name, ownPrefix) {
			name, _ = v.ownName(name)
		}
		d, known := v.table.Find(name)
		if !known {
			file.Reject(e.Key, "unknown: Kafka's brokers have no property with this name")
			continue
		}
		if err := d.Check(e.Value); err != nil {
			file.Reject(e.Key, "%v", err)
			continue
		}
		v.file[e.Key] = strings.TrimSpace(e.Value)
	}
	return v
}

// Unknown returns the sorted names of the properties that a broker would reject as unknown.
func Unknown(properties map[string]string) (names []string) {
	v := valuesFor(properties[rolesKey] != "")
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		name := key
		if strings.HasPrefix(name, ownPrefix) {
			name, _ = v.ownName(name)
		}
		if _, known := v.table.Find(name); !known && !slices.Contains(formatKeys, key) {
			names = append(names, key)
		}
	}
	return names
}

// Has reports whether the file sets a property.
func (v Values) Has(key string) bool { _, ok := v.file[key]; return ok }

// Text returns a property, or "" if it has neither a value nor a default.
func (v Values) Text(key string) string {
	for _, l := range v.layers() {
		if value, ok := l.values[key]; ok {
			return value
		}
	}
	d, ok := v.FindDynamic(key)
	if !ok {
		panic(fmt.Sprintf("settings: %s is not a property of a broker", key))
	}
	return d.DefaultText()
}

// Int returns a property that is a whole number, or 0 if it has neither a value nor a default.
func (v Values) Int(key string) int64 {
	n, _ := strconv.ParseInt(v.Text(key), 10, 64) // checked before
	return n
}

// ListenerInt is Int for one listener: its own value, or else the broker's.
func (v Values) ListenerInt(listener, key string) int64 {
	if own := (scope{v, listener}).own(key); v.broker[own] != "" || v.file[own] != "" {
		key = own
	}
	return v.Int(key)
}

// Millis returns a property that is a time in milliseconds.
func (v Values) Millis(key string) time.Duration {
	const longest = int64(1<<63-1) / int64(time.Millisecond)
	return time.Duration(min(v.Int(key), longest)) * time.Millisecond
}

// Bool returns a property that is true or false.
func (v Values) Bool(key string) bool { return strings.EqualFold(v.Text(key), "true") }

// List returns the items of a list.
func (v Values) List(key string) []string {
	items := strings.Split(v.Text(key), ",")
	for i := range items {
		items[i] = strings.TrimSpace(items[i])
	}
	return items
}

// Unused returns the properties in the file that Apache knows but that have no effect here, sorted.
func (v Values) Unused() []string {
	used := used()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(v.file)), func(key string) bool {
		if strings.HasPrefix(key, ownPrefix) {
			key, _ = v.ownName(key)
		}
		_, ok := used[key]
		return ok
	})
}

// IsKnown reports whether a broker with or without ZooKeeper accepts a name in its file.
func IsKnown(name string, kraft bool) bool {
	v := valuesFor(kraft)
	if strings.HasPrefix(name, ownPrefix) {
		name, _ = v.ownName(name)
	}
	_, known := v.table.Find(name)
	return known
}

// IsUsed reports whether a property has an effect here.
func IsUsed(name string, kraft bool) bool {
	v := valuesFor(kraft)
	v.file[name] = ""
	return len(v.Unused()) == 0
}
