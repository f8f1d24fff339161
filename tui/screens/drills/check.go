package drills

import (
	"errors"
	"strings"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// checkKey opens the form for kdrill check.
func checkKey(data contract.Data, kept play.Store) ui.Key {
	not := data.Access.NoFaults
	if not == "" && data.IsPlaying() {
		not = ui.Keyed("a drill is running: press {X} to stop it")
	}
	return ui.Key{
		Keys: "n", Does: "check whether your application loses records",
		Label: "check your application", Task: ui.Rehearsing, Hint: "check", Not: not, Act: func() []ui.Request {
			return []ui.Request{ui.Ask{Overlay: checkForm(kept)}}
		},
	}
}

func checkForm(kept play.Store) *form.Form {
	read := func(v form.Values) check.Request {
		s := script.Subject{
			Name: script.Program, Run: v.Get("command"), Sample: v.Get("sample"), Key: v.Get("key"), Results: v.Get("results"),
			Append: v.Get("source"),
		}
		if strings.Contains(s.Append, "://") {
			s.Post, s.Append = s.Append, ""
		}
		if s.Run != "" {
			s.Name = check.NameOf(strings.Fields(s.Run))
		}
		return check.Request{Subject: s}
	}
	required := func(what string) func(string) error {
		return func(v string) error {
			if strings.TrimSpace(v) == "" {
				return errors.New(what)
			}
			return nil
		}
	}
	return form.New(form.Form{
		Title: "Check an application", Verb: "continue",
		Fields: []form.Field{
			{Name: "command", Help: "starts it; it must connect to BOOTSTRAP_SERVERS", Check: required("the command is missing")},
			{Name: "sample", Help: "file with one record that it accepts", Check: required("the file is missing")},
			{Name: "key", Help: "optional: the key, or the field that contains it"},
			{Name: "results", Help: "if it writes to no topic: command that prints what it has stored"},
			{Name: "source", Help: "if it reads no topic: URL to post to, or file to append to"},
		},
		Line: func(v form.Values) string { return read(v).Line() },
		Submit: func(v form.Values) ([]ui.Request, error) {
			r := read(v)
			if err := r.Check(""); err != nil {
				return nil, err
			}
			run := contract.PlayDrill{Drill: kept.CheckFile(r.Name), Check: &r}
			return []ui.Request{ui.Ask{Overlay: askCheck(r.Name, r.Line(), run)}}, nil
		},
	})
}

// askCheck describes what a check does to the user's program.
func askCheck(name, line string, run contract.PlayDrill) *ui.Confirm {
	var body []ui.Line
	for _, sentence := range strings.SplitAfter(check.Warning(name), ". ") {
		body = append(body, ui.Plain(strings.TrimSpace(sentence)))
	}
	return &ui.Confirm{Title: "Check " + name, Body: body, Same: line, Choices: []ui.Choice{{Name: "Check it", Act: run}}}
}

// checkLines returns the findings of a case, or else its steps, and the conclusion of the run.
func checkLines(run *play.Run, c play.Case, width int) []ui.Line {
	var lines []ui.Line
	add := func(role themes.Role, label, text string) {
		for _, l := range ui.Wrap(role, text, width-2-len(label)) {
			lines = append(lines, append(ui.Line{}.Gap(1).Dim(label), l...))
			label = strings.Repeat(" ", len(label))
		}
	}
	found := report.FindingsOf(*run, c)
	for _, f := range found {
		role := themes.Warn
		if f.Fails {
			role = themes.Bad
		}
		add(role, "", report.Label(f)+": "+f.Summary)
		for _, line := range report.Details(f) {
			add(themes.Text, line[:report.LabelWidth], line[report.LabelWidth:])
		}
	}
	if len(found) > 0 {
		return lines
	}
	if run.Check.Followed == "" && run.Ended.IsZero() {
		add(themes.Dim, "", "Running "+run.Check.Program+" without a fault, to learn its topics.")
	} else if run.Check.Followed != "" {
		add(themes.Text, "", run.Check.String())
	}
	if !run.Ended.IsZero() {
		add(wording.VerdictRole(run.Verdict), "", report.Conclusion(*run))
	}
	for _, line := range report.Unchecked(*run) {
		add(themes.Dim, "", line)
	}
	for _, line := range run.Check.Output {
		add(themes.Dim, "  ", line)
	}
	lines = append(lines, nil)
	for _, s := range c.Steps {
		lines = append(lines, ui.Styled(themes.Dim, report.Line(c, s)))
	}
	return lines
}
