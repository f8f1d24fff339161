package logs

import "testing"

// A leader has written 500 records in epoch 1 that no follower got. Its successor has written 20 others in epoch 2.
var (
	diverged  = Log{End: 510, Epochs: []EpochStart{{0, 0}, {1, 10}}}
	successor = Log{End: 30, Epochs: []EpochStart{{0, 0}, {2, 10}}}
)

func TestHas(t *testing.T) {
	for name, c := range map[string]struct {
		log  Log
		p    Position
		want Answer
	}{
		"the common beginning":            {diverged, Position{0, 10}, Yes},
		"its own end":                     {diverged, Position{1, 510}, Yes},
		"other records at its offsets":    {diverged, successor.Last(), No},
		"beyond its end":                  {successor, diverged.Last(), No},
		"an epoch that went on elsewhere": {successor, Position{0, 11}, No},
		"nothing":                         {Log{}, Position{NoEpoch, 0}, Yes},
		"an offset without an epoch":      {successor, Position{NoEpoch, 20}, Unknown},
		"deleted records":                 {Log{Start: 20, End: 30, Epochs: []EpochStart{{2, 20}}}, Position{0, 10}, Unknown},
		"an unknown log":                  {Log{End: -1}, Position{0, 10}, Unknown},
		"a commit in the same epoch":      {UpTo(Position{1, 100}), Position{1, 50}, Yes},
		"a commit in an earlier epoch":    {UpTo(Position{1, 100}), Position{2, 50}, No},
		"a commit in a later epoch":       {UpTo(Position{1, 100}), Position{0, 50}, Unknown},
	} {
		if got := c.log.Has(c.p); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestIsAhead(t *testing.T) {
	ledWithoutWriting := Log{End: 10, Epochs: []EpochStart{{0, 0}, {3, 10}}}
	for name, c := range map[string]struct {
		a, b Log
		want Answer
	}{
		"a later epoch":            {successor, diverged, Yes},
		"only longer":              {diverged, successor, No},
		"longer in the same epoch": {successor, UpTo(Position{2, 29}), Yes},
		"equal":                    {successor, successor, No},
		"an epoch without records": {ledWithoutWriting, successor, No},
		"unknown epochs":           {Log{End: 510}, Log{End: 30}, Unknown},
		"any record beats none":    {Log{End: 1}, Log{}, Yes},
	} {
		if got := c.a.IsAhead(c.b); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestOnlyCommittedRecordsCountAsErased(t *testing.T) {
	leader := Stored{Log: successor}
	if leader.Erases(Stored{Log: diverged, Committed: 10}) {
		t.Error("an end that was never committed counts as erased")
	}
	if !leader.Erases(Stored{Log: diverged, Committed: 11}) {
		t.Error("a committed record does not count as erased")
	}
}

func TestLackedRecordsBeginWhereTheLogsDiverge(t *testing.T) {
	for name, c := range map[string]struct {
		own, other Stored
		from, to   int64
	}{
		"other records at the same offsets": {Stored{Log: successor}, Stored{Log: diverged, Committed: 40}, 10, 40},
		"an empty log":                      {Stored{}, Stored{Log: successor, Committed: 30}, 0, 30},
		"an end that was not committed":     {Stored{Log: successor}, Stored{Log: diverged, Committed: 10}, 10, 10},
	} {
		if from, to := c.own.Lacked(c.other); from != c.from || to != c.to {
			t.Errorf("%s: got %d to %d, want %d to %d", name, from, to, c.from, c.to)
		}
	}
}
