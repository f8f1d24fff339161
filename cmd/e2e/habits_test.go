package e2e

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"kdrill/cmd"
	"kdrill/cmd/habits"
	"kdrill/internal/testkit/need"
)

func adviceFor(line string) string {
	line, hasInput := strings.CutPrefix(line, "| ")
	return habits.Advise(cmd.Commands, strings.Fields(line), hasInput, errors.New("refused")).Error()
}

func TestARefusedLineGetsTheLineThatWasMeant(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	const lines = `-b kafka1:9092 -L => topics -b kafka1:9092
topics --bootstrap-servers a:1,b:2 --list => topics --bootstrap-server a:1,b:2
bin/kafka-topics.sh --create --topic=orders --partition 3 => topic create orders --partitions 3
topics --describe --under-replicated-partitions => status
topics create x retention.ms=1d => topic create x --config retention.ms=1d
list topic => topic list
consume --topic orders --max-messages 1 => consume orders --max 1
configs --alter --entity-type groups --entity-name jobs --add-config a=b => group alter jobs --config a=b
consumer-groups --group billing --reset-offsets --to-current --all-topics --export => group reset billing --export
consumer-groups --group billing --reset-offsets --from-file f.csv --execute => group reset billing --from-file f.csv
nodes => ps
nodes -o json => ps -o json
node ls => ps
get nodes => ps
nodes -b kafka1:9092 => brokers --bootstrap-server kafka1:9092
list nodes --context prod => brokers --context prod
cluster-id => doctor
zondes => znodes
describe orders => topic describe orders
describe group billing => group describe billing
delete-topic x --force => topic delete x
topcs kafka1:9092 => topics --bootstrap-server kafka1:9092
tail orders --limit 50 => tail orders --max 50
kafka-consumer-groups.sh --delete --group billing => group delete billing
start --brokers 3 => up --brokers 3
down rehearsal --purge --yes => down --cluster rehearsal --purge --yes
down broker-1 => stop broker-1
tail orders --from-begining --max-mesages 1 => tail orders --from-beginning --max 1
tail -t orders -o -5 -qe => tail orders -n 5
tail orders -f %k:%s => tail orders --format %k:%s
-C -t orders -c1 -J => tail orders --from-beginning --max 1 -o json
-C -t orders -o s@1700000000000 -o e@1700000060000 => tail orders --since 1700000000000 --until 1700000060000
-C -t orders -o e@1700000060000 -c 2 => tail orders --from-beginning --until 1700000060000 --max 2
-C -t orders -o 7 => tail orders --offset 7 -p 0
-P -l records.txt -t orders => produce orders < records.txt
-G billing orders => consume orders --group billing -f
-G billing orders -e => consume orders --group billing
-C -G billing orders -o stored -X auto.offset.reset=earliest -c 3 => consume orders --group billing -f --max 3
consume orders --consumer-group billing => consume orders --group billing
consume orders -g billing => consume orders --group billing
tail orders -X group.id=billing => consume orders --group billing
kafka-console-consumer.sh --topic orders --group billing --from-beginning => consume orders --group billing
tail --group billing => tail --unread-by billing
tail orders --count => consume orders --count
tail orders --count 5 => tail orders --max 5
-t orders => tail orders --from-beginning
| -t orders => produce orders
| -t orders -Z -K: => produce orders --null-marker NULL -K :
| -C -t orders => tail orders --from-beginning
-Q -t orders:0:1700000000000 => tail orders -p 0 --since 1700000000000 --max 1
-Q -t orders:0:-1 => topic describe orders
-L -t orders => topic describe orders
-P -t orders -K: -H a=b -z lz4 => produce orders -K : -H a=b --compression lz4
-P -t orders -k fixed => produce orders -k fixed
-P photo.png -t orders => produce orders --input whole < photo.png
console-producer --topic orders --property key.separator=, --property parse.key=true => produce orders -K ,
consumer-groups --group billing --reset-offsets --shift-by -2 => group reset billing --dry-run --shift-by -2
group reset billing --to-earliest --execute => group reset billing --to-earliest
configs --alter --topic a --add-config b=1,c=[x,y] => topic alter a --config b=1 --config c=x,y
configs --describe --entity-type clients --entity-type users --entity-name app --entity-default => quotas --client app --user-defaults
configs --entity-type brokers --entity-name 1 --describe => broker describe 1
reassign-partitions --reassignment-json-file p.json --execute => topic move --file p.json
acls --remove --cluster --operation Create => acl delete --kafka-cluster --operation Create
leader-election --election-type UNCLEAN --topic orders --partition 0 => elect orders/0 --unclean`
	for line := range strings.SplitSeq(lines, "\n") {
		typed, want, _ := strings.Cut(line, " => ")
		if got := adviceFor(typed); !strings.Contains(got+"\n", "Try:\n  kdrill "+want+"\n") {
			t.Errorf("%s: got %s\nwant %s", typed, got, want)
		}
	}
	if got := adviceFor("-C -t orders -o -2"); !strings.Contains(got, "all partitions together") {
		t.Errorf("the last records of each partition: got %s", got)
	}
	if got := adviceFor("produce orders --value it's"); !strings.Contains(got, `echo 'it'\''s' | kdrill produce orders`) {
		t.Errorf("a record as a flag: got %s", got)
	}
}

// A line that lacks a part of the typed one could change more than the user wants.
func TestALineWithoutAnEquivalentGetsNoneToCopy(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{
		"topic delete orders --frobnicate --force": "unknown flag: --frobnicate for kdrill topic delete",
		"down a b --purge":                         "refused",
		"down a --cluster b --purge":               "refused",
		"down broker-1 --purge":                    "kdrill down --help",
		"stop --broker 1":                          "kdrill stop --help",
		"start --broker 3":                         "kdrill start --help",
		"top broker-1":                             "kdrill help",
		"elect orders/0 --uclean":                  "kdrill elect --help",
		"consumer from orders":                     "kdrill tail --help",
		"tail orders --limit 5 -o yaml":            "kdrill tail --help",
		"delete orders --yes":                      "name the kind",
		"reassign-partitions --cancel --reassignment-json-file p.json":    "cancels all moves",
		"elect --election-type unclean --topic orders":                    "name each partition",
		"groups --group a --reset-offsets --to-latest --export --execute": "--export changes nothing",
		"groups --delete --all-groups":                                    "name the groups",
		"-L -X sasl.password=hunter22":                                    "--command-config",
		"configs --user a --add-config SCRAM-SHA-256=[password=hunter22]": "kdrill user set",
	} {
		if got := adviceFor(typed); !strings.Contains(got, want) || strings.Contains(got, "Try:") || strings.Contains(got, "hunter22") {
			t.Errorf("%s: got %s\nwant %s", typed, got, want)
		}
	}
	if got := habits.Advise(cmd.Commands, []string{"heal", ""}, false, errors.New("refused")); got.Error() != "refused" {
		t.Errorf("an empty word: got %v", got)
	}
	if got := adviceFor("znodes --zookeeper-auth digest:admin:hunter22 --limt 3"); strings.Contains(got, "hunter22") {
		t.Errorf("the password is repeated: %s", got)
	}
}

func TestAnUnexpectedArgumentIsNeverWritten(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{
		"produce orders payments", "produce orders kafka1:9092", "produce orders habits_test.go", "send orders hello",
		"produce --topic orders payments", "produce orders payments --value paid", "produce --value paid", "-P -t orders a.png b.png",
	} {
		if got := adviceFor(typed); strings.Contains(got, "Try:") {
			t.Errorf("%s: got %s\nwant no line to copy", typed, got)
		}
	}
	if got := adviceFor("produce orders --value habits_test.go"); !strings.Contains(got, "echo habits_test.go | kdrill produce orders") {
		t.Errorf("a value that is also the name of a file: got %s", got)
	}
}

func TestAdviceNeverDeletesTheWholeForAPart(t *testing.T) {
	t.Parallel()
	forms := []string{
		"NOUN alter-PART x --VERB y", "VERB PART x", "VERB NOUN PART x", "VERB NOUN-PART x",
		"NOUN PART --VERB --NOUN x", "VERB-NOUN x PART",
		"PART --NOUN x --VERB", "NOUNs --NOUN x --VERB PART", "NOUN VERB PART --NOUN x", "NOUN VERB-PART x", "NOUNs VERB x --PART y",
	}
	for _, part := range []string{"topic configs", "topic records", "topic partition", "group offsets", "group member"} {
		noun, part, _ := strings.Cut(part, " ")
		for _, verb := range []string{"delete", "remove"} {
			for _, form := range forms {
				typed := strings.NewReplacer("NOUN", noun, "VERB", verb, "PART", part).Replace(form)
				got := strings.TrimSuffix(adviceFor(typed), " delete --help shows its arguments and flags")
				if strings.Contains(got, "kdrill "+noun+" delete ") || strings.Contains(got, "kdrill down") {
					t.Errorf("%s: got %s\nwant no deletion", typed, got)
				}
			}
		}
	}
}

func TestAdviceForGeneratedLinesParsesAndSkipsNoQuestion(t *testing.T) {
	t.Parallel()
	commands := strings.Split("topics,topic rm,delete group,group reset,consumer-groups,reassign,acls,stop,restart,down,consume,elect", ",")
	subjects := []string{"", "name1", "--topic name1", "--delete --group name1", "--reset-offsets --to-latest --group name1"}
	for _, command := range commands {
		for _, subject := range subjects {
			for _, flag := range []string{"--execute", "--forc", "--yess", "--json"} {
				checkAdvice(t, command+" "+subject+" "+flag)
			}
		}
	}
}

func checkAdvice(t *testing.T, typed string) {
	t.Helper()
	advice := adviceFor(typed)
	if words := strings.Fields(advice); slices.Contains(words, "--yes") || slices.Contains(words, "--force") {
		t.Errorf("%s: got %s\nwant no flag that skips a question", typed, advice)
	}
	_, line, hasLine := strings.Cut(advice, "Try:\n  kdrill ")
	if !hasLine {
		return
	}

	line, _, _ = strings.Cut(line, "\n")
	if strings.Contains(typed, "name1") && !strings.Contains(line, "name1") {
		t.Errorf("%s: got %s, which lacks the name", typed, line)
	}
	c, rest, err := cmd.Commands().Find(strings.Fields(line))
	if err = errors.Join(err, c.ParseFlags(rest), c.ValidateArgs(c.Flags().Args()), c.ValidateFlagGroups()); err != nil {
		t.Errorf("%s: got %s, which is refused: %v", typed, line, err)
	}
}

func TestTheExamplesOfTheHelpNeedNoCorrection(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	for _, noun := range cmd.Commands().Commands() {
		for _, c := range append(noun.Commands(), noun) {
			for example := range strings.Lines(c.Example) {
				line, isPlain := strings.CutPrefix(example, "  kdrill ")
				if isPlain && !strings.ContainsAny(line, `|<>'"#$\`) && adviceFor(line) != "refused" {
					t.Errorf("%s: %s", line, adviceFor(line))
				}
			}
		}
	}
}
