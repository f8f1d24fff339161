package console

import (
	"cmp"
	"fmt"

	"kdrill/cmd/cli"
	"kdrill/tui"
)

// shareMutes gives a console the mutes of a file. A console also opens without them.
func shareMutes(cfg *tui.Config, path string) {
	mutes, warnings, err := cli.ReadMuteFile(path)
	if err != nil {
		warnings = []string{err.Error()}
	}
	if len(warnings) > 0 {
		cfg.Notice = cmp.Or(cfg.Notice, warnings[0]+".")
	}
	cfg.SharedMutes = mutes
}

// restoreLayouts lets a console remember how the user arranges its screens, and which findings are muted. The console shows why
// it cannot use this file, or the contexts.
func restoreLayouts(cfg *tui.Config, remember bool) {
	layouts, err := cli.LoadLayouts()
	if layouts == nil { // without a home folder there is no file
		return
	}
	cfg.Mutes = layouts
	missing := "Muted problems"
	if remember {
		cfg.Layouts = layouts
		missing = "The mutes, filters and sort orders of last time"
	}
	if err != nil {
		cfg.Notice = cmp.Or(cfg.Notice, fmt.Sprintf("%s are not available: %v.", missing, err))
	}
	if _, err := cli.LoadContexts(); err != nil { // a flag has named the cluster, so nothing has reported it
		cfg.Notice = cmp.Or(cfg.Notice, fmt.Sprintf("Other clusters are not available: %v.", err))
	}
}
