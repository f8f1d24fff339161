package schemas

import (
	"encoding/json"
	"strings"

	"kdrill/internal/lazy"

	"github.com/twmb/franz-go/pkg/sr"
)

// The strategies of Confluent's serializers for the names of subjects.
const (
	TopicName       = "TopicName"
	RecordName      = "RecordName"
	TopicRecordName = "TopicRecordName"
)

// Use is what the name of a subject reveals about the records with its schemas. Producers may use any name, so records
// can differ from it.
type Use struct {
	Strategy string `json:"strategy,omitempty"` // empty if the name matches none
	Topic    string `json:"topic,omitempty"`    // empty for any topic
	Part     string `json:"part,omitempty"`     // key or value, empty if the name does not say it
}

// UseOf derives the use of a subject from its name and its latest schema.
func UseOf(subject string, s sr.Schema) Use {
	name, record := unqualified(subject), recordName(s)
	if record != "" && name == record {
		return Use{Strategy: RecordName}
	}
	if topic, ok := strings.CutSuffix(name, "-"+record); ok && record != "" && topic != "" {
		return Use{Strategy: TopicRecordName, Topic: topic}
	}
	for _, part := range []string{"key", "value"} {
		if topic, ok := strings.CutSuffix(name, "-"+part); ok && topic != "" {
			return Use{Strategy: TopicName, Topic: topic, Part: part}
		}
	}
	return Use{}
}

// String returns the use in a few words.
func (u Use) String() string {
	switch {
	case u.Topic != "" && u.Part != "":
		return u.Part + "s of " + u.Topic
	case u.Topic != "":
		return "records of " + u.Topic
	case u.Strategy != "":
		return "records of any topic"
	}
	return ""
}

var (
	protoPackage = lazy.Regexp(`(?m)^\s*package\s+([\w.]+)\s*;`)
	protoMessage = lazy.Regexp(`(?m)^\s*message\s+(\w+)`)
)

// recordName returns the full name of the type that a schema describes, empty if it has none.
func recordName(s sr.Schema) string {
	switch s.Type {
	case sr.TypeProtobuf:
		message := protoMessage().FindStringSubmatch(s.Schema)
		if message == nil {
			return ""
		}
		if in := protoPackage().FindStringSubmatch(s.Schema); in != nil {
			return in[1] + "." + message[1]
		}
		return message[1]
	case sr.TypeJSON:
		var named struct{ Title string }
		_ = json.Unmarshal([]byte(s.Schema), &named)
		return named.Title
	}
	var named struct{ Name, Namespace string }
	if json.Unmarshal([]byte(s.Schema), &named) != nil || named.Name == "" || named.Namespace == "" || strings.Contains(named.Name, ".") {
		return named.Name
	}
	return named.Namespace + "." + named.Name
}
