package console

import (
	"context"
	"os"
	"sync"

	"github.com/charmbracelet/x/ansi"

	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/tty"
	"kdrill/themes"
	"kdrill/tui"
)

// runOnTerminal runs the console until the user leaves it, or its terminal disappears.
func runOnTerminal(ctx context.Context, w *cli.Streams, cfg tui.Config) (tui.Outcome, error) {
	ctx, stop := cli.WhileRead(ctx, w.Out)
	defer stop()
	background.Go(prepareWidths)
	cfg.Environment, cfg.LendKeyboard = cli.Environment(), cli.LendKeyboard
	cfg.NewBugs = background.Watch()
	defer guardTerminal()()
	return tui.Run(ctx, cfg)
}

// prepareWidths builds the renderer's table of character widths. The first frame would otherwise wait some milliseconds for it.
func prepareWidths() { ansi.StringWidthWc(themes.Rule) }

// guardTerminal restores the terminal if kdrill dies before release is called. Without a shell for that, the console opens anyway.
func guardTerminal() (release func()) {
	report, err := background.StackFile("console")
	if err == nil {
		release, err = tty.Guard(os.Stdout, report)
	}
	if err != nil {
		return func() {}
	}
	return release
}

// needsTerminal returns an error if the console cannot be drawn.
func needsTerminal(w *cli.Streams) error {
	if !cli.IsTerminal(w.In) || !cli.IsTerminal(w.Out) {
		return cli.Usagef("the console needs a terminal; kdrill --help lists commands that work without one")
	}
	if cli.IsDumb() {
		return cli.Usagef("the console needs a terminal that can move its cursor, but TERM is dumb; " +
			"kdrill --help lists commands that work without one")
	}
	return nil
}

// deferTakeOvers keeps the notices of takeovers off the console's screen. The returned function prints them.
func deferTakeOvers(conn *cli.Connection) (flush func()) {
	var mu sync.Mutex
	var notices []string
	report := conn.OnTakeOver
	conn.OnTakeOver = func(text string) {
		mu.Lock()
		defer mu.Unlock()
		notices = append(notices, text)
	}

	return func() {
		mu.Lock()
		defer mu.Unlock()
		for _, text := range notices {
			report(text)
		}
	}
}
