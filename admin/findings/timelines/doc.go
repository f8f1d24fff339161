// Package timelines has the cases of the rules for findings. It only has tests.
//
// A case in testdata describes a cluster, what happens to it, and the lines that "kdrill status" must show:
//
//	case bad-record: one bad record stops one partition
//	twin commits-by-size
//	     topic orders
//	     group billing
//	0s   group billing stops-in=orders/1
//	want first    1m stuck billing "orders/1"
//	want 5s,1m,5m 2m STUCK billing "group skip"
//
// The test plays it in virtual time, on a model that answers Kafka's requests in memory. The real client, observer and rules look at
// the model in four ways: "first" calls have no history, and the calls every "5s", "1m" and "5m" each continue the stored snapshot of
// the call before. The long tests follow healthy cases four times as far. Each way has a goroutine, and a mutex guards the model.
//
//	go test ./admin/findings/timelines -run Timelines/bad-record -v    # prints each change of the lines
//
// # Events
//
//	[TIME [every PERIOD]] NOUN [NAME] SETTING...
//
// The incident begins at 0s. A line without a time applies from the beginning: half an hour earlier, or at the earliest event. The
// nouns are cluster, broker, topic, group, acl, quota and connector. The first line with a name creates its object, and old-{200}
// stands for 200 names. A setting with a dot is a config of Kafka. The method "settings" of each noun lists the others. By default,
// a cluster has one broker, a topic has three partitions with 4 records a second each, and a group keeps up with the topic "orders".
//
// # Expectations
//
//	want WAYS TIME KIND SUBJECT ["TEXT"] [!"TEXT"] [on-top]
//	want WAYS TIME nothing ["TEXT"]
//	may  WAYS TIME KIND SUBJECT ["TEXT"]
//	until TIME
//	lasts FROM [TO]
//	fades FROM [TO]
//	trails FROM [TO]
//
// WAYS is a list, "history" for all but the first calls, or "all". An urgent KIND is in capitals. "want" applies to the first call
// from TIME on. Each TEXT must be in the line's summary, evidence, advice or command, or with "!" in none. For "nothing", it must be
// in the list of what was not judged. "may" tolerates a line from TIME on, or within FROM..TO. "until" makes all ways last at least
// so long.
//
// Every call is checked. A wanted line may appear from 0s on, and as a risk before it is urgent. Any other line is wrong, and so is a
// destructive command that no TEXT names, and a broken cluster without an urgent line. The findings, the reader states and the trends
// of a group must not contradict each other.
//
// A case with a "twin" is an incident, and needs an expectation for each way. Its twin is a healthy case that resembles it.
//
// # The sweep
//
// TestSweep makes a first call every 5 s for seven minutes, and compares each with what the model really did. A seed chooses the
// moments, and a burst, a restart or a deployment before the incident. Without KDRILL_REQUIRE_CLIENTS, it makes a few fixed
// calls in a quarter of the cases.
//
//   - A healthy case has no line that its first calls do not tolerate.
//   - A wanted subject stays named once it is named, and stays urgent once it is urgent.
//   - Its beginning, and the times and durations in its texts, are within 15 s of the truth. Its rates are within 15 %.
//   - A later call knows as much as a first call at the same moment. Each incident has a fixed series of later calls, one a minute.
//
// Two further sweeps make first calls for an hour, and while searches by time fail. Such calls lack evidence, so they may name less
// than an earlier call. Their lines, times and rates are checked; the times of an old incident are within 3 % of its age.
//
// The incident lasts from 0s on, unless lines with "lasts" state its periods. "fades" marks a known miss: a first call then lacks
// the evidence, so it may name less than an earlier one. Its lines, times and rates are still checked. "trails" marks a known miss
// of later calls, which may then name less than a first call.
package timelines
