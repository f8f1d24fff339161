package library

import "time"

// table has the known libraries. The first one is the default of --like, and a framework precedes its library.
//
// Sources of the defaults: ProducerConfig, ConsumerConfig and Metadata.timeToAllowUpdate of Apache's kafka-clients 4.1.1,
// CONFIGURATION.md of librdkafka (July 2026), and config.go of franz-go 1.22.4. The pause between requests for metadata
// grows up to retry.backoff.max.ms in the first two, and is MetadataMinAge in franz-go, where a write may take
// ProduceRequestTimeout and RequestTimeoutOverhead together. Its longest wait was measured: see docs/figures.md.
//
// The openings were recorded with kafka-go 0.4.51, KafkaJS 2.2.4 and aiokafka 0.14.0. cmd/dev/compare/defaults tests them.
var table = []Library{java, librdkafka, franzGo, sarama, kafkaGo, nestJS, kafkaJS, faust, aiokafka, kafkaPython}

var java = Library{
	Name: "java", Title: "Java", Announces: []string{"apache-kafka-java", OwnClient}, DatesRecords: true,
	Settings: Settings{"request.timeout.ms", "retry.backoff.ms, metadata.max.age.ms", "retry.backoff.ms", "session.timeout.ms"},
	Defaults: Defaults{time.Second, 30 * time.Second, 0, 100 * time.Millisecond, time.Second, 45 * time.Second},
	Advice: map[Mistake]string{
		EarlyCommit:        "enable.auto.commit=false, and commitSync after the work",
		ResetToLatest:      "auto.offset.reset=earliest",
		NoReset:            "auto.offset.reset=earliest",
		NoFlush:            "close() in a shutdown hook",
		IgnoredError:       "the future or the callback of send()",
		EarlyAnswer:        "send(…).get()",
		WeakAcks:           "acks=all",
		NoIdempotence:      "enable.idempotence=true",
		OutsideTransaction: "sendOffsetsToTransaction",
		UncommittedWork:    "commitSync in onPartitionsRevoked",
	},
}

var librdkafka = Library{
	Name: "librdkafka", Title: "librdkafka", DatesRecords: true,
	// Confluent's clients for Go and .NET name neither librdkafka nor its version.
	Announces: []string{"librdkafka", "rdkafka", "confluent-kafka-"}, clientIDs: []string{"rdkafka"},
	Settings: Settings{
		"socket.timeout.ms", "retry.backoff.ms, topic.metadata.refresh.interval.ms", "retry.backoff.ms", "session.timeout.ms",
	},
	Defaults: Defaults{time.Second, time.Minute, 0, 100 * time.Millisecond, time.Second, 45 * time.Second},
	Advice: map[Mistake]string{
		EarlyCommit:        "enable.auto.offset.store=false, and store or commit offsets after the work",
		ResetToLatest:      "auto.offset.reset=earliest",
		NoReset:            "auto.offset.reset=earliest",
		NoFlush:            "flush()",
		IgnoredError:       "the delivery report",
		EarlyAnswer:        "the delivery report",
		WeakAcks:           "acks=all",
		NoIdempotence:      "enable.idempotence=true",
		OutsideTransaction: "send_offsets_to_transaction",
		UncommittedWork:    "a commit in the revoke callback, and close()",
		DeadConsumer:       "the errors from poll(), and an exit if a call of a transaction does not return",
	},
}

var franzGo = Library{
	Name: "franz-go", Title: "franz-go", Announces: []string{"kgo"}, DatesRecords: true,
	Settings: Settings{"RequestTimeoutOverhead", "MetadataMinAge", "RetryBackoffFn", "SessionTimeout"},
	Defaults: Defaults{5 * time.Second, 20 * time.Second, 50 * time.Second, 250 * time.Millisecond, 5 * time.Second, 45 * time.Second},
	Advice: map[Mistake]string{
		EarlyCommit:        "DisableAutoCommit, and CommitRecords when all earlier records are done",
		ResetToLatest:      "ConsumeResetOffset(NewOffset().AtStart())",
		NoFlush:            "Flush before Close",
		IgnoredError:       "the error in the promise of Produce",
		EarlyAnswer:        "ProduceSync",
		WeakAcks:           "RequiredAcks(AllISRAcks())",
		NoIdempotence:      "leave out DisableIdempotentWrite",
		OutsideTransaction: "GroupTransactSession",
		UncommittedWork:    "BlockRebalanceOnPoll, or a commit in OnPartitionsRevoked",
	},
}

const saramaBackoffs = "Producer.Retry.Backoff, Consumer.Retry.Backoff"

var sarama = Library{
	Title: "Sarama", Announces: []string{"sarama"}, clientIDs: []string{"sarama"},
	Settings: Settings{"Net.ReadTimeout", saramaBackoffs, saramaBackoffs, "Consumer.Group.Session.Timeout"},
	Advice: map[Mistake]string{
		EarlyCommit:        "MarkMessage after the work",
		ResetToLatest:      "Consumer.Offsets.Initial = OffsetOldest",
		NoFlush:            "Close",
		IgnoredError:       "the channel Errors()",
		EarlyAnswer:        "SyncProducer",
		WeakAcks:           "Producer.RequiredAcks = WaitForAll",
		NoIdempotence:      "Producer.Idempotent",
		OutsideTransaction: "AddOffsetsToTxn",
	},
}

var kafkaGo = Library{
	Title: "kafka-go", Announces: []string{"segmentio/kafka-go"}, clientIDs: []string{"segmentio/kafka-go"},
	openings: []Opening{{0, 1, 8}, {0, 1, 6}}, // Writer and Reader
	Settings: Settings{"ReadTimeout", "MetadataTTL", "WriteBackoffMax, ReadBackoffMax", "SessionTimeout"},
	Advice: map[Mistake]string{
		EarlyCommit:     "FetchMessage instead of ReadMessage, no Async in a Writer, and CommitMessages after the work",
		ResetToLatest:   "StartOffset: FirstOffset",
		NoFlush:         "Close of the Writer",
		IgnoredError:    "the error of WriteMessages, without Async",
		EarlyAnswer:     "WriteMessages without Async, and RequiredAcks: RequireAll",
		WeakAcks:        "RequiredAcks: RequireAll",
		NoIdempotence:   "its Writer has no such setting, so readers must accept duplicates",
		UncommittedWork: "CommitMessages without CommitInterval",
	},
}

var kafkaJSSettings = Settings{"requestTimeout", "retry.initialRetryTime", "retry.initialRetryTime", "sessionTimeout"}

var nestJS = Library{
	Title: "KafkaJS under NestJS", Announces: []string{"kafkajs under NestJS"}, clientIDs: []string{"nestjs-consumer"},
	Settings: kafkaJSSettings,
	Advice: map[Mistake]string{
		EarlyCommit:   "await the work in the handler",
		ResetToLatest: "subscribe: {fromBeginning: true}",
		NoFlush:       "enableShutdownHooks()",
		IgnoredError:  "await lastValueFrom(client.emit(…))",
		EarlyAnswer:   "await lastValueFrom(client.emit(…))",
		WeakAcks:      "send: {acks: -1}",
		NoIdempotence: "producer: {idempotent: true}",
		DeadConsumer:  "the event CRASH of the consumer from unwrap()",
	},
}

var kafkaJS = Library{
	Title: "KafkaJS", Announces: []string{"kafkajs"}, clientIDs: []string{"kafkajs"}, openings: []Opening{{2, 0, 6}},
	Settings: kafkaJSSettings,
	Advice: map[Mistake]string{
		EarlyCommit:        "await the work in eachMessage, or set eachBatchAutoResolve: false",
		ResetToLatest:      "fromBeginning: true",
		NoFlush:            "await disconnect()",
		IgnoredError:       "await send()",
		EarlyAnswer:        "await send()",
		WeakAcks:           "acks: -1",
		NoIdempotence:      "idempotent: true",
		OutsideTransaction: "sendOffsets",
		DeadConsumer:       "the event CRASH",
	},
}

var faust = Library{
	Title: "aiokafka under Faust", Announces: []string{"aiokafka under Faust"}, clientIDs: []string{"faust-"},
	Settings: Settings{RequestTimeout: "broker_request_timeout, producer_request_timeout", SessionTimeout: "broker_session_timeout"},
	Advice: map[Mistake]string{
		EarlyCommit:   "await the work in the agent, and the future that send() returns",
		ResetToLatest: "consumer_auto_offset_reset='earliest'",
		IgnoredError:  "await the future that send() returns, and end the process at an error: an exception acknowledges the record",
		EarlyAnswer:   "await the future that send() returns",
		WeakAcks:      "producer_acks=-1",
	},
}

var pythonSettings = Settings{"request_timeout_ms", "retry_backoff_ms, metadata_max_age_ms", "retry_backoff_ms", "session_timeout_ms"}

// pythonAdvice applies to kafka-python and aiokafka, which has taken over its names.
var pythonAdvice = map[Mistake]string{
	EarlyCommit:   "enable_auto_commit=False, and commit() after the work",
	ResetToLatest: "auto_offset_reset='earliest'",
	NoReset:       "auto_offset_reset='earliest'",
	NoFlush:       "flush()",
	IgnoredError:  "the future of send()",
	EarlyAnswer:   "the future of send()",
	WeakAcks:      "acks='all'",
	NoIdempotence: "enable_idempotence=True",
}

var aiokafka = Library{
	Title: "aiokafka", Announces: []string{"aiokafka"}, clientIDs: []string{"aiokafka"}, openings: []Opening{{0, 1, 5}},
	Settings: pythonSettings, Advice: pythonAdvice,
}

var kafkaPython = Library{
	Title: "kafka-python", Announces: []string{"kafka-python"}, clientIDs: []string{"kafka-python"},
	Settings: pythonSettings, Advice: pythonAdvice,
}
