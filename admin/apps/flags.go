package apps

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Flags are the flags that describe a fault: on the command line, in a drill and in the console.
type Flags struct {
	fault      Injection
	broker     string
	share      string
	rate       string
	delay, due time.Duration
	failover   time.Duration
	once       bool
}

// Define adds the flags to a set.
func (f *Flags) Define(flags *pflag.FlagSet) {
	flags.StringVar(&f.fault.Client, "client", "", "affect only clients with this client.id")
	flags.StringVar(&f.fault.Group, "group", "", "affect only members of this consumer group")
	flags.StringVar(&f.fault.Topic, "topic", "", "affect only produce and fetch requests for this topic")
	flags.StringVar(&f.broker, "broker", "", "with REQUEST: affect only requests to this broker, such as broker-2")
	flags.StringVar(&f.fault.Error, "error", "", "respond with this error, such as NOT_ENOUGH_REPLICAS")
	flags.BoolVar(&f.fault.Silent, "silent", false, "do not respond, but keep the connection open")
	flags.Var(human.NewDurationFlag(&f.delay, 0), "delay", "delay the requests by this time")
	flags.StringVar(&f.rate, "rate", "", "limit the produce and fetch traffic of each client per second, such as 1MB")
	flags.BoolVar(&f.fault.Corrupt, "corrupt", false, "with fetch: change a byte of the records, so that their checksum is wrong")
	flags.BoolVar(&f.fault.UnknownSchema, "unknown-schema", false, "with fetch: replace the schema id in the values of records by one that the schema registry does not know")
	flags.BoolVar(&f.fault.Redeliver, "redeliver", false, "with consumer: remove a member from its group when it commits, so that it gets the records since its last commit again")
	flags.Var(human.NewDurationFlag(&f.failover, 0), "failover",
		"with broker-N: time until its partitions get other leaders, as far as the clients can see "+
			"(default: the session timeout of a local cluster, otherwise 9s)")
	flags.BoolVar(&f.fault.After, "after", false, "let the broker process the request; only its response is lost or replaced")
	flags.StringVar(&f.share, "share", "100%", "share of the requests to affect, such as 20%")
	flags.Var((*timesFlag)(&f.fault.Times), "times", "maximum number of requests to affect (default: no limit)")
	flags.BoolVar(&f.once, "once", false, "same as --times 1")
	flags.Var(human.NewDurationFlag(&f.due, 0), "for", `end the fault after this time (default: until "kdrill heal")`)
}

// timesFlag refuses 0, which an [Injection] takes for no limit.
type timesFlag int

func (t *timesFlag) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return errors.New("must be a number of at least 1; leave it out for no limit")
	}
	*t = timesFlag(n)
	return nil
}

func (t *timesFlag) String() string { return strconv.Itoa(int(*t)) }
func (t *timesFlag) Type() string   { return "int" }

// Fault returns the fault that the flags describe. what is a request, a broker, Brokers or Consumer.
func (f *Flags) Fault(what string) (Injection, error) {
	fault := f.fault
	to := f.broker
	if strings.HasPrefix(what, "broker-") {
		if to != "" && to != what {
			return fault, fmt.Errorf("%s and --broker %s exclude each other: --broker needs the name of a request, such as produce", what, to)
		}
		to = what
	} else if what != Brokers {
		fault.Request = what
	}
	if to != "" {
		id, named := strings.CutPrefix(to, "broker-")
		n, err := strconv.ParseInt(id, 10, 32)
		if err != nil || n < 0 || !named {
			return fault, fmt.Errorf("there is no broker %q: name it as kdrill ps does, such as broker-2", to)
		}
		fault.Broker = new(int32(n))
	}
	share, err := strconv.Atoi(strings.TrimSuffix(f.share, "%"))
	if err != nil || share < 1 || share > 100 {
		return fault, fmt.Errorf("--share %s: must be 1%% to 100%%", f.share)
	}
	if share < 100 {
		fault.Share = share
	}
	if f.once {
		fault.Times = 1
	}
	if f.rate != "" {
		if fault.Rate, err = human.ParseBytes(f.rate); err != nil || fault.Rate == 0 {
			return fault, fmt.Errorf("--rate %s: must be a number of bytes per second, such as 1MB", f.rate)
		}
	}
	fault.Delay, fault.For = cmp.Or(int(f.delay.Milliseconds()), fault.Delay), cmp.Or(int(f.due.Milliseconds()), fault.For)
	fault.Failover = cmp.Or(int(f.failover.Milliseconds()), fault.Failover)
	return fault, fault.Check()
}

// ParseFault returns the fault that the words after "kdrill fail" describe.
func ParseFault(words []string) (Injection, error) {
	var f Flags
	set := pflag.NewFlagSet("fail", pflag.ContinueOnError)
	set.SetOutput(io.Discard)
	set.Usage = func() {}
	f.Define(set)
	if err := set.Parse(words); err != nil {
		return Injection{}, err
	}
	switch set.NArg() {
	case 0:
		return Injection{}, errors.New("the request or the broker is missing, such as produce or broker-2")
	case 1:
		return f.Fault(set.Arg(0))
	}
	const text = "one fault affects one type of request, or one broker: add another fault for %s"
	return Injection{}, fmt.Errorf(text, strings.Join(set.Args()[1:], " "))
}

// FlagsOf reads the fields of a fault that was posted to the HTTP API. They have the names and types of [Injection], or those of
// the flags: "delay_ms": 200
// or "delay": "200ms".
func FlagsOf(fields map[string]json.RawMessage) (*Flags, error) {
	f, set := &Flags{}, pflag.NewFlagSet("fail", pflag.ContinueOnError)
	f.Define(set)
	own, empty := map[string]json.RawMessage{}, true
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := string(fields[name])
		isText := json.Unmarshal(fields[name], &value) == nil
		empty = empty && (value == "" || value == "null")
		flagOnly := slices.Contains([]string{"delay", "for", "failover", "once", "unknown-schema", "times", "share"}, name)
		switch {
		case string(fields[name]) == "null" && flagOnly:
		case flagOnly, isText && value != "null" && slices.Contains([]string{"broker", "rate"}, name):
			if err := set.Lookup(name).Value.Set(value); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		default:
			own[name] = fields[name]
		}
	}
	if empty {
		return nil, errors.New(`it is empty: name a request, as in {"request": "produce"}, or "brokers" for all requests`)
	}
	text, err := json.Marshal(own)
	if err != nil {
		return nil, err
	}
	from := json.NewDecoder(bytes.NewReader(text))
	from.DisallowUnknownFields()
	return f, from.Decode(&f.fault)
}

// Posted returns the fault that the result of [FlagsOf] describes.
func (f Flags) Posted() (Injection, error) {
	what := cmp.Or(f.fault.Request, Brokers)
	f.fault.Request = ""
	return f.Fault(what)
}

// Line returns the command line that causes the fault.
func (f Injection) Line() shell.Line {
	what, broker := cmp.Or(f.Request, Brokers), ""
	if f.Broker != nil {
		broker = fmt.Sprintf("broker-%d", *f.Broker)
	}
	if f.Request == "" && broker != "" {
		what, broker = broker, ""
	}
	line := shell.Command("kdrill fail", what)
	for _, flag := range []struct{ name, value string }{{"--client", f.Client}, {"--group", f.Group}, {"--topic", f.Topic}, {"--broker", broker}, {"--error", f.Error}} {
		if flag.value != "" {
			line = line.With(flag.name, flag.value)
		}
	}
	for _, flag := range []struct {
		set  bool
		text string
	}{
		{f.Silent, "--silent"},
		{f.Delay > 0, "--delay " + millis(f.Delay)},
		{f.Rate > 0, fmt.Sprintf("--rate %d", f.Rate)},
		{f.Corrupt, "--corrupt"},
		{f.UnknownSchema, "--unknown-schema"},
		{f.Redeliver, "--redeliver"},
		{f.Failover > 0, "--failover " + millis(f.Failover)},
		{f.After, "--after"},
		{f.Share > 0, fmt.Sprintf("--share %d%%", f.Share)},
		{f.Times == 1, "--once"},
		{f.Times > 1, fmt.Sprintf("--times %d", f.Times)},
		{f.For > 0, "--for " + millis(f.For)},
	} {
		if flag.set {
			line = line.Add(flag.text)
		}
	}
	return line
}

func millis(n int) string { return (time.Duration(n) * time.Millisecond).String() }
