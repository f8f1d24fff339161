package parts

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/ui"
)

// copyFields are like [clusterFields].
var copyFields = []ui.Field{
	{Name: "topics", Value: "*", Proposed: true, Help: "such as orders,payments-*"},
	{Name: "data", Value: "200MB", Proposed: true, Check: checkSize, Help: "generated; no record is copied"},
	{Name: "traffic", Value: "no", Choices: yesOrNo, Help: "clients in the original's proportions"},
	{Name: "links", Value: "no", Choices: yesOrNo, Help: "cut, slow, throttle and reset need them"},
	{Name: "timing", Value: "short", Choices: []string{"short", "original"}, Help: "short timeouts, or the real ones"},
	{Name: "port", Proposed: true, Check: checkPort, Help: "of the first broker; empty for any free ones"},
}

func checkPort(text string) error {
	text = strings.TrimSpace(text)
	if port, err := strconv.ParseUint(text, 10, 16); text != "" && (err != nil || port == 0) {
		return errors.New("write a port, such as 19092")
	}
	return nil
}

func checkSize(text string) error {
	_, err := human.ParseBytes(text)
	return err
}

// CopyForm returns the form for a local copy of the open cluster. taken has the names of all clusters.
func CopyForm(original string, taken []string, plan reassign.Work) *ui.Form {
	const base = "copy" // the header adds the name of the original
	name := base
	for n := 2; slices.Contains(taken, name); n++ {
		name = base + "-" + strconv.Itoa(n)
	}
	read := func(values []string) StartCluster {
		s := readCluster(copyFields, values)
		s.Like = original
		s.Plan = plan
		return s
	}
	return ui.NewForm(ui.Form{
		Title: "Start a local copy of " + original, Verb: "start",
		Fields: append([]ui.Field{clusterNameField(name, "the original is only read", taken)}, copyFields...),
		Line:   func(values []string) string { return read(values).Line().String() },
		Submit: func(values []string) ([]ui.Request, error) { return []ui.Request{read(values)}, nil },
	})
}
