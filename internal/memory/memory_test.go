package memory

import (
	"testing"
	"time"
)

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		room, live int64
		want       int
	}{
		{minRoom, 0, 50},
		{minRoom, 4 << 20, 50},
		{minRoom, 1 << 30, 50},
		{Room / 4, 1 << 20, 100},
		{Room, 0, 400},
		{Room, 1 << 20, 400},
		{Room, 8 << 20, 200},
		{Room, 32 << 20, 50},
		{Room, 1 << 30, 50},
	} {
		if got := percent(50, c.room, c.live); got != c.want {
			t.Errorf("room of %d bytes for %d live bytes: %d %%, want %d", c.room, c.live, got, c.want)
		}
	}
}

func TestRoomFollowsWork(t *testing.T) {
	size := int64(minRoom)
	var before time.Duration
	for _, c := range []struct {
		lasted time.Duration
		want   int64
	}{
		{10 * time.Second, minRoom},
		{100 * time.Millisecond, minRoom},
		{100 * time.Millisecond, 2 * minRoom},
		{100 * time.Millisecond, 4 * minRoom},
		{100 * time.Millisecond, Room},
		{100 * time.Millisecond, Room},
		{3 * time.Second, Room},
		{4 * time.Second, Room / 2},
		{2 * time.Minute, Room / 4},
		{2 * time.Minute, minRoom},
		{2 * time.Minute, minRoom},
	} {
		if size = room(size, before, c.lasted); size != c.want {
			t.Errorf("after %s: %d bytes, want %d", c.lasted, size, c.want)
		}
		before = c.lasted
	}
}
