package check

import (
	"kdrill/admin/apps/library"
	"kdrill/internal/lazy"
)

const spring = "Spring"

// springTrace matches Spring's banner, loggers and jars. Its requests are those of Java's client.
var springTrace = lazy.Regexp(`:: Spring Boot ::|org\.springframework|\bo\.s\.k(afka)?\.|spring-(kafka|boot)`)

// pythonFramework matches the loggers and the stack traces of frameworks that override the settings of their client.
var pythonFramework = lazy.Regexp(`(?:-packages/|\[)(quixstreams|arroyo)\b`)

// frameworkOf returns the framework that a program's command and output show, empty if it is unknown.
func frameworkOf(software, command string, printed []byte) string {
	hasTrace := springTrace().MatchString(command) || springTrace().Match(printed)
	if hasTrace && library.Of(software).Name == "java" {
		return spring
	}
	if found := pythonFramework().FindSubmatch(printed); found != nil {
		return string(found[1])
	}
	return ""
}

const springAwaitsSend = "the container commits when the listener returns, so finish the work there, and call send(…).get()"

// springAdvice replaces the advice for Java's client, whose commits the listener container makes.
var springAdvice = map[mistake]string{
	earlyCommit:        springAwaitsSend,
	commitAtShutdown:   springAwaitsSend,
	noFlush:            "call send(…).get() before the method returns",
	ignoredError:       "call send(…).get(), and let its exception leave the method",
	droppedAtFailover:  "send(…).get()",
	earlyAnswer:        "send(…).get()",
	limitedRetries:     "DefaultErrorHandler drops a record after ten attempts: use an endless BackOff or a DeadLetterPublishingRecoverer",
	poison:             "ErrorHandlingDeserializer",
	resetToLatest:      "spring.kafka.consumer.auto-offset-reset=earliest",
	noReset:            "spring.kafka.consumer.auto-offset-reset=earliest",
	weakAcks:           "spring.kafka.producer.acks=all",
	noAcks:             "spring.kafka.producer.acks=all",
	noIdempotence:      "spring.kafka.producer.properties.enable.idempotence=true",
	outsideTransaction: "give the listener container a KafkaTransactionManager",
}
