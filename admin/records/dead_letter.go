package records

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/lazy"
)

// DeadLetter is what the headers of a record report about its failure. Every producer can write such headers.
type DeadLetter struct {
	Framework string
	Topic     string // of the original record, empty if unknown
	Partition int32  // -1 if unknown
	Offset    int64  // -1 if unknown
	Exception string // the root cause: "ArithmeticException: / by zero"
	Frame     string // where the root cause was thrown, empty if unknown
	Trace     string

	// LacksContent is set if the dead letter only points to its original, without the key and the value.
	LacksContent bool
}

// framework has the names of a framework's headers, without their prefix. Of several names, the first one that is present counts.
type framework struct {
	name, prefix, origin  string
	class, message, trace []string
	others                []string // prefixes of further headers about the failure
	isSpring              bool     // numbers are binary, and each retry topic adds an origin after the first one
	mayOmitContent        bool     // by default, a dead letter has only headers
}

func spring(prefix string, others ...string) framework {
	return framework{
		name: "Spring", prefix: prefix, origin: "original-", isSpring: true,
		class:   []string{"exception-cause-fqcn", "exception-fqcn", "key-exception-fqcn"},
		message: []string{"exception-message", "key-exception-message"},
		trace:   []string{"exception-stacktrace", "key-exception-stacktrace"},
		others:  append(others, prefix+"original-", prefix+"exception-", prefix+"key-exception-", "springDeserializerException"),
	}
}

// The names are from KafkaHeaders, DeadLetterQueueReporter, ExceptionHandlerUtils, SmallRye's KafkaDeadLetterQueue and
// KafkaMessageChannelBinder. Those of share groups are from ShareGroupDLQRecordHelper (KIP-1191). They come first, because a broker
// may copy the headers of an earlier failure.
var frameworks = []framework{
	{name: "share group", prefix: "__dlq.errors.", message: []string{"message"}, mayOmitContent: true},
	spring("kafka_", "retry_topic-", "kafka_dlt-"),
	spring("kafka_dlt-", "retry_topic-"),
	{
		name: "Kafka Connect", prefix: "__connect.errors.",
		class: []string{"exception.class.name"}, message: []string{"exception.message"}, trace: []string{"exception.stacktrace"},
	},
	{
		name: "Kafka Streams", prefix: "__streams.errors.",
		class: []string{"exception"}, message: []string{"message"}, trace: []string{"stacktrace"},
	},
	{
		name: "Quarkus", prefix: "dead-letter-", others: []string{"deserialization-failure-", "delayed-retry-"},
		class: []string{"cause-class-name", "exception-class-name"}, message: []string{"cause", "reason"},
	},
	{
		name: "Spring Cloud Stream", prefix: "x-", origin: "original-", isSpring: true,
		class: []string{"exception-fqcn"}, message: []string{"exception-message"}, trace: []string{"exception-stacktrace"},
		// Applications have their own headers that begin with x-original-.
		others: []string{"x-original-topic", "x-original-partition", "x-original-offset", "x-original-timestamp", "x-exception-"},
	},
}

// owns reports whether a header is about the failure.
func (f framework) owns(h Header) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(h.Key, prefix) }
	return !f.isSpring && begins(f.prefix) || slices.ContainsFunc(f.others, begins)
}

func (f framework) names(h Header, name string) bool {
	rest, ok := strings.CutPrefix(h.Key, f.prefix)
	return ok && rest == name
}

func (f framework) last(r *Record, names ...string) string {
	for _, name := range names {
		for _, h := range slices.Backward(r.Headers) {
			if f.names(h, name) {
				return string(h.Value)
			}
		}
	}
	return ""
}

func (f framework) original(r *Record, name string) string {
	if !f.isSpring {
		return f.last(r, name)
	}
	if i := slices.IndexFunc(r.Headers, func(h Header) bool { return f.names(h, f.origin+name) }); i >= 0 {
		return r.Headers[i].Text()
	}
	return ""
}

// summary returns the class and the message. SmallRye repeats the class of a cause that has no message, so the next message is used.
func (f framework) summary(r *Record) string {
	class := f.last(r, f.class...)
	message := f.last(r, f.message...)
	if message == class {
		message = f.last(r, f.message[1:]...)
	}
	return strings.Trim(class+": "+message, ": ")
}

func parsePosition(text string, bits int) int64 {
	n, err := strconv.ParseInt(text, 10, bits)
	if err != nil {
		return -1
	}
	return max(n, -1)
}

// DeadLetter returns the failure that the headers report, if any.
func (r *Record) DeadLetter() (DeadLetter, bool) {
	for _, f := range frameworks {
		if !slices.ContainsFunc(r.Headers, func(h Header) bool { return strings.HasPrefix(h.Key, f.prefix) }) {
			continue // one pass instead of one for each name: the console asks for each key, and a record may have thousands of headers
		}
		d := DeadLetter{Framework: f.name, Topic: f.original(r, "topic"), Trace: f.last(r, f.trace...)}
		summary := f.summary(r)
		if cmp.Or(d.Topic, d.Trace, summary) == "" {
			continue
		}
		d.Partition = int32(parsePosition(f.original(r, "partition"), 32))
		d.Offset = parsePosition(f.original(r, "offset"), 64)
		d.LacksContent = f.mayOmitContent && r.Key == nil && r.Value == nil
		d.Exception, d.Frame = rootCause(cmp.Or(d.Trace, summary, "unknown cause"))
		return d, true
	}
	return DeadLetter{}, false
}

// codePattern matches the numbers that distinguish failures: "HTTP 503", "statusCode=400", "404 Not Found", "[502]" or "ORA-00060".
const codePattern = `(?i:http(/[\d.]+)?|status|code|error|errno|sqlstate|returned|response)[ :="\[(]{0,3}\d{1,5}\b|` +
	`\b[45]\d\d [A-Z][a-z]+|^\[?[45]\d\d(\]| ?:)|\bORA-\d+`

var (
	javaPackage = lazy.Regexp(`^(?:[a-z_]\w*\.)+([A-Z])`)
	errorCode   = lazy.Regexp(codePattern)
	changingID  = lazy.Regexp(codePattern + `|\b[0-9a-f]{8}[0-9a-f-]*\b|\d+(\.\d+)?`)
)

const causedBy = "\nCaused by: "

// rootCause returns the last exception of a stack trace, and its first frame. Suppressed exceptions are indented, so they do not count.
func rootCause(trace string) (exception, frame string) {
	const longestLine = 500
	firstLine := func(text string) string {
		line, _, _ := strings.Cut(text, "\n")
		return strings.ToValidUTF8(strings.TrimSpace(line[:min(len(line), longestLine)]), "")
	}
	chain := strings.Split(trace, causedBy)
	exception = javaPackage().ReplaceAllString(firstLine(chain[len(chain)-1]), "$1")
	note := ""
	for _, link := range slices.Backward(chain) { // Java omits the frames that a cause shares with its wrapper
		if _, frames, ok := strings.Cut(link, "\n\tat "); ok {
			return exception, firstLine(frames) + note
		}
		note = ", where it was wrapped"
	}
	return exception, ""
}

// Cause returns the root cause with # for the numbers and ids in its message, so that similar failures form a group. It keeps
// error codes, because a retry helps with only some of them.
func (d DeadLetter) Cause() string {
	const longestMessage = 80
	class, message, ok := strings.Cut(d.Exception, ": ")
	if !ok {
		return class
	}
	message = changingID().ReplaceAllStringFunc(message, func(number string) string {
		if strings.Trim(number, "0123456789abcdef.-") != "" {
			return number
		}
		return "#"
	})
	head := string(Head([]byte(message), longestMessage))
	if head == message {
		return class + ": " + message
	}
	head += "~"
	for _, code := range errorCode().FindAllString(message, -1) {
		if !strings.Contains(head, code) {
			head += " " + code
		}
	}
	return class + ": " + head
}

// AboutFailure reports whether a framework adds this header to dead letters.
func (h Header) AboutFailure() bool {
	return slices.ContainsFunc(frameworks, func(f framework) bool { return f.owns(h) })
}

var springNumber = lazy.Regexp(`^(kafka_|kafka_dlt-|x-)original-(offset|timestamp)$`)

// Number decodes a binary number. The name of some headers leaves no doubt that they are one.
func (h Header) Number() (int64, bool) {
	if len(h.Value) == 8 && h.Value[0] == 0 && springNumber().MatchString(h.Key) {
		return int64(binary.BigEndian.Uint64(h.Value)), true
	}
	return Integer(h.Value)
}

// Text returns the value as the user reads it.
func (h Header) Text() string {
	if n, ok := h.Number(); ok {
		return strconv.FormatInt(n, 10)
	}
	return Text(Readable(h.Value))
}
