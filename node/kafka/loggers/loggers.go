// Package loggers has the loggers of a broker, named like Kafka's loggers for the same parts. Their levels can be
// changed while the broker runs.
package loggers

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"sync"
)

// Root is the parent of all other loggers.
const Root = "root"

// The names of the loggers.
const (
	Kafka       = "kafka"
	Server      = "kafka.server"
	Network     = "kafka.network"
	Log         = "kafka.log"
	Replica     = "kafka.cluster"
	Controller  = "kafka.controller"
	Group       = "kafka.coordinator.group"
	Transaction = "kafka.coordinator.transaction"
	Share       = "kafka.coordinator.share"
	Authorizer  = "kafka.authorizer.logger"
)

// LevelNames maps Kafka's names of levels.
var LevelNames = map[string]slog.Level{
	"TRACE": -8, "DEBUG": slog.LevelDebug, "INFO": slog.LevelInfo, "WARN": slog.LevelWarn, "ERROR": slog.LevelError, "FATAL": 12,
}

func levelName(level slog.Level) string {
	for name, l := range LevelNames {
		if l == level {
			return name
		}
	}
	return level.String()
}

// Loggers write to one log. Each has a minimum level; without a level of its own, it inherits one from its nearest
// parent by name.
type Loggers struct {
	out slog.Handler

	mu  sync.Mutex
	own map[string]slog.Level     // explicitly set levels
	now map[string]*slog.LevelVar // effective levels of all loggers
}

// New creates loggers that write to out.
func New(out io.Writer) *Loggers {
	const all = slog.Level(-100) // pass everything: each logger applies its own level
	l := &Loggers{
		out: slog.NewTextHandler(out, &slog.HandlerOptions{Level: all}),
		own: map[string]slog.Level{Root: slog.LevelInfo}, now: map[string]*slog.LevelVar{},
	}
	for _, name := range []string{
		Root, Kafka, Server, Network, Log, Replica, Controller, Group, Transaction, Share, Authorizer,
	} {
		l.now[name] = new(slog.LevelVar)
	}
	return l
}

// Named returns one of the loggers.
func (l *Loggers) Named(name string) *slog.Logger { return slog.New(levelled{l.out, l.now[name]}) }

// Levels returns the effective levels by logger.
func (l *Loggers) Levels() map[string]string {
	levels := map[string]string{}
	for name, level := range l.now {
		levels[name] = levelName(level.Level())
	}
	return levels
}

// Change sets levels. With nil, a logger inherits its level again.
func (l *Loggers) Change(levels map[string]*slog.Level) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, level := range levels {
		delete(l.own, name)
		if level != nil {
			l.own[name] = *level
		}
	}
	for name, level := range l.now {
		level.Set(l.resolve(name))
	}
}

// resolve returns the level of a logger or of its nearest parent with a level. The caller holds mu.
func (l *Loggers) resolve(name string) slog.Level {
	for {
		if level, ok := l.own[name]; ok {
			return level
		}
		dot := strings.LastIndexByte(name, '.')
		if dot < 0 {
			return l.own[Root]
		}
		name = name[:dot]
	}
}

// levelled is a handler whose level can change.
type levelled struct {
	slog.Handler
	level *slog.LevelVar
}

func (h levelled) Enabled(_ context.Context, level slog.Level) bool { return level >= h.level.Level() }

func (h levelled) WithAttrs(attrs []slog.Attr) slog.Handler {
	return levelled{h.Handler.WithAttrs(attrs), h.level}
}

func (h levelled) WithGroup(name string) slog.Handler {
	return levelled{h.Handler.WithGroup(name), h.level}
}
