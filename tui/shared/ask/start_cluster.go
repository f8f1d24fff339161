package ask

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var yesOrNo = []string{"no", "yes"}

// clusterFields are named after the flags of kdrill up, and have their defaults.
var clusterFields = []form.Field{
	{Name: "mode", Value: "zookeeper", Choices: []string{"zookeeper", "kraft"}, Help: "kraft has controllers, like Kafka 4"},
	{Name: "brokers", Value: "3", Proposed: true, Width: form.NumberWidth, Check: checkCount, Help: "1 to 100"},
	{Name: "racks", Value: "0", Proposed: true, Width: form.NumberWidth, Check: checkCount, Help: "named a, b, c and so on; 0 for none"},
	{Name: "quorum in racks", Value: "no", Choices: yesOrNo, Help: "yes: a rack also has nodes of the quorum"},
	{Name: "links", Value: "no", Choices: yesOrNo, Help: "cut, slow, throttle and reset need them"},
	{Name: "timing", Value: "short", Choices: []string{"short", "apache"}, Help: "short timeouts, or Apache's defaults"},
}

func checkCount(text string) error {
	if _, err := strconv.ParseUint(strings.TrimSpace(text), 10, 16); err != nil {
		return errors.New("write a number, such as 3")
	}
	return nil
}

// NewCluster returns the form for another local cluster. taken has the names of all clusters.
func NewCluster(a contract.AskCluster, taken []string) *form.Form {
	for n := 2; a.Name == ""; n++ {
		if name := "cluster-" + strconv.Itoa(n); !slices.Contains(taken, name) {
			a.Name = name
		}
	}
	fields := []form.Field{clusterNameField(a.Name, "your shell switches to it, too", taken)}
	for _, field := range clusterFields {
		if field.Name == "links" && a.Links {
			field.Value = "yes"
		}
		fields = append(fields, field)
	}
	return form.New(form.Form{
		Title: "Start another local cluster", Verb: "start", Fields: fields,
		Line: func(v form.Values) string { return readCluster(clusterFields, v).Line().String() },
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{readCluster(clusterFields, v)}, nil
		},
	})
}

func clusterNameField(proposal, help string, taken []string) form.Field {
	checkName := func(name string) error {
		if slices.Contains(taken, name) {
			return errors.New(ui.Keyed("this cluster exists: {C} switches to it"))
		}
		return cluster.CheckName(name)
	}
	return form.Field{Name: "name", Value: proposal, Proposed: true, Check: checkName, Help: help}
}

// readCluster converts the values that differ from their defaults to flags.
func readCluster(fields []form.Field, v form.Values) contract.StartCluster {
	s := contract.StartCluster{Name: v.Raw("name")}
	for _, field := range fields {
		flag := "--" + strings.ReplaceAll(field.Name, " ", "-")
		switch value := v.Get(field.Name); value {
		case field.Value:
		case "yes":
			s.Flags = append(s.Flags, flag)
		default:
			s.Flags = append(s.Flags, flag, value)
		}
	}
	return s
}
