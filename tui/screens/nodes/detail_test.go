package nodes

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func openAt(d contract.Data, node string) *Screen {
	s := New()
	s.Update(d)
	s.Update(contract.Selection{Node: node})
	return s
}

func TestTheDetailOfANode(t *testing.T) {
	type texts = []string
	const events = "controller"
	for name, test := range map[string]struct {
		data          contract.Data
		node          string
		width         int
		shown, hidden texts
	}{
		"a broker":           {uitest.Healthy(), "broker-1", 130, texts{"if it fails", "session timeout", "Writes", events}, nil},
		"a narrow list":      {uitest.Healthy(), "broker-1", 70, texts{"9092", "pid 41210"}, nil},
		"its own events":     {uitest.Failed(), "broker-2", 220, texts{"kill"}, nil},
		"a wide list":        {uitest.Healthy(), "broker-1", 220, texts{events}, texts{"pid 41210", "127.0.0.1:9092"}},
		"a ZooKeeper node":   {uitest.Healthy(), "coordinator-1", 130, texts{"if it fails"}, texts{"Writes", events}},
		"a dead broker":      {uitest.Failed(), "broker-2", 130, texts{"SIGKILL", "session timeout"}, texts{"if it fails"}},
		"its successor":      {uitest.Failed(), "broker-3", 130, texts{"orders/0"}, nil},
		"before any reading": {contract.Data{Status: uitest.Status()}, "coordinator-1", 130, texts{"coordinator-1"}, texts{"if it fails"}},
	} {
		test.data.Page = 40
		test.data.Rates = map[string][]float64{contract.RatesOf(1): {5, 7}}
		screen := ansi.Strip(openAt(test.data, test.node).View(uitest.Frame(test.data, test.width, 50)))
		_, detail, _ := strings.Cut(screen, "┛")
		for _, text := range slices.Concat(test.shown, test.hidden) {
			if want := slices.Contains(test.shown, text); strings.Contains(detail, text) != want {
				t.Errorf("%s: want %q: %t\n%s", name, text, want, screen)
			}
		}
	}
}

func TestTheListShowsTheVersionOfKafka(t *testing.T) {
	for third, wanted := range map[string][]string{"3.9": {"Kafka 3.9 "}, "4.1": {"Kafka 3.9 and 4.1", "version", "broker-3 4.1 "}} {
		d := uitest.Healthy()
		d.Status.Engine = "apache-3.9.1"
		d.Snapshot.Brokers[0].Version, d.Snapshot.Brokers[1].Version, d.Snapshot.Brokers[2].Version = "3.9", "3.9", third
		screen := strings.Join(strings.Fields(ansi.Strip(openAt(d, "broker-1").View(uitest.Frame(d, 160, 45)))), " ")
		for _, want := range wanted {
			if !strings.Contains(screen, want) {
				t.Errorf("%q is missing in %s", want, screen)
			}
		}
	}
}

func TestEnterOpensWhatIsKnownAboutANode(t *testing.T) {
	remote := uitest.Healthy()
	remote.Status = nil
	for _, test := range []struct {
		data contract.Data
		node string
		want ui.ScreenName
	}{
		{uitest.Healthy(), "broker-1", contract.ReplicasScreen},
		{uitest.Healthy(), "coordinator-1", contract.LogScreen},
		{remote, "coordinator-1", contract.CoordinatorsScreen},
		{uitest.Empty(), "", ""},
	} {
		if got, _ := openAt(test.data, test.node).openKey().Press()[0].(ui.Open); got.Screen != test.want {
			t.Errorf("%q opens %q, want %q", test.node, got.Screen, test.want)
		}
	}
}

func TestBrokersAreComparedOnlyWithThoseThatServe(t *testing.T) {
	d := uitest.Failed()
	d.Snapshot.Brokers[0].LogBytes, d.Snapshot.Brokers[1].LogBytes, d.Snapshot.Brokers[2].LogBytes = 9e9, 0, 0
	d.Snapshot.Brokers[2].Registered = false
	if got := openAt(d, "").medians[logBytes]; got != 9e9 {
		t.Errorf("the median is %v, want the size of the only broker that serves", got)
	}
}

func TestAPlusMarksOnlyARateThatLacksPartitions(t *testing.T) {
	s, partly := New(), contract.Node{In: 5, Leads: 4, Rated: 3}
	unknown := contract.Node{In: -1, Leads: 4}
	for want, cell := range map[string]ui.Cell{
		"5.0/s+": s.loadCell(partly, writes),
		"4":      s.loadCell(partly, leaders),
		"?":      s.loadCell(unknown, writes),
	} {
		if cell.Text != want {
			t.Errorf("got %q, want %q", cell.Text, want)
		}
	}
}

func TestTheDetailHasTheVerdictOnARestartThatTheListCuts(t *testing.T) {
	d := uitest.Failed()
	_, detail, _ := strings.Cut(ansi.Strip(openAt(d, "broker-1").View(uitest.Frame(d, 70, 40))), "┛")
	if !strings.Contains(detail, restartTitle) {
		t.Error(detail)
	}
}

func TestAZooKeeperNodeNeverStandsOutAmongBrokers(t *testing.T) {
	if New().standsOut(contract.Node{Coordinator: true, LogBytes: 9e9}, logBytes) {
		t.Error("it stands out")
	}
}

func TestAControllerIsFoundByItsNameBehindAnotherAddress(t *testing.T) {
	d := uitest.KRaft()
	d.Page = 40
	panel := &panes.Detail{Frame: uitest.Frame(d, 130, 50)}
	for name, isPredicted := range map[string]bool{"controller-101": true, "controller-109": false} {
		node := contract.Node{Name: name, Coordinator: true, Address: "127.0.0.1:1"}
		if got := New().predictLosses(panel, node); len(got) > 0 != isPredicted {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestColumnsStayThroughTheFirstReadingsAndAFault(t *testing.T) {
	measured := uitest.Healthy()
	measured.Status.At = measured.Status.At.Add(shareOver)
	for i := range measured.Status.Nodes {
		measured.Status.Nodes[i].CPU += shareOver
	}
	for width := 60; width <= 200; width += 5 {
		s := New()
		var titles []string
		for _, d := range []contract.Data{uitest.Healthy(), measured, uitest.Failed()} {
			d.Columns = width
			s.Update(d)
			line := strings.Split(ansi.Strip(s.View(uitest.Frame(d, width, 40))), "\n")[1]
			titles = append(titles, strings.Join(strings.Fields(line), " "))
		}
		if len(slices.Compact(titles)) > 1 {
			t.Errorf("%d columns: %q", width, titles)
		}
	}
}
