package quorum

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"kdrill/internal/sameuser"
	"kdrill/internal/socket"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// inbound is a connection from another node to this one.
type inbound struct {
	raw    syscall.RawConn // nil if the connection has no file descriptor
	busy   atomic.Bool     // frames are being read from it
	pauses atomic.Int64    // how often the reader has emptied the connection
}

// mark is a position in the messages of another node.
type mark struct {
	conn  *inbound
	pause int64 // the position is reached when inbound.pauses has this value
}

// addInbound registers a connection.
func (t *transport) addInbound(conn net.Conn) *inbound {
	in := &inbound{}
	if c, ok := conn.(syscall.Conn); ok {
		in.raw, _ = c.SyscallConn()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inbound[in] = struct{}{}
	return in
}

// removeInbound removes a connection.
func (t *transport) removeInbound(in *inbound) {
	t.mu.Lock()
	delete(t.inbound, in)
	t.mu.Unlock()
	in.pause()
}

// pause records that the reader has emptied the connection.
func (in *inbound) pause() {
	in.busy.Store(false)
	in.pauses.Add(1)
}

// unread returns a mark behind the unread messages of each node that has any.
func (t *transport) unread() (marks []mark) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for in := range t.inbound {
		next := in.pauses.Load() + 1
		if in.busy.Load() || in.hasUnread() {
			marks = append(marks, mark{in, next})
		}
	}
	return marks
}

// hasUnread reports whether the operating system has unread bytes for the connection.
func (in *inbound) hasUnread() bool { return in.raw != nil && socket.HasUnread(in.raw) }

// allRead reports whether everything up to marks has been read.
func allRead(marks []mark) bool {
	for _, m := range marks {
		if m.conn.pauses.Load() < m.pause {
			return false
		}
	}
	return true
}

// receive reads the messages of one peer.
func (t *transport) receive(ctx context.Context, conn net.Conn) error {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	defer conn.Close()
	defer t.silent.Remove(conn)
	conn.SetReadDeadline(time.Now().Add(writeTimeout))
	hello := make([]byte, helloSize)
	if _, err := io.ReadFull(conn, hello); err != nil {
		return nil // the peer only tested the port
	}
	ids := hello[len(helloMagic):]
	from, to, last := binary.BigEndian.Uint64(ids), binary.BigEndian.Uint64(ids[8:]), binary.BigEndian.Uint64(ids[16:])
	switch {
	case string(hello[:len(helloMagic)]) != helloMagic:
		return errors.New("not a ZooKeeper node of kdrill, or one of another version")
	case to != t.id:
		return fmt.Errorf("node %d expects node %d at this address, but this is node %d: the server lines of their configurations differ", from, to, t.id)
	case from == t.id || from == 0:
		return fmt.Errorf("another node has the same number %d as this one: change the myid of one of them", from)
	}
	addr := make([]byte, binary.BigEndian.Uint16(ids[24:]))
	if _, err := io.ReadFull(conn, addr); err != nil {
		return nil
	}
	if err := sameuser.Check(conn.LocalAddr(), conn.RemoteAddr()); err != nil {
		return fmt.Errorf("refused as node %d: %w", from, err)
	}
	conn.SetReadDeadline(time.Time{})
	t.silent.Remove(conn)
	p := t.addGuest(from, string(addr))
	t.to.checkPeerLog(from, last)
	p.inbound.Add(1)
	defer func() {
		if p.inbound.Add(-1) == 0 {
			t.removeGuest(p)
			t.to.peerDown(from)
		}
	}()
	in := t.addInbound(conn)
	defer t.removeInbound(in)
	r := bufio.NewReaderSize(socket.Direct(conn), 32<<10)
	for {
		kind, body, err := readFrame(r)
		in.busy.Store(true)
		if err != nil {
			if errors.Is(err, errFrame) {
				return err
			}
			return nil
		}
		switch kind {
		case frameMessage:
			m := &raftpb.Message{}
			if err := proto.Unmarshal(body, m); err != nil || m.GetFrom() != from || m.GetType() == raftpb.MsgSnap {
				return fmt.Errorf("unreadable message from node %d", from)
			}
			t.to.received(m)
		case frameFile:
			t.removeInbound(in) // the connection only carries this file, which may take long
			if err := t.receiveSnapshot(r, from, body); err != nil {
				return err
			}
		case frameTouched:
			ids := make([]int64, len(body)/8)
			for i := range ids {
				ids[i] = int64(binary.BigEndian.Uint64(body[8*i:]))
			}
			t.to.touched(ids)
		default:
			return fmt.Errorf("frame of unknown kind %d", kind)
		}
		if !buffered(r) {
			in.pause()
			t.to.wake()
		}
	}
}
