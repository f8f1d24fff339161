package operate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/spelling"
)

// suggestConfigs adds the configs that the user may have meant to a broker's refusal. Only the broker decides which names exist, because
// vendors have their own.
func suggestConfigs(refusal error, set map[string]string, unset []string) error {
	if !errors.Is(refusal, kerr.InvalidConfig) {
		return refusal
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(set)), unset) {
		meant, _ := SimilarConfigs(name)
		if len(meant) == 0 {
			continue
		}
		// A plain number is not repeated: 24 of retention.hours would delete everything as retention.ms.
		for _, other := range meant {
			if number, err := phrases.ParseConfig(other, set[name]); err == nil && number != set[name] {
				return fmt.Errorf("%w: did you mean --config %s=%s?", refusal, other, set[name])
			}
		}
		return fmt.Errorf("%w: instead of %s, did you mean %s? Times and sizes take a unit, such as 7d or 1GiB",
			refusal, name, strings.Join(meant, " or "))
	}
	return refusal
}

// checkDeletedNames returns an error for a name that is no config of a topic. A KRaft controller accepts its deletion, which changes
// nothing. If the topic's configs are unknown, a name may be a vendor's, unless it resembles one of Kafka's.
func checkDeletedNames(t *admin.Topic, names []string) error {
	for _, name := range names {
		_, isOwn := t.Configs[name]
		_, isInherited := t.Inherited[name]
		meant, isMistake := SimilarConfigs(name)
		switch {
		case isOwn, isInherited, slices.Contains(kclient.TopicConfigNames(), name):
		case isMistake:
			return fmt.Errorf("topics have no config %s: did you mean %s?", name, strings.Join(meant, " or "))
		case t.Configs != nil:
			return fmt.Errorf("topics have no config %s: check the spelling", name)
		}
	}
	return nil
}

// SimilarConfigs returns the configs of topics that resemble an unknown name. isMistake is false if only its first word resembles
// theirs, as with a vendor's own config.
func SimilarConfigs(name string) (meant []string, isMistake bool) {
	synonyms := kclient.TopicConfigSynonyms()
	known := kclient.TopicConfigNames()
	if slices.Contains(known, name) {
		return nil, false
	}
	if i := slices.IndexFunc(known, func(config string) bool { return slices.Contains(synonyms[config], name) }); i >= 0 {
		return known[i : i+1], true
	}

	const wrongLetters = 3
	near := spelling.Nearest(name, known, wrongLetters)
	firstWord, _, hasMore := strings.Cut(name, ".")
	family := slices.DeleteFunc(known, func(config string) bool { return !strings.HasPrefix(config, firstWord+".") })
	if near != "" && (hasMore || len(family) == 0) {
		return []string{near}, true
	}
	return family, len(family) > 0 && !hasMore
}
