package check

import (
	"slices"
	"strings"

	"kdrill/internal/lazy"
)

// internalTopic matches the topics of Kafka itself, and those with the state of Kafka Streams or Quix Streams. These frameworks create
// them with settings of their own.
var internalTopic = lazy.Regexp(`^_|-(changelog|repartition)$|^(changelog|repartition)__|-subscription-.*-topic$`)

func isInternal(topic string) bool { return internalTopic().MatchString(topic) }

// gokaTopic matches the topics with the state of Goka, whose processors do not start unless these have as many partitions as the input.
var gokaTopic = lazy.Regexp(`-(table|loop)$`)

func isGokaState(topic string) bool { return gokaTopic().MatchString(topic) }

// frameworkTopic matches the further topics that a program reads besides its input.
var frameworkTopic = lazy.Regexp(`(?i)(^|[._-])(retry|retries|dlt|dlq|dead-?letters?)($|[._-])` + // records that it could not handle
	`|connect.*(offsets|configs|status)` + // Kafka Connect
	`|-__assignor-__leader$|^f-reply-` + // Faust
	`|\.reply$`) // NestJS

// inputCandidates returns the topics that may be the input, among those that a program reads. It prefers those that it does not write.
func inputCandidates(read []string, writers map[string]Writer) []string {
	candidates := slices.DeleteFunc(slices.Clone(read), func(topic string) bool {
		return isInternal(topic) || isGokaState(topic) || frameworkTopic().MatchString(topic)
	})
	unwritten := slices.DeleteFunc(slices.Clone(candidates), func(topic string) bool {
		_, written := writers[topic]
		return written
	})
	if len(unwritten) > 0 {
		return unwritten
	}
	return candidates
}

// topicSetting matches a flag or a variable whose name ends in "topic" or "topics". Its group is the value.
var topicSetting = lazy.Regexp(`(?i)(?:^|\s)'?(?:--?[\w.-]*topics?'?[= ]|\w*topic(?:s|_name)?=)['"]?(\w[\w.,-]*)`)

// topicsInSettings returns the topics that a command line and its environment name.
func topicsInSettings(command string, environment []string) (topics []string) {
	for _, match := range topicSetting().FindAllStringSubmatch(command+"\n"+strings.Join(environment, "\n"), -1) {
		topics = append(topics, strings.FieldsFunc(match[1], func(r rune) bool { return r == ',' })...)
	}
	slices.Sort(topics)
	return slices.DeleteFunc(slices.Compact(topics), isInternal)
}

// deadLetterTopic matches the usual names of a topic in which failed records stay.
var deadLetterTopic = lazy.Regexp(`(?i)(^|[._-])(dlt|dlq|dead[._-]?letters?|parking[._-]?lot)($|[._-])`)
