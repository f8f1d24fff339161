package apps

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/internal/spelling"
)

// most is a day in milliseconds.
const most = 24 * 60 * 60 * 1000

// effect is one of the things that can happen to requests.
type effect struct {
	name string
	set  bool
	only []string // the requests to which it can happen; nil for all
}

func (f *Injection) effects() []effect {
	return slices.DeleteFunc([]effect{
		{"error", f.Error != "", nil},
		{"silent", f.Silent, nil},
		{"delay", f.Delay > 0, nil},
		{"rate", f.Rate > 0, []string{"produce", "fetch"}},
		{"corrupt", f.Corrupt, []string{"fetch"}},
		{"unknown-schema", f.UnknownSchema, []string{"fetch"}},
	}, func(e effect) bool { return !e.set })
}

// Check returns an error of one sentence if the fault is invalid. It replaces the name of an error by the one that the proxy uses.
func (f *Injection) Check() error {
	f.Error = strings.ToUpper(f.Error)
	if f.Error == "NOT_LEADER_OR_FOLLOWER" { // Apache's newer name
		f.Error = kerr.NotLeaderForPartition.Message
	}
	_, known := kinds[f.Request]
	switch {
	case f.Request != "" && !known && f.Request != Consumer:
		return fmt.Errorf("there is no request %s: %s", f.Request, spelling.Meant(f.Request, append(Requests(), Consumer)))
	case f.Topic != "" && !slices.Contains([]string{"", "produce", "fetch"}, f.Request):
		return fmt.Errorf("topic cannot be combined with %s: only produce and fetch requests are about a topic", f.Request)
	case f.Redeliver && f.Request != Consumer:
		return fmt.Errorf("redeliver needs %s, as in kdrill fail consumer --group mail --redeliver", Consumer)
	case f.Share < 0 || f.Share > 100:
		return errors.New("the share must be 1% to 100%")
	case f.Failover != 0 && !f.Kills():
		return errors.New("failover needs a broker that seems dead to all requests, as in kdrill fail broker-2 --failover 5s")
	case f.Delay < 0 || f.Delay > most || f.For < 0 || f.For > most || f.Failover < 0 || f.Failover > most:
		return errors.New("times must be at most one day")
	case f.Times < 0:
		return errors.New("the number of requests must be positive")
	case f.Rate < 0:
		return errors.New("the rate must be positive")
	}
	return f.checkEffect()
}

func (f *Injection) checkEffect() error {
	set := f.effects()
	if len(set) > 1 {
		return fmt.Errorf("%s and %s exclude each other", set[0].name, set[1].name)
	}
	if f.Request == Consumer && (len(set) > 0 || f.After) {
		return fmt.Errorf("a fault for a %s removes it from its group: it has no other effect", Consumer)
	}
	if len(set) == 0 {
		return nil
	}
	e := set[0]
	switch {
	case e.only != nil && f.Request != "" && !slices.Contains(e.only, f.Request):
		return fmt.Errorf("%s cannot be combined with %s: use %s", e.name, f.Request, strings.Join(e.only, " or "))
	case f.After && !f.Silent && f.Error == "":
		return fmt.Errorf("after cannot be combined with %s: it needs error or silent, or closes the connection", e.name)
	case f.Error == "":
		return nil
	case f.Request == "":
		return errors.New("an error needs the name of a request, such as produce")
	case kinds[f.Request].errors == nil:
		return fmt.Errorf("no error can be returned for %s: its connection can be closed, delayed or left without a response", f.Request)
	case !slices.Contains(Errors(f.Request), f.Error):
		return fmt.Errorf("brokers do not return %s for %s: %s", f.Error, f.Request, spelling.Meant(f.Error, Errors(f.Request)))
	}
	return nil
}
