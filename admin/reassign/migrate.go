package reassign

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/internal/stored"
)

var planMigrations = []stored.Migration[storedPlan]{
	{To: 6, Apply: (*storedPlan).addGoalAndRisks},
}

func (p *storedPlan) addGoalAndRisks() {
	p.Goal = goalOfCommand(p.Command)
	racks := p.racks()
	hasUnknownDisk := map[int32]bool{}
	hasRacks := false
	for _, b := range p.Brokers {
		hasUnknownDisk[b.ID] = b.Before.Disk < 0
		hasRacks = hasRacks || b.Rack != ""
	}
	rackOf := func(id int32) string { return racks[id] }
	for i := range p.Moves {
		r := &p.Moves[i]
		accept := func(applies bool, kinds ...HarmKind) {
			if applies {
				r.Risks = append(r.Risks, kinds...)
			}
		}
		accept(len(r.To) < len(r.From), FewerReplicas, NoSpare)
		accept(countRacks(r.To, rackOf) < min(countRacks(r.From, rackOf), len(r.To)), FewerRacks)
		accept(hasRacks && slices.ContainsFunc(r.Adding(), func(id int32) bool { return racks[id] == "" }), UnknownRack)
		accept(r.MayStall && !sameBrokers(r.From, r.To), MayStall, FewerInSync)
		accept(r.Size != 0 && slices.ContainsFunc(r.Adding(), func(id int32) bool { return hasUnknownDisk[id] }), UnknownDisk)
	}
}

// goalOfCommand parses what [Request.Command] wrote for format 5. No topic or pattern contains a space or a quote.
func goalOfCommand(command string) goal {
	var o Request
	flag := ""
	for _, word := range strings.Fields(strings.TrimPrefix(command, "kdrill topic move")) {
		word = strings.Trim(word, "'")
		ids, _ := ReadBrokers(word) // only used for lists of numbers
		switch flag {
		case "--partition":
			o.Partitions = ids
		case "--brokers":
			o.Brokers = ids
		case "--off":
			o.Off = ids
		case "--replication-factor":
			o.Factor, _ = strconv.Atoi(word)
		case "--except":
			at, _ := admin.ParsePartition(word)
			o.Except = append(o.Except, at)
		case "--to", "--file":
			return goal{}
		case "--":
			o.Topics = append(o.Topics, word)
			continue
		default:
			if !strings.HasPrefix(word, "--") {
				o.Topics = append(o.Topics, word)
			}
		}
		flag = word
	}
	return o.goal()
}
