package operate

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestAGroupTakesTheOffsetsOfAnother(t *testing.T) {
	c, cl := billing(t)
	var partial kadm.Offsets
	partial.AddOffset("orders", 1, 99, -1)
	if err := kadm.NewClient(cl).CommitAllOffsets(t.Context(), "partial", partial); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		group, source string
		only          []Place
		want          string // the offsets afterwards, or a part of the error
		warning       string
	}{
		{group: "renamed", source: "billing", want: "orders/0=4 orders/1=4"},
		{group: "half", source: "billing", only: []Place{{"orders", []int32{1}}}, want: "orders/1=4"},
		{
			group: "renamed", source: "partial", want: "has changed 1 offset, but leaves out orders/0",
			warning: "orders/1 has no offset 99, so group renamed gets the nearest one, 10. " +
				"Group renamed has never had members, and too little is known about its commits. " +
				"If a consumer commits for it without members, as Flink does, it overwrites this change: stop it first. " +
				"Group partial has no offset in 1 partition of these topics, so the reset leaves out that part.",
		},
		{group: "renamed", source: "biling", want: "there is no group biling"},
		{group: "billing", source: "billing", want: "cannot take its own offsets"},
		{group: "renamed", source: "billing", only: []Place{{Topic: "bills"}}, want: "group billing has no committed offsets in bills"},
	} {
		to, err := ReadTarget("group "+step.source, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		o := ResetOffsets{Groups: []string{step.group}, To: to, Only: step.only}
		plan, err := planNow(t.Context(), c, o)
		if err == nil {
			_, err = carryOut(t.Context(), c, plan.basis.bound)
		}
		got := fmt.Sprint(err)
		if err == nil {
			got = committedOffsets(t, kadm.NewClient(cl), step.group)
		}
		isRight := got == step.want || err != nil && strings.Contains(got, step.want)
		if !isRight || plan.Warning() != step.warning {
			t.Errorf("%s: %s, with the warning %q; want %s and %q", o.Line(), got, plan.Warning(), step.want, step.warning)
		}
	}
}

func committedOffsets(t *testing.T, client *kadm.Client, group string) string {
	t.Helper()
	offsets, err := client.FetchOffsets(t.Context(), group)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, o := range offsets.Sorted() {
		all = append(all, fmt.Sprintf("%s/%d=%d", o.Topic, o.Partition, o.At))
	}
	return strings.Join(all, " ")
}
