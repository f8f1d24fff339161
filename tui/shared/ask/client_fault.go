package ask

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// HurtClient opens a menu with faults for one application.
func HurtClient(d contract.Data, c apps.Client) []ui.Request {
	fault := func(f apps.Injection) func() []ui.Request {
		return func() []ui.Request { return askClientFault(d, c, f) }
	}
	writes, reads, member := "", "", ""
	if len(c.Writes) == 0 {
		writes = "it has written nothing"
	}
	if len(c.Reads) == 0 {
		reads = "it has read nothing"
	}
	if len(c.Groups) == 0 {
		member = "it is in no group"
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Menu{Title: "What happens to " + c.Name() + "?", Items: []ui.Key{
		{Does: "all brokers are down", Act: fault(apps.Injection{})},
		{Does: "a broker is down", Act: chooseBroker(d, c, apps.Injection{})},
		{Does: "a broker hangs", Act: chooseBroker(d, c, apps.Injection{Silent: true})},
		{Does: "its writes fail with an error", Label: "its writes fail", Not: writes, Act: chooseError(d, c, "produce")},
		{Does: "its reads fail with an error", Label: "its reads fail", Not: reads, Act: chooseError(d, c, "fetch")},
		{
			Does: "one write succeeds, but the response is lost", Label: "a write's response is lost", Not: writes,
			Act: fault(apps.Injection{Request: "produce", After: true, Times: 1}),
		},
		{Does: "it reads corrupt records", Not: reads, Act: fault(apps.Injection{Request: "fetch", Corrupt: true})},
		{
			Does: "it reads records with an unknown schema", Label: "it reads an unknown schema", Not: reads,
			Act: fault(apps.Injection{Request: "fetch", UnknownSchema: true}),
		},
		{Does: "its requests are slow", Act: func() []ui.Request { return []ui.Request{ui.Ask{Overlay: delayForm(d, c)}} }},
		{Does: "its group removes it", Not: member, Act: fault(apps.Injection{Request: apps.Consumer, Times: 1})},
	}}}}
}

// chooseBroker opens a menu of the brokers, and applies a fault to requests for the chosen one.
func chooseBroker(d contract.Data, c apps.Client, f apps.Injection) func() []ui.Request {
	return func() []ui.Request {
		if d.Snapshot == nil || len(d.Snapshot.Brokers) == 0 {
			return []ui.Request{ui.Toast{Text: "No broker is known yet.", Role: themes.Warn}}
		}
		menu := &ui.Menu{Title: "Brokers"}
		for _, b := range d.Snapshot.Brokers {
			to := f
			to.Broker = &b.ID
			act := func() []ui.Request { return askClientFault(d, c, to) }
			menu.Items = append(menu.Items, ui.Key{Does: admin.NodeName(b.ID), Act: act})
		}
		return []ui.Request{ui.Ask{Overlay: menu}}
	}
}

// chooseError opens a menu of the errors that a broker may return for a request.
func chooseError(d contract.Data, c apps.Client, request string) func() []ui.Request {
	return func() []ui.Request {
		menu := &ui.Menu{Title: "Errors"}
		for _, name := range apps.Errors(request) {
			f := apps.Injection{Request: request, Error: name}
			menu.Items = append(menu.Items, ui.Key{Does: name, Act: func() []ui.Request { return askClientFault(d, c, f) }})
		}
		return []ui.Request{ui.Ask{Overlay: menu}}
	}
}

func delayForm(d contract.Data, c apps.Client) *form.Form {
	read := func(v form.Values) (apps.Injection, error) {
		by, err := human.ParseDuration(v.Get("by"))
		if err != nil || by < time.Millisecond {
			return apps.Injection{}, errors.New("this is not a time such as 500ms or 2s")
		}
		f := apps.Injection{Delay: int(by.Milliseconds())}
		return f, f.Check()
	}
	return form.New(form.Form{
		Title: "Slow the requests of " + c.Name(), Verb: "continue",
		Fields: []form.Field{{
			Name: "by", Value: "500ms", Proposed: true, Width: form.QuantityWidth, Help: "the delay of each request, such as 500ms or 2s",
			Check: func(v string) error { _, err := read(form.Values{"by": v}); return err },
		}},
		Line: func(v form.Values) string {
			f, _ := read(v)
			f.Client = c.Name()
			return d.Line(f)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			f, err := read(v)
			return askClientFault(d, c, f), err
		},
	})
}

// askClientFault asks before it applies a fault to a client.
func askClientFault(d contract.Data, c apps.Client, f apps.Injection) []ui.Request {
	f.Client = c.Name()
	text := f.String()
	body := ui.Wrap(themes.Text, strings.ToUpper(text[:1])+text[1:]+".", 70)
	others := slices.DeleteFunc(slices.Clone(d.Apps.Clients), func(o apps.Client) bool {
		return o.Connections == 0 || o.Client != f.Client && o.Application != f.Client
	})
	var warnings []ui.Caution
	if len(others) > 1 {
		warnings = []ui.Caution{{Text: fmt.Sprintf("%d clients have this name, and all of them are affected.", len(others))}}
	}
	body = append(body, ui.Wrap(themes.Dim, ui.Keyed("The cluster and other applications are not affected. {U} ends the fault."), 70)...)
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
		Title: "Cause a fault for " + f.Client, Warnings: warnings, Body: body, Same: d.Line(f),
		Choices: []ui.Choice{{Name: "Cause it", Danger: true, Act: f}},
	}}}
}
