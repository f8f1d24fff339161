package tui

import (
	"fmt"
	"os"
	"os/exec"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// copyText copies a text to the clipboard of the terminal.
func (m *Model) copyText(text string) tea.Cmd {
	text = plain.Text(text)
	copied := ui.Toast{Text: "Copied: " + ui.Cut(text, 60, true)}
	if os.Getenv("TMUX") == "" {
		return tea.Batch(tea.SetClipboard(text), m.toast(copied))
	}
	return func() tea.Msg {
		if err := loadBuffer(text); err != nil {
			return ui.Toast{Text: "Not copied: " + err.Error(), Role: themes.Bad}
		}
		return copied
	}
}

// loadBuffer copies a text to tmux and to the clipboard of its terminal. By default, tmux ignores the escape sequence for the clipboard.
func loadBuffer(text string) (err error) {
	for _, args := range [][]string{{"load-buffer", "-w", "-"}, {"load-buffer", "-"}} { // -w came with tmux 3.2
		tmux := exec.Command("tmux", args...)
		tmux.Stdin = strings.NewReader(text)
		var said []byte
		if said, err = tmux.CombinedOutput(); err == nil {
			return nil
		}
		err = fmt.Errorf("tmux: %w %s", err, strings.TrimSpace(string(said)))
	}
	return err
}
