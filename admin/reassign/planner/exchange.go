package planner

import (
	"cmp"
	"slices"
)

// exchangeCandidates limits the replicas of each broker that the search for an exchange compares.
const exchangeCandidates = 64

// exchange moves a large replica to an emptier broker, and a smaller one back.
type exchange struct {
	large, small *partition
	value        float64 // benefit for each copied byte
}

// exchangeReplicas helps uneven brokers whose replicas are all too large for a single move.
func (l *layout) exchangeReplicas() {
	if l.hasEvenBytes() {
		return
	}
	held := l.largestReplicas()
	for _, from := range l.receivers {
		for _, to := range l.receivers {
			if !hasGap(from, to) || from.hasEvenBytes() && to.hasEvenBytes() {
				continue
			}
			if best := bestExchange(from, to, held); best.large != nil {
				l.replace(best.large, from, to)
				l.replace(best.small, to, from)
			}
		}
	}
}

// largestReplicas returns the candidates on each broker. Exchanging smaller ones would not change a broker's fill.
func (l *layout) largestReplicas() map[*broker][]*partition {
	held := map[*broker][]*partition{}
	for _, p := range l.open {
		for _, b := range p.replicas {
			if float64(p.weight) >= b.share/exchangeCandidates && l.mayGive(p, b) {
				held[b] = append(held[b], p)
			}
		}
	}
	for b, all := range held {
		slices.SortStableFunc(all, func(x, y *partition) int { return cmp.Compare(y.weight, x.weight) })
		held[b] = all[:min(len(all), exchangeCandidates)]
	}
	return held
}

func bestExchange(from, to *broker, held map[*broker][]*partition) (best exchange) {
	for _, large := range held[from] {
		if !large.has(from) || !large.mayReplace(from, to) {
			continue
		}
		for _, small := range held[to] {
			difference := large.weight - small.weight
			isPossible := difference > 0 && small.has(to) && small.mayReplace(to, from)
			if !isPossible || !isWorthCopying(from, to, difference) {
				continue
			}
			if value := benefit(from, to, difference) / float64(large.weight+small.weight); value > best.value {
				best = exchange{large, small, value}
			}
		}
	}
	return best
}
