package cmd

import (
	"cmp"
	"fmt"

	"kdrill/admin/contexts"
	"kdrill/tui"
)

// restoreLayouts lets a console remember how the user arranges its screens, and which findings are muted. If the file cannot be used, the console shows the reason.
func restoreLayouts(cfg *tui.Config, remember bool) {
	layouts, err := loadLayouts()
	if layouts == nil { // without a home folder there is no file
		return
	}
	if cfg.Mutes = layouts; !remember {
		return
	}
	if err != nil {
		cfg.Notice = cmp.Or(cfg.Notice, fmt.Sprintf("The filters, columns and sort orders of last time are not available: %v.", err))
	}
	cfg.Layouts = layouts
}

// forgetLayouts removes the layouts of a cluster that was deleted, or removed from the list. They are not important enough to fail.
func forgetLayouts(cluster string) {
	if dir, err := contexts.Dir(); err == nil {
		_ = contexts.ForgetLayouts(dir, cluster)
	}
}
