package kclient

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// trickle sends a byte every so often, and then nothing more.
func trickle(conn net.Conn, bytes int, every time.Duration) {
	for range bytes {
		<-time.After(every)
		_, _ = conn.Write([]byte{1})
	}
}

func TestADeadlineCountsFromTheLastByte(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		conn := &idleTimeoutConn{Conn: near, activity: newActivity()}
		defer conn.Close()
		go trickle(far, 20, 900*time.Millisecond)
		begun := time.Now()
		_ = conn.SetReadDeadline(begun.Add(time.Second))
		read, err := 0, error(nil)
		for buffer := make([]byte, 10); err == nil; read++ {
			_, err = conn.Read(buffer)
		}
		if took := time.Since(begun); read != 21 || !errors.Is(err, os.ErrDeadlineExceeded) || took != 19*time.Second {
			t.Errorf("%d reads, %v after %s; want 20 bytes in 18 s, and an end a second later", read, err, took)
		}
		_ = conn.SetReadDeadline(time.Now()) // a request is cancelled
		go trickle(far, 1, 0)
		if _, err := conn.Read(make([]byte, 10)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("what was cancelled goes on: %v", err)
		}
	})
}

func TestABrokerIsHeardAsLongAsItSends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		activity := newActivity()
		conn := &idleTimeoutConn{Conn: near, activity: activity}
		defer conn.Close()
		go trickle(far, 10, 800*time.Millisecond)
		go func() {
			for buffer := make([]byte, 10); ; {
				if _, err := conn.Read(buffer); err != nil {
					return
				}
			}
		}()
		begun := time.Now()
		ctx, cancel := activity.untilSilent(t.Context(), 900*time.Millisecond)
		defer cancel()
		<-ctx.Done()
		if took := time.Since(begun); took != 8900*time.Millisecond {
			t.Errorf("given up after %s; it was silent from 8 s on", took)
		}
		if trip := activity.roundTrip.Load(); trip != 0 {
			t.Errorf("a round trip of %s, and nothing was asked", time.Duration(trip))
		}
	})
}
