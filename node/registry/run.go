// Package registry runs a schema registry with the REST API of Confluent's.
//
// Its state is in the compacted topic _schemas, in the records of Confluent's registry. A cluster has one registry, which is the only writer of the
// topic. It reads the topic at its start, and after a write whose outcome is unknown. A change takes effect when the brokers have acknowledged it.
// Requests that only read are answered from memory, also while no broker runs.
//
// Each request has its own goroutine. Changes run one at a time, and a mutex guards the [state]. A request parses and compares schemas
// with package compat before its change, and without the mutex. Of a parsed schema, only its [hashes] are kept.
package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"kdrill/admin/records/schemas"
	"kdrill/admin/security/identity"
	"kdrill/internal/loopback"
	"kdrill/internal/memory"
	"kdrill/node/config"
)

// servingFile is written to the folder of the configuration when the registry has read its topic.
const servingFile = "serving"

// settings are the configuration of a registry. The properties have the names of Confluent's.
type settings struct {
	address   string
	bootstrap []string
	cluster   *identity.Pin
	topic     string
	replicas  int16
	timeout   time.Duration // of a change
	level     string        // of compatibility, until a request sets the global one
}

func load(path string) (settings, error) {
	f, err := config.Load(path)
	if err != nil {
		return settings{}, err
	}
	f.Require("kafkastore.bootstrap.servers")
	s := settings{
		topic: f.String("kafkastore.topic", "_schemas"), replicas: int16(f.Int("kafkastore.topic.replication.factor", 3, 1, 100)),
		timeout: f.Millis("kafkastore.timeout.ms", 30*time.Second), level: strings.ToUpper(f.String("schema.compatibility.level", "BACKWARD")),
	}
	for _, address := range f.List("kafkastore.bootstrap.servers") {
		s.bootstrap = append(s.bootstrap, strings.TrimPrefix(address, "PLAINTEXT://"))
	}
	s.cluster = identity.OfNode(f)
	s.address = strings.TrimPrefix(f.String("listeners", "http://127.0.0.1:8081"), "http://")
	if _, _, err := net.SplitHostPort(s.address); err != nil {
		f.Reject("listeners", "must be one address, such as http://127.0.0.1:8081")
	}
	if !isLevel(s.level) {
		f.Reject("schema.compatibility.level", "must be one of %s", strings.Join(schemas.Levels, ", "))
	}
	return s, f.Err()
}

// Run runs the registry described by the file at path until ctx is done. It writes its log to out.
func Run(ctx context.Context, path string, out io.Writer) error {
	s, err := load(path)
	if err != nil {
		return err
	}
	memory.Tune(50)
	log := slog.New(slog.NewTextHandler(out, nil))
	listener, err := loopback.Listen(s.address)
	if err != nil {
		return err
	}
	defer listener.Close()
	topic, err := openTopic(s, log)
	if err != nil {
		return err
	}
	defer topic.close()
	r := newRegistry(topic, s, log)
	r.local = listener.Addr().(*net.TCPAddr).IP.IsLoopback()
	if err := errors.Join(topic.create(ctx), r.catchUp(ctx)); ctx.Err() != nil {
		return nil
	} else if err != nil {
		return fmt.Errorf("cannot read the topic %s: %w", s.topic, err)
	}
	server := &http.Server{
		Handler: r, ReadTimeout: time.Minute, IdleTimeout: 5 * time.Minute, MaxHeaderBytes: 64 << 10,
		BaseContext: func(net.Listener) context.Context { return ctx }, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn),
	}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	err = os.WriteFile(filepath.Join(filepath.Dir(path), servingFile), []byte(s.address+"\n"), 0o600)
	if err != nil && !errors.Is(err, os.ErrPermission) && !errors.Is(err, syscall.EROFS) { // a container has no writable folder, and no supervisor
		return err
	}
	go memory.ForgetStart()
	go r.outlineAll(ctx)
	log.Info("registry serves", "address", s.address, "subjects", len(r.state.subjects))
	if err := server.Serve(listener); ctx.Err() == nil {
		return err
	}
	log.Info("registry stopped")
	return nil
}
