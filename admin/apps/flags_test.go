package apps

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// A fault has one grammar: the words that describe it are also its command line.
func TestFaultsHaveOneGrammar(t *testing.T) {
	broker := int32(2)
	for line, want := range map[string]Injection{
		"broker-2 --client billing": {Broker: &broker, Client: "billing"},
		"produce --topic orders --error NOT_ENOUGH_REPLICAS --share 20% --for 30s": {Request: "produce", Topic: "orders", Error: "NOT_ENOUGH_REPLICAS", Share: 20, For: 30_000},
		"broker-2 --silent --failover 5s":                                          {Broker: &broker, Silent: true, Failover: 5000},
		"produce --broker broker-2 --once":                                         {Request: "produce", Broker: &broker, Times: 1},
		"brokers --client billing --silent":                                        {Client: "billing", Silent: true},
		"end-txn --after --once":                                                   {Request: "end-txn", After: true, Times: 1},
		"fetch --group mail --delay 200ms":                                         {Request: "fetch", Group: "mail", Delay: 200},
		"fetch --topic orders --corrupt":                                           {Request: "fetch", Topic: "orders", Corrupt: true},
		"fetch --unknown-schema":                                                   {Request: "fetch", UnknownSchema: true},
		"produce --rate 1000000":                                                   {Request: "produce", Rate: 1_000_000},
		"consumer --redeliver --once":                                              {Request: Consumer, Redeliver: true, Times: 1},
		"heartbeat --silent --times 3":                                             {Request: "heartbeat", Silent: true, Times: 3},
	} {
		f, err := ParseFault(strings.Fields(line))
		if err != nil || !reflect.DeepEqual(f, want) {
			t.Errorf("%s: %+v, %v", line, f, err)
		}
		if got := f.Line().String(); got != "kdrill fail "+line {
			t.Errorf("%s has the line %s", line, got)
		}
	}
	for line, want := range map[string]string{
		"--once":                     "the request or the broker is missing",
		"produce fetch":              "add another fault for fetch",
		"broker-two":                 `there is no broker "broker-two"`,
		"produce --share 0%":         "must be 1% to 100%",
		"produce --rate 0":           "must be a number of bytes",
		"produce --sometimes":        "unknown flag",
		"produce --failover 5s":      "failover needs a broker that seems dead",
		"broker-2 --broker broker-1": "exclude each other",
		"produce --broker 2":         `there is no broker "2"`,
		"produce --error ENOENT":     "brokers do not return ENOENT for produce",
	} {
		if _, err := ParseFault(strings.Fields(line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", line, err, want)
		}
	}
}

func TestZeroNeverMeansAllRequests(t *testing.T) {
	if f, err := ParseFault([]string{"produce", "--times", "0"}); err == nil {
		t.Errorf("--times 0 is %s", f)
	}
	for body, want := range map[string]string{
		`"times": 0`: "", `"share": 0`: "", `"times": 3`: "at most 3", `"share": 20`: "20% of them", `"times": null`: "connection",
	} {
		var fields map[string]json.RawMessage
		if err := json.Unmarshal([]byte(`{"request": "produce", `+body+`}`), &fields); err != nil {
			t.Fatal(err)
		}
		var fault Injection
		flags, err := FlagsOf(fields)
		if err == nil {
			fault, err = flags.Posted()
		}
		if (err != nil) != (want == "") || !strings.HasSuffix(fault.String(), want) {
			t.Errorf("%s: got %s, %v, want %q", body, fault, err, want)
		}
	}
}
