// Package shop runs the services of the demo: a small shop whose orders become payments and then shipments.
//
// Each service is a process with an ordinary Kafka client. The shop has one bug on purpose: the checkout writes an order
// whose amount is not a number, and the payments cannot get past it.
package shop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/node/client"
	"kdrill/node/config"
)

// The topics of the shop.
const (
	Orders    = "shop.orders"
	Payments  = "shop.payments"
	Shipments = "shop.shipments"
)

// Partitions is the number of partitions of each topic.
const Partitions = 6

// Topics are the topics in the order in which an order passes them.
var Topics = []string{Orders, Payments, Shipments}

// Service is a program of the shop.
type Service struct {
	Name    string
	Reads   string // a topic, empty for the checkout
	Writes  string // a topic, empty for the last service
	Members int    // its processes
	// process returns the value to write for a value that was read.
	process func(value []byte) (any, error)
}

// Services are all services. Each one that reads does so as the group [Service.Group].
var Services = []Service{
	{Name: "checkout", Writes: Orders, Members: 1},
	{Name: "payments", Reads: Orders, Writes: Payments, Members: 1, process: charge},
	{Name: "shipping", Reads: Payments, Writes: Shipments, Members: 2, process: ship},
	{Name: "mailer", Reads: Shipments, Members: 1, process: mail},
}

// Group returns the consumer group of the service, empty if it reads nothing.
func (s Service) Group() string {
	if s.Reads == "" {
		return ""
	}
	return "shop-" + s.Name
}

// SessionTimeout is the session timeout of the shop's consumers: the shortest one that brokers allow by default.
const SessionTimeout = 6 * time.Second

// SceneSetting names the incident that is staged in the shop. With it, the checkout writes no broken order.
const SceneSetting = "demo.scene"

// Run runs the service that the file at configPath names until ctx is done. It writes its log to out.
func Run(ctx context.Context, configPath string, out io.Writer) error {
	f, err := config.Load(configPath)
	if err != nil {
		return err
	}
	f.Require("bootstrap.servers")
	name := f.String("demo", "")
	hasScene := f.String(SceneSetting, "") != ""
	i := slices.IndexFunc(Services, func(s Service) bool { return s.Name == name })
	if i < 0 {
		f.Reject("demo", "must name a service of the shop, such as checkout")
	}
	options := []kgo.Opt{
		kgo.SeedBrokers(f.List("bootstrap.servers")...), kgo.ClientID(f.String("client.id", name)), kgo.AlwaysRetryEOF(),
		kgo.MetadataMinAge(time.Second), // like Java's client
		security.PinnedDialer(identity.OfNode(f)),
	}
	if err := f.Err(); err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(out, nil))
	ready := func() {
		log.Info("service is ready", "reads", Services[i].Reads, "writes", Services[i].Writes)
		if err := os.WriteFile(filepath.Join(filepath.Dir(configPath), client.ServingFile), []byte("it works\n"), 0o644); err != nil {
			log.Error("cannot report that the service is ready", "err", err)
		}
	}
	if s := Services[i]; s.Reads == "" {
		err = checkout(ctx, options, hasScene, log, ready)
	} else {
		err = s.consume(ctx, options, log, ready)
	}
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

type order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Item     string `json:"item"`
	Amount   any    `json:"amount"`
}

type payment struct {
	Order  string  `json:"order"`
	Status string  `json:"status"`
	Amount float64 `json:"amount"`
}

type shipment struct {
	Order   string `json:"order"`
	Status  string `json:"status"`
	Carrier string `json:"carrier"`
}

// The number of the first order, and of the one that the payments cannot process.
const (
	firstOrder  = 10_000
	brokenOrder = firstOrder + 24
)

func newOrder(number int64) order {
	items := []string{"tea", "coffee", "cocoa", "sugar", "honey", "kettle", "mug"}
	o := order{
		ID: fmt.Sprint("ORD-", number), Customer: fmt.Sprint("c-", number*37%251), Item: items[number%int64(len(items))],
		Amount: float64(number*7919%49_500+500) / 100,
	}
	if number == brokenOrder {
		o.Amount = "NaN"
	}
	return o
}

func charge(value []byte) (any, error) {
	var o order
	if err := json.Unmarshal(value, &o); err != nil {
		return nil, err
	}
	amount, ok := o.Amount.(float64)
	if !ok {
		return nil, fmt.Errorf("the amount %v is not a number", o.Amount)
	}
	return payment{Order: o.ID, Status: "authorized", Amount: amount}, nil
}

func ship(value []byte) (any, error) {
	var p payment
	if err := json.Unmarshal(value, &p); err != nil {
		return nil, err
	}
	carrier := "letter"
	if p.Amount > 100 {
		carrier = "parcel"
	}
	return shipment{Order: p.Order, Status: "dispatched", Carrier: carrier}, nil
}

func mail(value []byte) (any, error) { return nil, json.Unmarshal(value, new(shipment)) }
