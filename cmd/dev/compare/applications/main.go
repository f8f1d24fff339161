// Command applications measures what applications feel when brokers fail, for the client libraries that people use.
//
// For each fault, it starts a cluster with a proxy, and two small programs for each library: one writes, one reads. Two
// more run without the proxy. It prints the longest waits that they saw themselves, and the ones that the proxy reports.
// With -responses, it tests whether libraries understand each error that the proxy can return. docs/figures.md has the figures.
//
// [stage] is the cluster, [process] is one program, and [feeder] writes the records that the programs read, past the
// proxy and with short timeouts. So a reader that waits does so for its own reasons.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	chosen := flag.String("clients", "", "measure only these libraries, separated by commas")
	only := flag.String("faults", "", "cause only faults whose names contain one of these texts, separated by commas")
	times := flag.Int("times", 1, "play each fault this often")
	parallel := flag.Int("parallel", 1, "number of clusters at the same time")
	port := flag.Int("port", 12092, "port of broker-1; each further cluster adds 100")
	responses := flag.Bool("responses", false, "instead of measuring waits, test each error of kdrill fail with Java, librdkafka and franz-go")
	install := flag.Bool("install", false, "only install the libraries")
	keep := flag.String("keep", "", "write what the programs and the proxy report to files in this folder")
	flag.Parse()

	clients, err := choose(libraries, func(l library) string { return l.name }, *chosen)
	if err != nil {
		return err
	}
	wanted, err := choose(faults, func(f fault) string { return f.name }, *only)
	if err != nil {
		return err
	}
	for _, l := range clients {
		if err := l.install(ctx); err != nil {
			return err
		}
	}
	if *install {
		return nil
	}
	folder, err := os.MkdirTemp("", "kdrill-applications-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	if err := build(ctx, folder, clients); err != nil {
		return err
	}
	if *responses {
		return testResponses(ctx, folder, *port, clients)
	}
	var (
		mu      sync.Mutex
		all     []result
		failed  error
		playing sync.WaitGroup
	)
	plays := make(chan fault, *times*len(wanted))
	for _, f := range slices.Repeat(wanted, *times) {
		plays <- f
	}
	close(plays)
	for i := range *parallel {
		playing.Go(func() {
			for f := range plays {
				results, err := play(ctx, folder, *port+100*i, f, clients, *keep)
				if ctx.Err() != nil {
					return
				}
				mu.Lock()
				if err != nil {
					fmt.Fprintf(os.Stderr, "%s: %v\n", f.name, err)
					failed = errors.New("some faults could not be measured")
				} else {
					printDetails(f, results)
					all = append(all, results...)
				}
				mu.Unlock()
			}
		})
	}
	playing.Wait()
	fmt.Printf("\n## Longest wait in seconds\n\n%s", waitTable(wanted, clients, all))
	fmt.Printf("\n## With the proxy\n\n%s", proxyEffects(wanted, clients, all))
	return errors.Join(failed, ctx.Err())
}

// choose returns the values whose names contain one of the texts. An empty text chooses all.
func choose[T any](all []T, name func(T) string, texts string) (some []T, err error) {
	for text := range strings.SplitSeq(texts, ",") {
		found := false
		for _, v := range all {
			if strings.Contains(name(v), text) {
				some, found = append(some, v), true
			}
		}
		if !found {
			var names []string
			for _, v := range all {
				names = append(names, name(v))
			}
			return nil, fmt.Errorf("%q is none of: %s", text, strings.Join(names, ", "))
		}
	}
	slices.SortStableFunc(some, func(a, b T) int {
		at := func(v T) int { return slices.IndexFunc(all, func(o T) bool { return name(o) == name(v) }) }
		return at(a) - at(b)
	})
	return slices.CompactFunc(some, func(a, b T) bool { return name(a) == name(b) }), nil
}
