package sameuser

import (
	"errors"
	"fmt"
)

// ErrClosed means that the other process has closed the connection. It needs no answer any more.
var ErrClosed = errors.New("the connection is closed")

// OtherUser is the error for a connection of another user.
type OtherUser struct{ Peer, Self int }

func (e OtherUser) Error() string {
	return fmt.Sprintf("it comes from a process of user %d, but this node runs as user %d: the nodes of one machine must be run by the same user", e.Peer, e.Self)
}
