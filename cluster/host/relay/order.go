package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"kdrill/internal/closing"
)

// Order changes what a running relay does. It is one JSON object. The relay answers with another when the order is carried out.
type Order struct {
	Plan
	Reset [][2]string `json:"reset,omitempty"` // pairs of nodes whose connections to each other are reset
}

type answer struct {
	Error string `json:"error,omitempty"`
}

// orderTimeout limits how long a relay may take to carry out an order.
const orderTimeout = 2 * time.Second

// Serve carries out orders until ctx ends, and then closes the relay.
func (r *Relay) Serve(ctx context.Context, orders net.Listener) error {
	defer r.Close()
	defer closing.AtEnd(ctx, orders)()
	for {
		conn, err := orders.Accept()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		r.goroutines.Go(func() { r.handle(conn) })
	}
}

func (r *Relay) handle(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(orderTimeout))
	var o Order
	err := json.NewDecoder(conn).Decode(&o)
	if errors.Is(err, io.EOF) { // a probe, which sends nothing
		return
	}
	if err == nil {
		err = r.Follow(o.Plan)
	}
	for _, ends := range o.Reset {
		r.Reset(ends[0], ends[1])
	}
	var a answer
	if err != nil {
		a.Error = err.Error()
	}
	r.log.Info("order carried out", "links", o.Links, "reset", o.Reset, "err", err)
	_ = json.NewEncoder(conn).Encode(a)
}

// Send sends the order to the relay at the other end of a connection and returns the relay's error.
func (o Order) Send(conn net.Conn) error {
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(orderTimeout)); err != nil {
		return err
	}
	if err := json.NewEncoder(conn).Encode(o); err != nil {
		return err
	}
	var a answer
	if err := json.NewDecoder(conn).Decode(&a); err != nil {
		return fmt.Errorf("no answer from the relay: %w", err)
	}
	if a.Error != "" {
		return errors.New(a.Error)
	}
	return nil
}
