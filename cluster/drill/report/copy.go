package report

import (
	"slices"
	"strings"

	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// qualifications returns the end of the verdict's line for a copy: what it assumes, and which differences the user has accepted.
func qualifications(r play.Run) (text string) {
	var assumed, accepted []string
	for _, c := range r.Cases {
		for _, d := range c.Differences {
			subject := string(d.Kind)
			if d.IsAcceptedByName {
				subject = strings.Join(d.Names, ", ")
			}
			switch {
			case d.Effect == fidelity.Assumed && !slices.Contains(assumed, d.Assumption):
				assumed = append(assumed, d.Assumption)
			case d.Effect == fidelity.Accepted && !slices.Contains(accepted, subject):
				accepted = append(accepted, subject)
			}
		}
	}
	if len(assumed) > 0 {
		text += "; assumed: " + strings.Join(assumed, "; ")
	}
	if len(accepted) > 0 {
		text += "; accepted: " + human.And(accepted)
	}
	return text
}

// Coverage returns what a passed case shows on a copy, or "" if no case has passed on one.
func Coverage(r play.Run) string {
	hasHeld := slices.ContainsFunc(r.Cases, func(c play.Case) bool { return c.Outcome == measure.Held })
	if len(r.Differences) == 0 || !hasHeld {
		return ""
	}
	untried := []string{"load", "slow disks", "certificates", "your applications"}
	for _, d := range r.Differences {
		switch {
		case d.Kind != fidelity.OtherListeners:
		case len(d.Names) == 0:
			untried = slices.Insert(untried, 0, "the addresses of the original's listeners")
		default:
			untried = slices.Insert(untried, 0, "the addresses of listener "+strings.Join(d.Names, " and of listener "))
		}
	}
	return "A copy tests leaders, ISR and quorum. Not tried: " + human.And(untried) + "."
}

// differences returns a line for each difference of the copy on which a run took place.
func differences(r play.Run) (lines []string) {
	if coverage := Coverage(r); coverage != "" {
		lines = append(lines, coverage)
	}
	for _, d := range r.Differences {
		lines = append(lines, string(d.Kind)+": "+d.String())
	}
	return lines
}

// WhyLines returns the reasons of all rows. One that several cases have from a difference of their copy appears once.
func WhyLines(r play.Run, rows []Row) (lines []string) {
	cases := map[string][]string{} // by reason
	var shared []string
	for _, c := range r.Cases {
		for _, d := range c.Differences {
			if why := d.Reason(); slices.Contains(c.Why, why) && !slices.Contains(cases[why], c.Name) {
				if cases[why] = append(cases[why], c.Name); len(cases[why]) == 2 {
					shared = append(shared, why)
				}
			}
		}
	}
	for _, row := range rows {
		for _, why := range slices.Concat(row.Why, row.Clients) {
			if !slices.ContainsFunc(shared, func(reason string) bool { return strings.HasSuffix(why, reason) }) {
				lines = append(lines, row.Case+": "+why)
			}
		}
	}
	for _, why := range shared {
		lines = append(lines, human.Plural(len(cases[why]), "case")+": "+why)
	}
	return lines
}
