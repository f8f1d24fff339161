package parts

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/internal/shell"
	"kdrill/tui/ui"
)

// AskCluster opens the form for another local cluster, with these values.
type AskCluster struct {
	Name  string
	Links bool
}

// StartCluster creates and starts another local cluster.
type StartCluster struct {
	Name  string
	Like  string   // the name of the open cluster, for a copy of it
	Flags []string // of kdrill up

	Plan reassign.Work // to show on the copy, nil for none
}

// Line implements Action.
func (s StartCluster) Line() shell.Line {
	line := shell.Command("kdrill up").With("--cluster", s.Name)
	if s.Like != "" {
		line = line.With("--like", s.Like)
	}
	for _, word := range s.Flags {
		line = line.Add(shell.Quote(word))
	}
	return line
}

var yesOrNo = []string{"no", "yes"}

// clusterFields are named after the flags of kdrill up, and have their defaults.
var clusterFields = []ui.Field{
	{Name: "mode", Value: "zookeeper", Choices: []string{"zookeeper", "kraft"}, Help: "kraft has controllers, like Kafka 4"},
	{Name: "brokers", Value: "3", Proposed: true, Check: checkCount, Help: "1 to 100"},
	{Name: "racks", Value: "0", Proposed: true, Check: checkCount, Help: "named a, b, c and so on; 0 for none"},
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

// Form returns the form. taken has the names of all clusters.
func (a AskCluster) Form(taken []string) *ui.Form {
	for n := 2; a.Name == ""; n++ {
		if name := "cluster-" + strconv.Itoa(n); !slices.Contains(taken, name) {
			a.Name = name
		}
	}
	fields := []ui.Field{clusterNameField(a.Name, "your shell switches to it, too", taken)}
	for _, field := range clusterFields {
		if field.Name == "links" && a.Links {
			field.Value = "yes"
		}
		fields = append(fields, field)
	}
	return ui.NewForm(ui.Form{
		Title: "Start another local cluster", Verb: "start", Fields: fields,
		Line: func(values []string) string { return readCluster(clusterFields, values).Line().String() },
		Submit: func(values []string) ([]ui.Request, error) {
			return []ui.Request{readCluster(clusterFields, values)}, nil
		},
	})
}

func clusterNameField(proposal, help string, taken []string) ui.Field {
	checkName := func(name string) error {
		if slices.Contains(taken, name) {
			return errors.New(ui.Keyed("this cluster exists: {C} switches to it"))
		}
		return cluster.CheckName(name)
	}
	return ui.Field{Name: "name", Value: proposal, Proposed: true, Check: checkName, Help: help}
}

// readCluster reads the name, and then the values of the fields.
func readCluster(fields []ui.Field, values []string) StartCluster {
	s := StartCluster{Name: values[0]}
	for i, field := range fields {
		flag := "--" + strings.ReplaceAll(field.Name, " ", "-")
		switch value := strings.TrimSpace(values[i+1]); value {
		case field.Value:
		case "yes":
			s.Flags = append(s.Flags, flag)
		default:
			s.Flags = append(s.Flags, flag, value)
		}
	}
	return s
}
