package plan

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// Keys implements contract.Screen. A key has a hint only while it works.
func (s *Screen) Keys() []ui.Key {
	keys := slices.Concat(s.draftKeys(), s.limitKeys(), s.runKeys(), s.lookKeys())
	for i := range keys {
		if keys[i].Not != "" {
			keys[i].Hint = ""
		}
	}
	if s.onBrokers {
		return append(keys, s.scrollKey("j down", "next brokers", 1), s.scrollKey("k up", "previous brokers", -1))
	}
	return s.moves.With(keys)
}

// unless returns the reason why a key has no effect, or "" if it works.
func unless(works bool, reason string) string {
	if works {
		return ""
	}
	return reason
}

func (s *Screen) draftKeys() []ui.Key {
	notReady := "there is no new plan"
	fixed := notReady
	if d := s.draft; d != nil {
		notReady = d.notReady()
		fixed = cmp.Or(unless(s.Selection() != "", "there is no move"), unless(d.plan.Move.MayLeaveOut(), "this plan needs all its moves"))
	}
	notStarting := cmp.Or(notReady, s.data.Access.NoWrites)
	return []ui.Key{
		{Keys: "enter", Does: "start the plan", Hint: "start", Task: ui.Changing, Not: notStarting, Act: s.start},
		{
			Keys: "space", Does: "leave the move out of the plan, or take it back",
			Label: "leave the move out", Hint: "leave out", Not: fixed, Act: s.leaveOut,
		},
	}
}

// notSteerable returns why the stored plan cannot be changed, or "".
func (s *Screen) notSteerable() string {
	m := s.data.Move
	isUnfinished := hasPlan(m) && (m.IsActive() || m.State == reassign.PlanSent)
	return cmp.Or(unless(s.draft == nil && isUnfinished, "no plan is in progress"), s.data.Access.NoWrites)
}

func (s *Screen) limitKeys() []ui.Key {
	not := unless(s.draft != nil, s.notSteerable())
	throttle := func(choose func(int64) int64) func() []ui.Request {
		return func() []ui.Request {
			options := s.options()
			options.Throttle = choose(options.Throttle)
			if s.draft == nil {
				return s.askThrottle(options.Throttle)
			}
			return s.setOptions(options)
		}
	}
	notFaster := cmp.Or(not, unless(s.options().Throttle > 0, "there is no throttle"))
	raise := ui.Key{Keys: "+", Does: "raise the throttle's rate", Task: ui.Changing, Not: notFaster, Act: throttle(faster)}
	lower := ui.Key{Keys: "-", Does: "lower the throttle's rate", Task: ui.Changing, Not: not, Act: throttle(slower)}
	edit := ui.Key{Keys: "e", Does: "edit the throttle and the disk limit", Label: "edit the limits", Task: ui.Changing, Act: s.edit}
	edit.Not = cmp.Or(not, s.data.Access.NoWrites)
	switch {
	case s.draft == nil || edit.Not != "":
		raise.Hint, lower.Hint = "faster", "slower"
	case s.draft.err != nil:
		edit.Hint = "disk limit"
	default:
		edit.Hint = "throttle"
	}
	return []ui.Key{raise, lower, edit}
}

// askThrottle asks before one key changes the configs of brokers.
func (s *Screen) askThrottle(rate int64) []ui.Request {
	amend := operate.Amend{Amendment: reassign.Steering{Throttle: rate}}
	question := &ui.Confirm{
		Title: "Change the throttle", Same: s.data.Line(amend), Choices: []ui.Choice{{Name: "Change", Act: amend}},
		Body: []ui.Line{ui.Plain("Each broker copies at most " + human.Bytes(rate) + " a second.")},
	}
	question.PreferAction()
	return []ui.Request{ui.Ask{Overlay: question}}
}

func (s *Screen) runKeys() []ui.Key {
	m := s.data.Move
	pause := ui.Key{
		Keys: "P", Does: "pause after this batch, or continue",
		Label: "pause or continue", Hint: "continue", Task: ui.Changing, Act: s.pauseOrContinue,
	}
	pause.Not = s.notSteerable()
	if pause.Not == "" && m.State == reassign.PlanRunning {
		pause.Hint = "pause"
	}
	return []ui.Key{
		pause,
		{
			Keys: "X", Does: "stop the plan, and cancel its running moves", Hint: "stop", Task: ui.Changing,
			Not: cmp.Or(unless(m.IsBusy(), "no replicas are moving"), s.data.Access.NoWrites),
			Act: func() []ui.Request { return verbs.CancelMoves(m) },
		},
		{
			Keys: "u", Does: "plan the way back, to undo the moves", Label: "plan the way back", Hint: "undo",
			Task: ui.Changing,
			Not:  s.noWayBack(),
			Act:  func() []ui.Request { return verbs.PlanMoves(reassign.Request{Back: true}) },
		},
	}
}

// noWayBack returns why the stored plan cannot be undone, or "".
func (s *Screen) noWayBack() string {
	m := s.data.Move
	if s.draft != nil || !hasPlan(m) || m.HasRunner || m.Copying > 0 {
		return "only a plan that has ended or is cancelled has a way back"
	}
	if err := m.RequireRollback(func(id int32) bool { return s.data.Snapshot == nil || s.data.Snapshot.Serves(id) }); err != nil {
		return err.Error()
	}
	return ""
}

func (s *Screen) lookKeys() []ui.Key {
	balance := verbs.BalanceKey(s.data)
	balance.Hint = unless(s.draft != nil || s.data.Move.IsBusy(), "balance")
	none := unless(hasPlan(s.data.Move), "there is no plan")
	notSaving := none
	if s.draft != nil {
		none = ""
		notSaving = cmp.Or(s.draft.notReady(), unless(len(s.draft.all) > 0, "there is no move"))
	}
	return []ui.Key{
		{
			Keys: "w", Does: "save the plan and its way back for kafka-reassign-partitions",
			Label: "save the plan", Hint: "save", Not: notSaving, Act: s.save,
		},
		balance,
		{Keys: "d", Does: "show all checks and notes", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: "Checks and notes", Lines: s.facts}}}
		}},
		{Keys: "left right", Does: "scroll the brokers, or the moves", Task: ui.Navigating, Not: none, Act: func() []ui.Request {
			s.onBrokers = !s.onBrokers
			s.moves.Blurred = s.onBrokers
			return nil
		}},
	}
}

func (s *Screen) scrollKey(keys, does string, direction int) ui.Key {
	return ui.Key{Keys: keys, Does: does, Task: ui.Navigating, Act: func() []ui.Request {
		rows := max(1, s.data.Page/3) // fewer than the pane shows
		s.firstBroker = max(0, min(s.firstBroker+direction*rows, len(s.brokers())-rows))
		return nil
	}}
}

func (s *Screen) start() []ui.Request {
	d := s.draft
	confirmed := contract.Confirmed{Preview: contract.Preview{Of: operate.Mover{Work: d.operation}}, Plan: d.plan}
	choice := ui.Choice{Name: "Start", Act: confirmed, Danger: len(d.plan.Move.Steps) > 0}
	parts := d.plan.Question(nil)
	headline, details := d.summary()
	parts.Effects = slices.Insert(parts.Effects, 0, headline+" "+details)
	question := s.data.NewQuestion(d.operation.Title(), parts)
	question.Same = s.data.Line(confirmed.Of)
	question.Choices = []ui.Choice{choice}
	if d.plan.Move.IsHarmless() {
		question.PreferAction()
	}
	return []ui.Request{ui.Ask{Overlay: question}}
}

func (s *Screen) leaveOut() []ui.Request {
	at, _ := admin.ParsePartition(s.Selection())
	options := s.options()
	options.Except = slices.Clone(options.Except)
	if i := slices.Index(options.Except, at); i >= 0 {
		options.Except = slices.Delete(options.Except, i, i+1)
	} else {
		options.Except = append(options.Except, at)
	}
	s.moves.Move(1)
	s.moves.Select(s.Selection()) // the cursor now follows its row
	return s.setOptions(options)
}

func (s *Screen) options() reassign.Options {
	switch {
	case s.draft != nil:
		return s.draft.operation.Options()
	case s.data.Move != nil:
		return reassign.Options{Throttle: s.data.Move.Throttle}
	}
	return reassign.Options{}
}

// setOptions changes the draft, or else the running plan. Another disk limit needs other moves.
func (s *Screen) setOptions(options reassign.Options) []ui.Request {
	d := s.draft
	if d == nil {
		return []ui.Request{operate.Amend{Amendment: reassign.Steering{Throttle: options.Throttle, DiskLimit: options.DiskLimit}}}
	}
	if options.DiskLimit != d.operation.Options().DiskLimit {
		d.whole = nil
	}
	d.operation = d.operation.With(options)
	d.isPending = true
	s.version++
	s.fill()
	return []ui.Request{contract.Replan{Of: operate.Mover{Work: s.Draft()}, Version: s.version}}
}

// rates are the steps of the throttle.
var rates = []int64{100e3, 200e3, 500e3, 1e6, 2e6, 5e6, 10e6, 20e6, 30e6, 50e6, 75e6, 100e6, 150e6, 200e6, 300e6, 500e6, 1e9}

const firstRate = 50e6

func faster(rate int64) int64 {
	i, _ := slices.BinarySearch(rates, rate+1)
	return max(rate, rates[min(i, len(rates)-1)])
}

func slower(rate int64) int64 {
	i, _ := slices.BinarySearch(rates, rate)
	return cmp.Or(min(rate, rates[max(i-1, 0)]), firstRate)
}

func (s *Screen) edit() []ui.Request {
	options := s.options()
	throttle := form.Field{Name: "throttle", Proposed: true, Width: form.QuantityWidth, Placeholder: "no limit"}
	throttle.Help = "limit per broker and second, such as 50MB"
	limit := form.Field{Name: "disk limit", Proposed: true, Width: form.NumberWidth, Placeholder: "85", Note: "percent"}
	limit.Help = "how full the moves may make a disk"
	if options.Throttle > 0 {
		throttle.Value = strings.ReplaceAll(human.Bytes(options.Throttle), " ", "")
		if rounded, _ := reassign.ReadThrottle(throttle.Value); rounded != options.Throttle {
			throttle.Value = strconv.FormatInt(options.Throttle, 10)
		}
	}
	if options.DiskLimit > 0 {
		limit.Value = strconv.Itoa(options.DiskLimit)
	}
	submit := func(v form.Values) (_ []ui.Request, err error) {
		if options.Throttle, err = reassign.ReadThrottle(v.Raw("throttle")); err != nil {
			return nil, err
		}
		if options.DiskLimit, err = reassign.ReadDiskLimit(v.Raw("disk limit")); err != nil {
			return nil, err
		}
		if s.draft == nil && options.Throttle == 0 && options.DiskLimit == 0 {
			return nil, errors.New("a running plan keeps its throttle: type a high rate, such as 10GB")
		}
		return s.setOptions(options), nil
	}
	dialog := form.Form{Title: "Limits of the plan", Verb: "apply", Fields: []form.Field{throttle, limit}, Submit: submit}
	return []ui.Request{ui.Ask{Overlay: form.New(dialog)}}
}

func (s *Screen) pauseOrContinue() []ui.Request {
	switch m := s.data.Move; {
	case m.State == reassign.PlanRunning:
		return []ui.Request{operate.Amend{Amendment: reassign.Steering{Pause: true}}}
	case m.HasRunner:
		return []ui.Request{operate.Amend{Amendment: reassign.Steering{Resume: true}}}
	default:
		return verbs.PlanMoves(operate.Continuation(m.Progress))
	}
}

func (s *Screen) save() []ui.Request {
	var moves []reassign.Reassignment
	if s.draft != nil {
		moves = s.draft.plan.Move.Moves
	} else {
		for _, m := range s.data.Move.Moves {
			moves = append(moves, m.Reassignment)
		}
	}
	return []ui.Request{contract.SavePlan{Name: "kdrill-plan-" + s.data.Now.Format("20060102-150405") + ".json", Moves: moves}}
}
