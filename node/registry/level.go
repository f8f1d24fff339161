package registry

import (
	"cmp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records/schemas"
)

func isLevel(name string) bool { return slices.Contains(schemas.Levels, name) }

func (r *registry) levelOf(subject string) string {
	return cmp.Or(r.state.levels[subject], r.state.levels[""], r.level)
}

func (r *registry) getLevel(q request) (any, error) {
	if q.subject() != "" && r.state.levels[q.subject()] == "" && !q.flag("defaultToGlobal") {
		return nil, refuse(levelNotSet, "Subject '%s' does not have subject-level compatibility configured", q.subject())
	}
	return levelValue{r.levelOf(q.subject())}, nil
}

func (r *registry) setLevel(q request) (change, error) {
	var body map[string]any
	if err := q.decode(&body); err != nil {
		return change{}, err
	}
	name, _ := body["compatibility"].(string)
	name = strings.ToUpper(name)
	for setting, value := range body { // schemas are always normalized
		if setting != "compatibility" && setting != "normalize" && value != false && hasContent(map[string]any{setting: value}) {
			return change{}, refuse(notPermitted, "kdrill's schema registry does not support the setting %s: leave it out.", setting)
		}
	}
	if !isLevel(name) {
		return change{}, refuse(invalidLevel, "Invalid compatibility level: use one of %s.", strings.Join(schemas.Levels, ", "))
	}
	if len(r.state.levels) >= mostVersions && r.state.levels[q.subject()] == "" {
		return change{}, refuse(notPermitted, "The registry is full: it keeps the levels of up to %d subjects.", mostVersions)
	}
	records := []*kgo.Record{record(levelKey(q.subject()), levelValue{name})}
	return change{answer: map[string]string{"compatibility": name}, records: records}, checkSubject(q.subject())
}

func (r *registry) deleteLevel(q request) (change, error) {
	if q.subject() != "" && r.state.levels[q.subject()] == "" {
		return change{}, noSubject(q.subject())
	}
	return change{answer: levelValue{r.levelOf(q.subject())}, records: []*kgo.Record{record(levelKey(q.subject()), nil)}}, nil
}

// mode is the body of requests for the mode. This registry has only one.
type mode struct {
	Mode string `json:"mode"`
}

const readWrite = "READWRITE"

func getMode(q request) (any, error) {
	if q.subject() != "" && !q.flag("defaultToGlobal") {
		return nil, refuse(modeNotSet, "Subject '%s' does not have subject-level mode configured", q.subject())
	}
	return mode{readWrite}, nil
}

func setMode(q request) (any, error) {
	var m mode
	if err := q.decode(&m); err != nil {
		return nil, err
	}
	if !strings.EqualFold(m.Mode, readWrite) {
		return nil, refuse(notPermitted, "kdrill's schema registry supports only the mode %s.", readWrite)
	}
	return mode{readWrite}, nil
}
