package operate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/userfile"
)

// SavedTopics are the topics in the JSON of kdrill topics --configs, or of kdrill topic describe.
type SavedTopics struct {
	Path   string
	Topics []WantedTopic
	// Internal names Kafka's own topics in the file, which the brokers create themselves.
	Internal []string
	// Throttled names the topics whose lists of throttled replicas were left out, because they name the brokers of a past move.
	Throttled []string
}

// WantedTopic is a topic that is to exist.
type WantedTopic struct {
	CreateTopic
	Gap string // why some of its configs are unknown, or ""
}

// savedTopic has the fields that define a topic. The ids of brokers may be those of another cluster, so only their number counts.
type savedTopic struct {
	Name       string             `json:"name"`
	Internal   bool               `json:"internal"`
	Configs    map[string]*string `json:"configs"`
	Partitions []struct {
		ID       int     `json:"id"`
		Adding   int     `json:"adding"`
		Replicas []int32 `json:"replicas"`
	} `json:"partitions"`
}

const writeTopics = "write the file with kdrill topics --configs -o json"

// ReadSavedTopics parses a file with any number of arrays of topics, and of single topics. name is its name in errors.
func ReadSavedTopics(path, name string, data []byte) (*SavedTopics, error) {
	text, err := userfile.Decode(name, data)
	if err != nil {
		return nil, err
	}
	all, err := decodeTopics(text)
	if err != nil {
		return nil, fmt.Errorf("%s:%w: %s", name, err, writeTopics)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no topics: %s", name, writeTopics)
	}

	saved, earlier := &SavedTopics{Path: path}, map[string]WantedTopic{}
	for _, t := range all {
		if t.Internal || admin.IsInternalTopic(t.Name) {
			saved.Internal = append(saved.Internal, t.Name)
			continue
		}
		wanted, err := t.wanted()
		first, isRepeated := earlier[t.Name]
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: %w: %s", name, err, writeTopics)
		case isRepeated && !reflect.DeepEqual(first, wanted):
			return nil, fmt.Errorf("%s has two different definitions of the topic %s: remove one", name, t.Name)
		case isRepeated:
			continue
		}
		earlier[t.Name], saved.Topics = wanted, append(saved.Topics, wanted)
		if slices.ContainsFunc(slices.Collect(maps.Keys(t.Configs)), listsThrottledReplicas) {
			saved.Throttled = append(saved.Throttled, t.Name)
		}
	}
	return saved, nil
}

// decodeTopics returns an error that begins with the line of the wrong value.
func decodeTopics(text []byte) (all []savedTopic, err error) {
	const spaces = " \t\r\n\uFEFF" // concatenated files may each have a byte order mark
	for rest := text; ; {
		if rest = bytes.TrimLeft(rest, spaces); len(rest) == 0 {
			return all, nil
		}
		decoder, some := json.NewDecoder(bytes.NewReader(rest)), make([]savedTopic, 1)
		if rest[0] == '[' {
			err = decoder.Decode(&some)
		} else {
			err = decoder.Decode(&some[0])
		}
		if err != nil {
			return nil, explainJSON(err, text, len(text)-len(rest))
		}
		all, rest = append(all, some...), rest[decoder.InputOffset():]
	}
}

// explainJSON returns the error of a value that begins at a place in a text, without the names of Go's types.
func explainJSON(err error, text []byte, at int) error {
	problem := "the JSON ends too early"
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		at, problem = at+int(syntax.Offset), "the file is not JSON ("+syntax.Error()+")"
	} else if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		at, problem = at+int(wrong.Offset), strings.TrimSpace("unexpected "+wrong.Value+" for a topic "+wrong.Field)
	} else if !errors.Is(err, io.ErrUnexpectedEOF) {
		problem = err.Error()
	}
	return fmt.Errorf("%d: %s", 1+bytes.Count(text[:min(at, len(text))], []byte("\n")), problem)
}

func (t savedTopic) wanted() (w WantedTopic, err error) {
	w.CreateTopic = CreateTopic{Topic: t.Name, Partitions: int32(len(t.Partitions)), Configs: map[string]string{}}
	if err := w.Check(); err != nil {
		return w, err
	}
	replicas := 0
	for i, p := range t.Partitions {
		if p.ID != i {
			return w, fmt.Errorf("topic %s lacks partition %d", t.Name, i)
		}
		replicas = max(replicas, len(p.Replicas)-max(p.Adding, 0))
	}
	if w.ReplicationFactor = int16(replicas); replicas == 0 || int(w.ReplicationFactor) != replicas {
		return w, fmt.Errorf("topic %s has no valid partitions with replicas", t.Name)
	}

	var hidden []string
	for name, value := range t.Configs {
		switch {
		case listsThrottledReplicas(name):
		case value == nil, *value == "" && !slices.Contains(kclient.TopicConfigNames(), name): // only vendors have sensitive ones
			hidden = append(hidden, name)
		default:
			w.Configs[name] = *value
		}
	}
	switch slices.Sort(hidden); {
	case t.Configs == nil:
		w.Gap = "the file lacks its configs, because they were not requested with --configs, or could not be read"
	case len(hidden) > 0:
		w.Gap = "the file lacks the value of " + human.And(hidden) + ", which brokers hide if it is sensitive"
	}
	return w, nil
}

func listsThrottledReplicas(config string) bool {
	return strings.HasSuffix(config, ".throttled.replicas")
}
