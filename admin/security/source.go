package security

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"kdrill/internal/background"
)

// NoToken is the error of a source of credentials. No broker has seen the login.
type NoToken struct {
	From    string // a file, a command, or the host of the token endpoint
	Err     error
	Advice  string // what to do; empty for a token endpoint or file
	Refused bool   // the source is not asked again until [Retry], or until a file of the login changes
}

func (e NoToken) Error() string { return fmt.Sprintf("no token from %s: %v", e.From, e.Err) }
func (e NoToken) Unwrap() error { return e.Err }

// refusedError marks the error of a server that has checked the credentials and refused them.
type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }

// programError marks the error of a program. It is unknown whether the program has sent a password or asked its user.
type programError struct{ error }

func (e programError) Unwrap() error { return e.error }

// mostProgramFailures is the number of successive failures after which a program is not run again.
const mostProgramFailures = 3

// source gets credentials once for all connections of a process, and again shortly before they expire. One request runs
// at a time, and continues when its callers give up.
type source[T any] struct {
	name   string // for [NoToken.From]
	advice string
	// fetch returns credentials and their end, which is zero if they do not expire. It limits its own duration.
	fetch      func() (T, time.Time, error)
	renewAhead bool // renew in the background, so that no login waits

	attempts attempts

	mu              sync.Mutex
	value           T
	hasValue        bool
	usableUntil     time.Time // zero for no end
	running         *fetching[T]
	renewal         *time.Timer
	programFailures int
}

// fetching is a call of [source.fetch]. Its result is set when done is closed.
type fetching[T any] struct {
	done  chan struct{}
	value T
	err   error
}

// get returns credentials that have not expired.
func (s *source[T]) get(ctx context.Context) (T, error) {
	f := s.current()
	select {
	case <-f.done:
	case <-ctx.Done():
	}
	select {
	case <-f.done:
		return f.value, f.err
	default:
		var none T
		return none, NoToken{From: s.name, Err: ctx.Err(), Advice: s.advice}
	}
}

// current returns the stored credentials as a completed call, or the call that gets new ones.
func (s *source[T]) current() *fetching[T] {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now().Round(0) // the wall clock also runs while a laptop sleeps
	if s.hasValue && (s.usableUntil.IsZero() || now.Before(s.usableUntil)) {
		return completed(s.value, nil)
	}
	return s.start()
}

func completed[T any](value T, err error) *fetching[T] {
	f := &fetching[T]{done: make(chan struct{}), value: value, err: err}
	close(f.done)
	return f
}

// start calls fetch in the background, unless it runs already or its last failure forbids it. The caller holds the lock.
func (s *source[T]) start() *fetching[T] {
	if s.running != nil {
		return s.running
	}
	if _, err := s.attempts.check(s.name); err != nil {
		var none T
		return completed(none, err)
	}
	f := &fetching[T]{done: make(chan struct{})}
	s.running = f
	background.Go(func() {
		defer close(f.done)
		value, expires, err := s.fetch()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.running = nil
		if err != nil {
			f.err = s.recordFailure(err)
		} else {
			f.value = value
			s.store(value, expires)
		}
		s.scheduleRenewal()
	})
	return f
}

func (s *source[T]) store(value T, expires time.Time) {
	s.attempts.accept(s.name)
	s.programFailures = 0
	s.value = value
	s.hasValue = true
	s.usableUntil = time.Time{}
	if !expires.IsZero() {
		left := max(time.Until(expires), 2*firstPause) // a wrong clock must not cause a request for each use
		s.usableUntil = time.Now().Round(0).Add(left - min(time.Minute, left/4))
	}
}

func (s *source[T]) recordFailure(err error) error {
	_, refused := errors.AsType[refusedError](err)
	if _, ofProgram := errors.AsType[programError](err); ofProgram {
		s.programFailures++
		neverWorked := s.usableUntil.IsZero()
		refused = neverWorked || s.programFailures >= mostProgramFailures
	}
	failure := NoToken{From: s.name, Err: err, Advice: s.advice, Refused: refused}
	if refused {
		s.attempts.refuse(s.name, failure, false)
	} else {
		s.attempts.pause(s.name, failure)
	}
	return failure
}

func (s *source[T]) scheduleRenewal() {
	if s.renewal != nil {
		s.renewal.Stop()
	}
	left := time.Until(s.usableUntil)
	if !s.renewAhead || left < 3*firstPause {
		return
	}
	s.renewal = time.AfterFunc(left*2/3, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.start()
	})
}

// discard drops the stored credentials.
func (s *source[T]) discard() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasValue = false
	if s.renewal != nil {
		s.renewal.Stop()
	}
}

// reset permits the next request after a failure.
func (s *source[T]) reset() { s.attempts.reset() }

// tokenSources has the sources of tokens by their settings, so that all logins of a process share a token.
var tokenSources sync.Map

// sharedTokens returns the source that the process has for the settings in key. The first one is s.
func sharedTokens(key any, s *source[string]) *source[string] {
	shared, _ := tokenSources.LoadOrStore(key, s)
	return shared.(*source[string])
}
