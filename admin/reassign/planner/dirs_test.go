package planner

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// dirsOf builds a broker. The directory "100#:30,20" has a disk of 100 MB, is cordoned, and has replicas of 30 and 20 MB.
func dirsOf(text string) DirRequest {
	r := DirRequest{Broker: 1, MayMove: func(admin.TopicPartition) bool { return true }}
	for i, word := range strings.Fields(text) {
		total, sizes, _ := strings.Cut(word, ":")
		dir := Dir{Path: fmt.Sprint("/d", i), Sizes: map[admin.TopicPartition]int64{}}
		total, dir.Cordoned = strings.CutSuffix(total, "#")
		dir.Total = number(total) * 1e6
		dir.Usable = dir.Total
		for id, size := range strings.FieldsFunc(sizes, func(r rune) bool { return r == ',' }) {
			dir.Sizes[admin.TopicPartition{Topic: fmt.Sprint("t", i), Partition: int32(id)}] = number(size) * 1e6
			dir.Bytes += number(size) * 1e6
			dir.Usable = max(0, dir.Usable-number(size)*1e6)
		}
		r.Dirs = append(r.Dirs, dir)
	}
	return r
}

// after returns the bytes that each directory has after a plan, and those that it receives.
func (r DirRequest) after(plan DirPlan) (held, arriving map[string]int64) {
	held, arriving = map[string]int64{}, map[string]int64{}
	for _, dir := range r.Dirs {
		for at, size := range dir.Sizes {
			held[cmp.Or(plan.Targets[at], dir.Path)] += size
			arriving[plan.Targets[at]] += size
		}
	}
	return held, arriving
}

func TestDirectoriesBecomeEven(t *testing.T) {
	for text, want := range map[string]string{
		"100:10,10,10,10 100":       "20 20 after 2 moves",
		"100:10,10,10,10 300":       "10 30 after 3 moves",
		"0:10,10,10,10 0":           "20 20 after 2 moves",
		"100:10,10 100:21":          "20 21 after 0 moves",
		"200:30,30 200:20,20":       "50 50 after 2 moves",
		"100:0,0,0 100":             "0 0 after 0 moves",
		"100#:10,10 100:10 100:10":  "0 20 20 after 2 moves",
		"100#:10,10 100#":           "20 0 after 0 moves",
		"100:60 100:1":              "/d0 of broker-1 stays 97 % above its share of the bytes: the replicas that may move are too large",
		"100#:30,30 100:30":         "broker-1 has no room for the replicas of its cordoned directories",
		"100:20,20,20,20,20 100:70": "/d1 would be more than 85 % full",
	} {
		r := dirsOf(text)
		plan, err := EvenDirs(r)
		held, _ := r.after(plan)
		got := ""
		for _, dir := range r.Dirs {
			got += fmt.Sprint(held[dir.Path]/1e6, " ")
		}
		if got += fmt.Sprintf("after %d moves %s %v", len(plan.Targets), plan.Note, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func randomDirs(chance *rand.Rand) (text string) {
	for range 2 + chance.IntN(4) {
		text += fmt.Sprint(" ", 100+chance.IntN(200), []string{":", ":", ":", "#:"}[chance.IntN(4)])
		for range chance.IntN(7) {
			text += fmt.Sprint(chance.IntN(17), ",")
		}
	}
	return text
}

func TestRandomPlansForDirectoriesKeepTheLimits(t *testing.T) {
	chance := rand.New(rand.NewPCG(seed.New(t), 0))
	for range need.Rounds(500, 20000) {
		text := randomDirs(chance)
		r := dirsOf(text)
		r.DiskLimit = 30 + chance.IntN(70)
		r.MayMove = func(at admin.TopicPartition) bool { return at.Partition > 0 }
		plan, _ := EvenDirs(r) // a refusal moves nothing
		if again, _ := EvenDirs(r); !maps.Equal(plan.Targets, again.Targets) {
			t.Fatalf("%s: the same input gives another plan", text)
		}
		if plan.Targets[admin.TopicPartition{Topic: "t0"}] != "" {
			t.Fatalf("%s: a replica moves that has to stay", text)
		}
		_, arriving := r.after(plan)
		for _, dir := range r.Dirs {
			isOverfull := (dir.Total-dir.Usable+arriving[dir.Path])*100 > dir.Total*int64(r.DiskLimit)
			if arriving[dir.Path] > 0 && (dir.Cordoned || isOverfull) {
				t.Fatalf("%s: %s gets %d bytes with a limit of %d%%", text, dir.Path, arriving[dir.Path], r.DiskLimit)
			}
		}
	}
}
