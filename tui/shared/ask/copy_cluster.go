package ask

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// copyFields are like [clusterFields].
var copyFields = []form.Field{
	{Name: "topics", Value: "*", Proposed: true, Help: "such as orders,payments-*"},
	{Name: "data", Value: "200MB", Proposed: true, Width: form.QuantityWidth, Check: checkSize, Help: "generated; no record is copied"},
	{Name: "traffic", Value: "no", Choices: yesOrNo, Help: "clients in the original's proportions"},
	{Name: "links", Value: "no", Choices: yesOrNo, Help: "cut, slow, throttle and reset need them"},
	{Name: "timing", Value: "short", Choices: []string{"short", "original"}, Help: "short timeouts, or the real ones"},
	{Name: "port", Placeholder: "any free one", Width: form.QuantityWidth + 1, Check: checkPort, Help: "of the first broker"},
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
func CopyForm(original string, taken []string, plan reassign.Work) *form.Form {
	const base = "copy" // the header adds the name of the original
	name := base
	for n := 2; slices.Contains(taken, name); n++ {
		name = base + "-" + strconv.Itoa(n)
	}
	read := func(v form.Values) contract.StartCluster {
		s := readCluster(copyFields, v)
		s.Like = original
		s.Plan = plan
		return s
	}
	return form.New(form.Form{
		Title: "Start a local copy of " + original, Verb: "start",
		Fields: append([]form.Field{clusterNameField(name, "the original is only read", taken)}, copyFields...),
		Line:   func(v form.Values) string { return read(v).Line().String() },
		Submit: func(v form.Values) ([]ui.Request, error) { return []ui.Request{read(v)}, nil },
	})
}
