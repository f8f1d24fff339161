package ask

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// ownMember returns a consumer that the user has started, and that is a member of one of some groups.
func ownMember(d contract.Data, groups []string) (_ cluster.NodeStatus, exists bool) {
	for _, n := range cmp.Or(d.Status, &cluster.Status{}).Nodes {
		isStarted := n.Role == cluster.Measuring && !n.Demo && n.PID > 0 && slices.Contains(groups, n.Group)
		if isStarted && isMember(d.Snapshot, n) {
			return n, true
		}
	}
	return cluster.NodeStatus{}, false
}

// isMember reports whether the group of a node lists it. A paused one is removed after its session timeout. s may be nil.
func isMember(s *admin.Snapshot, n cluster.NodeStatus) bool {
	if s == nil {
		return false
	}
	g, exists := s.Group(n.Group)
	return exists && slices.ContainsFunc(g.Members, func(m admin.Member) bool { return m.ClientID == n.Name })
}

func checkPlaces(text string) error {
	_, err := places(text)
	return err
}

func places(text string) (all []operate.Place, err error) {
	for word := range strings.FieldsSeq(text) {
		p, err := operate.ReadPlace(word)
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

// resetKind is a choice of the form for a reset.
type resetKind struct {
	name, option string
	example      string // of its value; empty if it has none
	help         string
}

var resetKinds = []resetKind{
	{"earliest", operate.ToEarliest, "", "The oldest record: the group reads everything again."},
	{"latest", operate.ToLatest, "", "The end: the group skips all records that it has not read."},
	{"offset", operate.ToOffset, "1200", "The same offset in each partition."},
	{"shift", operate.ShiftBy, "-100", "-100 reads 100 records of each partition again, and +100 skips 100."},
	{"time", operate.ToDatetime, "yesterday 14:00", "A time, or 1h for the last hour."},
	{"group", operate.ToGroup, "NAME", "The offsets of another group."},
}

const anyTargetHelp = "earliest, latest, an offset, -100 or +100 records, 1h for the last hour, a time such as 14:00, " +
	"or group NAME for its offsets"

// kindOfReset returns the chosen kind. It is empty if the user has typed a target instead.
func kindOfReset(v form.Values) resetKind {
	if i := slices.IndexFunc(resetKinds, func(k resetKind) bool { return k.name == v.Get("to") }); i >= 0 {
		return resetKinds[i]
	}
	return resetKind{}
}

func readTarget(v form.Values, now time.Time) (operate.Target, error) {
	kind, value := kindOfReset(v), v.Get("value")
	if kind.name == "" {
		return operate.ReadTarget(value, now)
	}
	if kind.example == "" {
		return operate.NewTarget(kind.option, "", now)
	}
	if kind.option == operate.ToDatetime {
		return operate.TimeTarget(value, now)
	}
	return operate.NewTarget(kind.option, value, now)
}

// ResetGroups opens a form for the new offsets of groups.
func ResetGroups(d contract.Data, groups []string) []ui.Request {
	if n, exists := ownMember(d, groups); exists {
		how := ui.Keyed(". Stop it first, with {X} in Members")
		return ui.Key{Not: n.Name + " is an active member of " + n.Group + how}.Press()
	}
	names := human.And(groups)
	if len(groups) > 1 && ui.Width(names) > 40 {
		names = human.Plural(len(groups), "group")
	}

	read := func(v form.Values) (o operate.ResetOffsets, err error) {
		o.Groups = groups
		if o.To, err = readTarget(v, d.Local(d.Now)); err != nil {
			return o, err
		}
		o.Only, err = places(v.Get("topics"))
		return o, err
	}
	dialog := form.New(form.Form{
		Title: "Set the offsets of " + names, Verb: "preview", Fields: resetFields(d),
		OnChange: func(f *form.Form, changed string) []ui.Request {
			adaptReset(d, f, changed)
			return nil
		},
		Line: func(v form.Values) string {
			o, err := read(v)
			if err != nil {
				return ""
			}
			return d.Line(o)
		},
	})
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		o, err := read(v)
		preview := contract.Preview{Title: "Reset the offsets of " + names, Verb: "Reset", Of: o, Form: dialog}
		return []ui.Request{preview}, err
	}
	return verbs.AskIfPermitted(operate.ResetOffsets{Groups: groups}, dialog)
}

func resetFields(d contract.Data) []form.Field {
	var kinds []string
	for _, kind := range resetKinds {
		kinds = append(kinds, kind.name)
	}
	return []form.Field{
		{Name: "to", Value: kinds[0], Choices: kinds, TypesInto: "value"},
		{Name: "value"},
		placesField(d),
	}
}

func placesField(d contract.Data) form.Field {
	return form.Field{
		Name: "topics", Placeholder: "all with committed offsets", Completions: TopicNames(d), Check: checkPlaces,
		Help: "Topics or partitions, such as orders payments/0,2.",
	}
}

// adaptReset fits the field for the value to the chosen kind.
func adaptReset(d contract.Data, f *form.Form, changed string) {
	to, value := f.Field("to"), f.Field("value")
	kind := kindOfReset(f.Values())
	switch {
	case changed == "to":
		value.Set("", false)
	case changed == "value" && kind.example == "": // the typed target replaces earliest or latest
		to.Set("", false)
		kind = resetKind{}
	}

	to.Help = cmp.Or(kind.help, anyTargetHelp)
	value.Help = to.Help
	value.Placeholder = kind.example
	value.Aside = kind.name != "" && kind.example == ""
	if value.Aside {
		value.Placeholder = "not needed"
		value.Help = anyTargetHelp
	}
	value.Completions = nil
	if kind.option == operate.ToGroup {
		value.Completions = GroupNames(d)
	}
	value.Check = func(string) error { _, err := readTarget(f.Values(), d.Local(d.Now)); return err }
}
