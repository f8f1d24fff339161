package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/operate"
	"kdrill/cluster/recording/examine"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/userfile"
)

// Finding is a finding in the output of a command.
type Finding struct {
	admin.Finding
	Command string `json:"command,omitempty"`  // a command line that carries out the advice
	Muted   bool   `json:"muted,omitempty"`    // whether the user has muted the problem
	MutedBy string `json:"muted_by,omitempty"` // the pattern that mutes it
}

// changingCommand matches the commands in the advice of findings that a read-only context refuses.
var changingCommand = lazy.Regexp(
	`\b(acl add|broker retire|connector restart|group reset|quota set|topic (alter|move)|transaction terminate)\b`)

// SelectFindings returns the findings that match, with their commands. On a read-only context, advice says how to allow its changes.
func SelectFindings(a *cli.App, j admin.Judgement, mutes listing.Mutes, match func(*admin.Finding) bool) []Finding {
	all := []Finding{}
	for i := range j.Findings {
		f := Finding{Finding: j.Findings[i]}
		if !match(&f.Finding) {
			continue
		}
		f.MutedBy = mutes.Match(&f.Finding)
		f.Muted = f.MutedBy != ""
		f.Advice = a.Advice(f.Advice)
		if o := operate.RemedyFor(&f.Finding); o != nil {
			f.Command = o.Line().Add(cli.FlagsFor(&a.Connection, "group")).String()
		}
		if a.Named != nil && a.Named.Locked() && (f.Command != "" || changingCommand().MatchString(f.Advice)) {
			f.Advice = strings.TrimSpace(fmt.Sprintf("%s (Cluster %s is read-only: %s)", f.Advice, a.Context, a.Unlock()))
		}
		all = append(all, f)
	}
	return all
}

// foldFindings returns the lines for the findings that are not muted.
func foldFindings(all []Finding) (lines []Finding) {
	var unmuted []*admin.Finding
	commands := map[string]string{}
	for i := range all {
		if f := &all[i]; !f.Muted {
			unmuted = append(unmuted, &f.Finding)
			commands[f.Key()] = f.Command
		}
	}
	for _, f := range listing.Fold(unmuted) {
		lines = append(lines, Finding{Finding: *f, Command: commands[f.Key()]})
	}
	return lines
}

// describeStoppedWork names the first subjects whose work stands still, or returns "".
func describeStoppedWork(s *admin.Snapshot, all []Finding) string {
	const most = 3
	var subjects []string
	for _, f := range all {
		subject := nameStoppedWork(s, &f.Finding)
		if f.Stopped && !f.Muted && f.Kind.Subject() != admin.OfBroker && !slices.Contains(subjects, subject) {
			subjects = append(subjects, subject)
		}
		if len(subjects) > most {
			subjects[most] = "others"
			break
		}
	}
	if len(subjects) == 0 {
		return ""
	}
	return plain.Line(human.And(subjects))
}

// nameStoppedWork names only the unread part of a group that works elsewhere. s may be nil.
func nameStoppedWork(s *admin.Snapshot, f *admin.Finding) string {
	if f.Kind == admin.Unreachable && f.Subject == rules.Addresses {
		return "their clients"
	}
	if s == nil || f.Kind != admin.Unconsumed || f.Record == nil {
		return f.Subject
	}

	g, exists := s.Group(f.Subject)
	switch {
	case !exists || !g.HasReaders():
		return f.Subject
	case g.HasReadersIn(g.Of(f.Record.Topic)):
		return "some reads of " + f.Record.Topic + " by " + f.Subject
	}
	return "the reads of " + f.Record.Topic + " by " + f.Subject
}

// countFindings counts the lines for the findings that are not muted.
func countFindings(all []Finding) (urgent, risks int) {
	for _, f := range foldFindings(all) {
		if f.Urgent {
			urgent++
		} else {
			risks++
		}
	}
	return urgent, risks
}

// describeMuted lists the patterns that mute findings, with the number of findings of each wildcard.
func describeMuted(all []Finding) string {
	counts := map[string]int{}
	var patterns []string
	for _, f := range all {
		if f.Muted && !slices.Contains(patterns, f.MutedBy) {
			patterns = append(patterns, f.MutedBy)
		}
		if f.Muted && f.MutedBy != listing.Pattern(f.Finding) {
			counts[f.MutedBy]++
		}
	}
	for i, pattern := range patterns {
		if n := counts[pattern]; n > 0 {
			patterns[i] += " (" + human.Plural(n, "finding") + ")"
		}
	}
	return strings.Join(patterns, ", ")
}

// DescribeUnjudged returns what cannot be judged, and how to get a history if that would help. It does not advise another call,
// because that continues the history only if it follows soon.
func DescribeUnjudged(a *cli.App, lines []string, neededHistory time.Duration, s *admin.Snapshot) string {
	if len(lines) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\nnot checked:\n")
	for _, line := range kclient.FoldDenials(lines) {
		b.WriteString("  " + plain.Line(a.Grants(line)) + "\n")
	}
	if neededHistory > 0 && s.Observed.IsZero() && a.Foreign() {
		period := human.Compact(human.SteadyAge(max(neededHistory, rules.ObserveFor)))
		fmt.Fprintf(&b, "  For more history, add --observe %s, or start %s.\n", period, a.Command("kdrill record"))
	}
	return b.String()
}

// ReadFindings reads the cluster with findings. With a time, it observes the cluster for so long first.
func ReadFindings(
	ctx context.Context, a *cli.App, client *kclient.Client, interest interests.Interest, d time.Duration,
) (examine.Reading, error) {
	if d < 0 {
		return examine.Reading{}, cli.Usagef("--observe %s: must not be negative", d)
	}
	warnOfEdit(ctx, a)
	c := Examined(ctx, a, client)
	if d > 0 {
		fmt.Fprintf(a.Err, "observing the cluster for %s\n", human.Age(d))
	}
	return c.Read(ctx, interest, d)
}

// Examined returns the cluster with the sources of its history.
func Examined(ctx context.Context, a *cli.App, client *kclient.Client) examine.Cluster {
	return examine.Cluster{
		Client: client, Recorded: a.Recorded(ctx), IsLocal: !a.Foreign(),
		Name: a.ClusterName(), Login: loginName(&a.Connection), Route: a.Route,
	}
}

func warnOfEdit(ctx context.Context, a *cli.App) {
	if a.Foreign() {
		return
	}
	if local, err := a.OpenLocal(); err == nil {
		status, _ := local.Passive().Status(ctx) // empty if the cluster is down
		cli.WarnOfEdit(a, status)
	}
}

// loginName returns a text that differs between the logins of a cluster. It has no secret.
func loginName(conn *cli.Connection) string {
	return cmp.Or(conn.Settings().User, userfile.Absolute(conn.CommandConfig))
}
