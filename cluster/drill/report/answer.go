package report

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
)

// The numbers of the answers, by their harm. Questions about records use the second one for duplicates, and the third one for losses.
const (
	unmeasured = iota
	unharmed
	paused
	stopped
	lostWrites

	twice   = paused
	missing = stopped
)

var choices = map[script.Aspect][]string{
	script.AboutWrites: {
		"nothing: each write takes under 1 s",
		"a pause that ends by itself, and no lost record",
		"writes wait until the repair, but no record is lost",
		"some acknowledged records are lost",
	},
	script.AboutReads: {
		"nothing: each record is read within 1 s",
		"the lag grows, and the group catches up by itself",
		"the lag grows until the repair",
	},
	script.AboutRecords: {
		"each record is stored exactly once",
		"some records are stored twice, and none is lost",
		"some acknowledged records are lost",
	},
	script.AboutDeliveries: {
		"each group gets every record once",
		"a group gets some records twice",
		"a group gets only a part of the records",
	},
}

func aspectOf(c *play.Case) script.Aspect { return cmp.Or(c.Lesson.About, script.AboutWrites) }

// Choices returns the possible answers to the question of a case, or nil if it has none.
func Choices(c *play.Case) []string {
	if c.Lesson == nil || c.Lesson.Question == "" {
		return nil
	}
	return choices[aspectOf(c)]
}

// Answer compares a prediction with the measurement.
type Answer struct {
	Predicted string // empty if the user has predicted nothing
	Measured  string // empty if the measurement does not decide the question
}

// IsRight reports whether the prediction came true.
func (a Answer) IsRight() bool { return a.Measured != "" && a.Measured == a.Predicted }

// IsDecided reports whether there is a prediction, and a measurement to compare it with.
func (a Answer) IsDecided() bool { return a.Measured != "" && a.Predicted != "" }

// Words returns a short verdict, and the sentences after it.
func (a Answer) Words() (verdict, rest string) {
	switch {
	case a.Measured == "":
		return "No answer.", "The measurement does not decide the question."
	case a.IsRight():
		return "As you predicted.", human.Capital(a.Measured) + "."
	case a.IsDecided():
		return "Not as you predicted.", human.Capital(a.Measured) + "."
	}
	return "Measured:", a.Measured + "."
}

// AnswerOf returns the answer to the question of a case.
func AnswerOf(c *play.Case) Answer {
	if Choices(c) == nil {
		return Answer{}
	}
	numbered := append([]string{""}, Choices(c)...)
	return Answer{Predicted: numbered[c.Lesson.Guess], Measured: numbered[measureAnswer(c)]}
}

// Score counts the right predictions of a run, and all that a measurement has decided.
func Score(r *play.Run) (right, decided int) {
	for i := range r.Cases {
		answer := AnswerOf(&r.Cases[i])
		if answer.IsRight() {
			right++
		}
		if answer.IsDecided() {
			decided++
		}
	}
	return right, decided
}

// DescribeScore returns a [Score] as a sentence.
func DescribeScore(right, decided int) string {
	switch {
	case decided == 1 && right == 1:
		return "Your prediction was right."
	case decided == 1:
		return "Your prediction was wrong."
	case right == decided:
		return human.Capital(human.All(decided, "prediction")) + " were right."
	case right == 0:
		return human.Capital(human.All(decided, "prediction")) + " were wrong."
	}
	return fmt.Sprintf("You got %d of %d predictions right.", right, decided)
}

func measureAnswer(c *play.Case) int {
	lost, isCounted := c.Cost(script.Lost)
	switch aspect := aspectOf(c); {
	case lost > 0 && aspect == script.AboutWrites:
		return lostWrites
	case lost > 0 && aspect == script.AboutRecords:
		return missing
	case !isCounted || c.Measured == nil || len(c.Doubts) > 0:
		return unmeasured
	case aspect == script.AboutRecords:
		return judgeCounts(0, c.Duplicated)
	case aspect != script.AboutWrites && c.NoGroup:
		return unmeasured
	case aspect == script.AboutDeliveries:
		return judgeCounts(c.Unread, c.Redelivered)
	}
	_, answer := decidingWait(c)
	return answer
}

func judgeCounts(absent, repeated int64) int {
	switch {
	case absent > 0:
		return missing
	case repeated > 0:
		return twice
	}
	return unharmed
}

// decidingWait returns the wait with the worst answer. Among several, it prefers the partition of the lesson, and then the longest one.
func decidingWait(c *play.Case) (deciding waits.Wait, answer int) {
	does := waits.Write
	if aspectOf(c) == script.AboutReads {
		does = waits.Read
	}
	repair := repairTime(c)
	all := slices.DeleteFunc(slices.Clone(c.Stalls), func(w waits.Wait) bool {
		return w.Cluster || w.Does != does || w.Took() < long || w.End().Before(c.Began)
	})
	if len(all) == 0 {
		return waits.Wait{}, unharmed
	}
	answerOf := func(w waits.Wait) int {
		if w.Unfinished || w.From.Before(repair) && w.End().After(repair) {
			return stopped
		}
		return paused
	}
	rank := func(w waits.Wait) int {
		if w.Partition.String() == c.Lesson.Partition {
			return 1
		}
		return 0
	}
	deciding = slices.MaxFunc(all, func(a, b waits.Wait) int {
		return cmp.Or(answerOf(a)-answerOf(b), rank(a)-rank(b), cmp.Compare(a.Seconds, b.Seconds))
	})
	return deciding, answerOf(deciding)
}

// repairTime returns when the drill began to heal the cluster.
func repairTime(c *play.Case) time.Time {
	for _, s := range c.Steps {
		if s.Text == play.HealStep && !s.At.Before(c.Began) {
			return s.At
		}
	}
	return c.Ended
}
