package contract

import (
	"time"

	"kdrill/admin"
	"kdrill/tui/widgets/ui"
)

// Selection is the part of the cluster that the user has chosen on the previous screen. As a request, it is sent to the open screen,
// which selects as much of it as it can.
type Selection struct {
	Partition admin.TopicPartition // without a topic for none
	Node      string
	Connector string
	At        time.Time
	IsInList  bool // the record that the screen's subject names is selected, and not opened
}

// SelectPartition returns the selection for a name such as orders/3. It is empty for other names.
func SelectPartition(name string) Selection {
	if at, isPartition := admin.ParsePartition(name); isPartition {
		return Selection{Partition: at}
	}
	return Selection{}
}

// Open returns the requests that open a screen on the selection.
func (s Selection) Open(screen ui.ScreenName, arg string) []ui.Request {
	return []ui.Request{ui.Open{Screen: screen, Arg: arg}, s}
}

// Carrier is a screen whose selection goes along when the user opens a tab.
type Carrier interface {
	Selected() Selection
}

// OpenConnector returns the requests that open the connectors with the cursor on one of them.
func OpenConnector(name string) []ui.Request {
	return Selection{Connector: name}.Open(ConnectorsScreen, "")
}
