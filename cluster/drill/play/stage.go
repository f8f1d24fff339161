package play

import (
	"context"
	"fmt"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
)

// Stage runs drills on a cluster for the console.
type Stage struct {
	Cluster *cluster.Client
	Kept    Store
	Beside  func() (making func(topic string), end func() error, err error) // see [Player]
}

// Programme has the shipped drills, the files that were run before, and all results.
type Programme struct {
	Drills []script.Drill
	Runs   []Run // the newest first
}

// Programme returns all drills and results. It leaves out files that no longer exist or have errors, but not their results.
func (s Stage) Programme() (p Programme, err error) {
	if p.Runs, err = s.Kept.All(); err != nil {
		return p, err
	}
	words := script.Shipped()
	for _, r := range p.Runs {
		if r.File != "" && !slices.Contains(words, r.File) {
			words = append(words, r.File)
		}
	}
	for _, word := range words {
		if d, err := script.Find(word); err == nil {
			p.Drills = append(p.Drills, d)
		}
	}
	return p, nil
}

// Play runs a drill by its name or file, or only the named cases. It writes only to those existing topics that are allowed.
func (s Stage) Play(ctx context.Context, name string, cases, allowed []string, tell func(Run)) (Run, error) {
	d, err := script.Find(name)
	if err == nil {
		d, err = d.Only(cases...)
	}
	if err != nil {
		return Run{}, err
	}
	player := Player{Cluster: s.Cluster, Drill: d, Keep: s.Kept, Beside: s.Beside, Tell: tell, Ask: func(topics []string) error {
		for _, topic := range topics {
			if !slices.Contains(allowed, topic) {
				return fmt.Errorf("the drill writes to %s, which now exists: start it again to confirm", human.And(topics))
			}
		}
		return nil
	}}
	return player.Play(ctx)
}
