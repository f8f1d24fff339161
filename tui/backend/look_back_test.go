package backend

import (
	"testing"

	"kdrill/admin"
)

func TestAConsoleSearchesKafkasLogsOnce(t *testing.T) {
	var l lookBack
	if !l.begin() {
		t.Fatal("the first search does not begin")
	}
	if l.begin() {
		t.Error("a second search begins beside the first")
	}
	if l.set("", &admin.Absences{}); l.begin() {
		t.Error("a second search begins after the first")
	}
}
