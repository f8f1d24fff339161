package cmd

import (
	"fmt"
	"sync"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// warnOnce returns a function that prints each warning once. Several goroutines may call it.
func (w *streams) warnOnce() func(string) {
	var mu sync.Mutex
	printed := map[string]bool{}
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if !printed[text] {
			printed[text] = true
			fmt.Fprintf(w.err, "kdrill: %s\n", text)
		}
	}
}

// warn prints to standard error the reasons for missing values: silent brokers and failed requests.
func (a *app) warn(s *admin.Snapshot) {
	silent := false
	for _, b := range s.Brokers {
		switch {
		case s.Removed(&b):
		case b.Error != "":
			silent = true
			fmt.Fprintf(a.err, "kdrill: broker-%d %s\n", b.ID, b.Error)
		case !b.Registered:
			fmt.Fprintf(a.err, "kdrill: broker-%d is currently not a member of the cluster\n", b.ID)
		}
	}
	if silent && a.foreign() {
		fmt.Fprintf(a.err, "kdrill: to find out why, use kdrill doctor %s\n", a.targetFlags())
	}
	if s.Mode == admin.ModeKRaft && s.Controller < 0 && !s.ControllerUnknown() {
		fmt.Fprintln(a.err, "kdrill: no controller answers: these values may be old, and changes will fail")
	}
	for _, g := range s.Groups {
		if g.Error != "" {
			fmt.Fprintf(a.err, "kdrill: group %s: %s\n", g.ID, g.Error)
		}
	}
	for _, line := range s.WhyUnread("") {
		fmt.Fprintf(a.err, "kdrill: unknown: %s\n", a.grants(line))
	}
}

// grants names the user in the commands of a text that grant permissions.
func (a *app) grants(text string) string {
	if !a.foreign() {
		return text
	}
	return kclient.WithUser(a.settings().User, text)
}
