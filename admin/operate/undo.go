package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/journal"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
)

// Undo takes back a change of the journal.
//
// It consists of ordinary operations that set the old values. Their plans have the values that they would replace, so a comparison with
// the entry shows whether anything else has changed them. A value that is already the old one is in no plan: an undo can therefore be
// repeated after a failure, and works for a change that has failed halfway.
type Undo struct {
	Entry journal.Entry
	// IsLast means that the user has not named the entry.
	IsLast bool
	// LatestChange is the end of the newest change in the journal. It may be zero.
	LatestChange time.Time

	parts []Operation // bound to a plan, unless it is nil
}

// Line implements Operation.
func (o Undo) Line() shell.Line { return shell.Command("kdrill undo", strconv.Itoa(o.Entry.ID)) }

// Check returns an error if the entry alone shows that the change cannot be undone.
func (o Undo) Check() error {
	switch e := o.Entry; {
	case e.UndoneBy != 0:
		redo := Undo{Entry: journal.Entry{ID: e.UndoneBy}}.Line()
		return shell.Suggest(fmt.Errorf("change %d is already undone", e.ID), "to make it again, run", redo)
	case e.IsFinal():
		return fmt.Errorf("change %d cannot be undone. %s", e.ID, strings.TrimSuffix(e.Lasting, "."))
	}
	return nil
}

// prepare implements Operation.
func (o Undo) prepare(ctx context.Context, env Env) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	if o.Entry.IsMove {
		return o.planMoveBack(ctx, env)
	}

	// Brokers learn of a change a moment after the controller has confirmed it. Until then, it looks undone or changed again.
	for {
		plan, err := o.planValues(ctx, env)
		_, hasConflict := errors.AsType[ConflictError](err)
		mayBeStale := hasConflict || (err == nil && len(plan.values) < len(o.Entry.Values))
		if !mayBeStale || time.Since(o.LatestChange).Abs() > spreadTimeout || sleep.For(ctx, 100*time.Millisecond) != nil {
			return plan, err
		}
	}
}

func (o Undo) planValues(ctx context.Context, env Env) (plan Plan, err error) {
	parts, err := inverseOf(o.Entry.Values)
	if err != nil {
		return Plan{}, fmt.Errorf("the entry of change %d is damaged: %w", o.Entry.ID, err)
	}

	var plans []Plan
	o.parts = []Operation{}
	recorded := byKey(o.Entry.Values)
	for _, part := range parts {
		one, err := part.prepare(ctx, env)
		if err = cmp.Or(o.checkUnchanged(one, recorded), err); err != nil { // the user need not stop a group to learn that it is too late
			return Plan{}, err
		}
		if len(one.Changes) == 0 {
			continue
		}
		if one.basis.bound != nil {
			part = one.basis.bound
		}
		plans, o.parts = append(plans, one), append(o.parts, part)
	}
	plan = Join(plans...)
	o.judge(&plan)
	plan.basis.bound, plan.basis.isChoice = o, true
	return plan, nil
}

// judge adds the harms of an undo. Its command line names no value, so no loss of records was asked for.
func (o Undo) judge(plan *Plan) {
	for _, c := range plan.configs {
		effect := effectOf(cmp.Or(asTopic[c.name], c.name), c.before, cmp.Or(c.after, brokersValue))
		isNamed := func(harm Consequence) bool { return strings.Contains(harm.Text, effect.Text) }
		if effect.Harm == LosesData && !slices.ContainsFunc(plan.Harms(), isNamed) {
			plan.add(inRefusal, effect)
		}
	}
	plan.note(o.describeExpired())
	if o.Entry.Lasting != "" {
		plan.harm(Unexamined, "Only a part of the change can be undone. "+o.Entry.Lasting)
	}
	if !o.Entry.HasSucceeded() {
		plan.harm(Unexamined, "The change did not finish, so these values may have come from elsewhere.")
	}
}

// describeExpired returns a sentence if the change may have let records expire, or else "".
func (o Undo) describeExpired() string {
	for _, v := range o.Entry.Values {
		name, before, after := cmp.Or(asTopic[v.Name], v.Name), *cmp.Or(v.Old, new(brokersValue)), *cmp.Or(v.New, new(brokersValue))
		if v.Kind == journal.Config && (name == cleanupPolicy || (strings.Contains(name, "retention.") && lowers(before, after))) {
			return "Records that have expired meanwhile stay gone."
		}
	}
	return ""
}

// ConflictError refuses an undo, because values have changed again.
type ConflictError struct {
	ID        int
	Conflicts []Conflict
}

// Conflict is a value that is no longer as a change left it.
type Conflict struct{ What, Left, Now string }

func (e ConflictError) Error() string {
	first := e.Conflicts[0]
	text := fmt.Sprintf("nothing was undone, because %s has changed again: it is %s, and change %d left %s",
		first.What, first.Now, e.ID, first.Left)
	if others := len(e.Conflicts) - 1; others > 0 {
		text += ". The same applies to " + human.Plural(others, "other value")
	}
	return text
}

// checkUnchanged compares the values that a part would replace with those that the change has left.
func (o Undo) checkUnchanged(part Plan, recorded map[journal.Key]*journal.Value) error {
	if part.lasting != "" {
		return errors.New("nothing was undone, because the current values could not be read")
	}
	var conflicts []Conflict
	for _, now := range part.values {
		left := cmp.Or(recorded[now.Key], &journal.Value{})
		if left.TopicID != "" && now.TopicID != "" && left.TopicID != now.TopicID {
			return fmt.Errorf("nothing was undone, because topic %s was deleted and created again", now.Topic)
		}
		if !isSameValue(now.Old, left.New) {
			conflicts = append(conflicts, Conflict{describeKey(now.Key), *cmp.Or(left.New, new("none")), *cmp.Or(now.Old, new("none"))})
		}
	}
	if len(conflicts) > 0 {
		return ConflictError{o.Entry.ID, conflicts}
	}
	return nil
}

// isSameValue allows for the spelling of brokers, which return 0.50 as 0.5, TRUE as true, and lists without spaces.
func isSameValue(a, b *string) bool {
	if a == nil || b == nil {
		return a == b
	}
	return slices.EqualFunc(strings.Split(*a, ","), strings.Split(*b, ","), func(a, b string) bool {
		return canonical(a) == canonical(b)
	})
}

func canonical(value string) string {
	value = strings.TrimSpace(value)
	if n, err := strconv.ParseInt(value, 10, 64); err == nil {
		return strconv.FormatInt(n, 10)
	}
	if n, err := strconv.ParseFloat(value, 64); err == nil {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	if lower := strings.ToLower(value); lower == "true" || lower == "false" {
		return lower
	}
	return value
}

func describeKey(k journal.Key) string {
	switch k.Kind {
	case journal.Offset:
		return "the offset of group " + groupWord(k.Group) + " in " + k.At().String()
	case journal.Replicas:
		return "the list of replicas of " + k.At().String()
	case journal.Quota:
		return k.Name + " of " + k.Client.String()
	case journal.Rule:
		return "the rule that " + k.Rule.String()
	}
	return k.Name + " of " + AlterConfigs{Topic: k.Topic, Broker: k.Broker, Group: k.Group}.Owner()
}

// planMoveBack plans --back, if the stored plan is that of the entry.
func (o Undo) planMoveBack(ctx context.Context, env Env) (Plan, error) {
	stored, err := Executor(env.Client).Progress(ctx)
	if err != nil {
		return Plan{}, err
	}
	o.parts = []Operation{}
	switch e, isOther := o.Entry, stored.Command != o.Entry.Command; {
	case stored.Began.Before(e.At) && isOther: // it has made no plan
		return Plan{basis: basis{bound: o, isChoice: true}}, nil
	case stored.Began.After(e.Ended) && (isOther || !e.Ended.IsZero()):
		return Plan{}, fmt.Errorf("change %d cannot be undone: only the latest move has a way back, and a later one has replaced it", e.ID)
	}

	plan, err := Mover{reassign.Request{Back: true, Throttle: stored.Throttle}}.prepare(ctx, env)
	o.parts = append(o.parts, plan.basis.bound)
	plan.basis.bound = o
	return plan, err
}

// apply implements Operation.
func (o Undo) apply(ctx context.Context, env Env) (Result, error) {
	if o.parts == nil {
		plan, err := o.prepare(ctx, env)
		if err != nil {
			return Result{}, err
		}
		o = plan.basis.bound.(Undo)
	}
	if len(o.parts) == 0 {
		return Result{Done: sentences("Nothing to undo: the cluster has the values from before this change.", o.Entry.Lasting)}, nil
	}

	var done []string
	isPartial := o.Entry.Lasting != ""
	for i, part := range o.parts {
		result, err := part.apply(ctx, env)
		if rest, isUnfinished := errors.AsType[Unfinished](err); isUnfinished {
			result.Done, isPartial = human.Sentence(rest.Error()), true
		} else if err != nil && i > 0 { // it hides ErrChanged, which means that nothing was done
			return Result{}, fmt.Errorf("only a part was undone (%s repeats the rest): %s", o.Line(), err.Error())
		} else if err != nil {
			return Result{}, err
		}
		done = append(done, result.Done)
	}

	const maxSentences = 3
	if len(done) > maxSentences && !isPartial {
		done = []string{human.Plural(len(o.Entry.Values), "value") + " are as they were before."}
	}
	text := sentences(sentences(done...), o.describeExpired())
	if isPartial {
		const lead = "change %d is undone as far as possible, so do not repeat the command."
		return Result{}, Unfinished(sentences(fmt.Sprintf(lead, o.Entry.ID), text, o.Entry.Lasting))
	}
	return Result{Done: text}, nil
}
