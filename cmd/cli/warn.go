package cli

import (
	"fmt"
	"slices"
	"sync"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
)

// warnOnce returns a function that prints each warning once. Several goroutines may call it.
func warnOnce(w *Streams) func(string) {
	var mu sync.Mutex
	printed := map[string]bool{}
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if !printed[text] {
			printed[text] = true
			fmt.Fprintf(w.Err, "kdrill: %s\n", text)
		}
	}
}

// Warn prints to standard error the reasons for missing values: silent brokers, failed requests, and a read's omissions.
func (a *App) Warn(s *admin.Snapshot, omissions ...listing.Omission) {
	var lines []string
	warn := func(line string) { lines = append(lines, line) }
	silent := false
	for _, b := range s.Brokers {
		switch {
		case s.Removed(&b):
		case b.Error != "":
			silent = true
			warn(admin.NodeName(b.ID) + " " + b.Error)
		case !b.Registered:
			warn(admin.NodeName(b.ID) + " is currently not a member of the cluster")
		}
	}
	if silent && a.Foreign() {
		warn("to find out why, use kdrill doctor " + a.TargetFlags())
	}
	if s.Mode == admin.ModeKRaft && s.Controller < 0 && !s.ControllerUnknown() {
		warn("no controller answers: these values may be old, and changes will fail")
	}
	if why := s.WhyGroupsMayBeMissing(); why != "" && !s.GroupsAt.IsZero() {
		warn("groups may be missing, because " + why)
	}
	for _, g := range s.Groups {
		if g.Error != "" {
			warn("group " + g.ID + ": " + g.Error)
		}
	}

	unread := s.WhyUnread("")
	for _, line := range unread {
		warn("unknown: " + line)
	}
	for _, o := range omissions {
		if !slices.Contains(unread, o.Reason) {
			warn(o.Reason)
		}
	}
	printOnce := warnOnce(&a.Streams)
	for _, line := range kclient.FoldDenials(lines) {
		printOnce(a.Grants(line))
	}
}

// Grants names the user in the commands of a text that grant permissions.
func (a *App) Grants(text string) string {
	if !a.Foreign() {
		return text
	}
	return kclient.WithUser(a.Settings().User, text)
}
