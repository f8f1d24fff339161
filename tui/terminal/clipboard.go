package terminal

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"
	"unicode/utf16"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Copy copies a text to the clipboard: with the system's program if there is one, and through tmux or the terminal.
func Copy(text string) tea.Cmd {
	text = plain.Text(text)
	inTmux := os.Getenv("TMUX") != ""
	report := func() tea.Msg {
		copied := runClipboardProgram(clipboardPrograms(runtime.GOOS), text)
		if inTmux {
			if err := loadBuffer(text); err != nil && !copied {
				return ui.Toast{Text: "Not copied: " + err.Error(), Role: themes.Bad}
			}
		} else if !copied { // many terminals ignore the escape sequence, and none confirms it
			return ui.Toast{Text: "Copied: " + ui.Cut(text, 36, true) + " (if the terminal allows it)"}
		}
		return ui.Toast{Text: "Copied: " + ui.Cut(text, 60, true)}
	}
	if inTmux {
		return report
	}
	return tea.Batch(tea.SetClipboard(text), report)
}

// clipboardPrograms returns the commands that may reach the user's clipboard, the best one first.
func clipboardPrograms(system string) (commands [][]string) {
	if os.Getenv("SSH_CONNECTION") != "" { // the user sits at another computer
		return nil
	}
	if system == "darwin" {
		return [][]string{{"env", "LC_ALL=en_US.UTF-8", "pbcopy"}} // it takes the encoding from the locale
	}
	if os.Getenv("WAYLAND_DISPLAY") != "" {
		commands = append(commands, []string{"wl-copy"})
	}
	if os.Getenv("DISPLAY") != "" {
		commands = append(commands, []string{"xclip", "-selection", "clipboard"}, []string{"xsel", "--input", "--clipboard"})
	}
	if os.Getenv("WSL_DISTRO_NAME") != "" {
		commands = append(commands, []string{windowsClipboard})
	}
	return commands
}

const windowsClipboard = "clip.exe"

// encodeFor returns the input of a clipboard program. clip.exe garbles UTF-8 and even some ASCII (microsoft/WSL#4852), and would copy
// a byte-order mark.
func encodeFor(program, text string) (input []byte) {
	if program != windowsClipboard {
		return []byte(text)
	}
	for _, unit := range utf16.Encode([]rune(text)) {
		input = binary.LittleEndian.AppendUint16(input, unit)
	}
	return input
}

// runClipboardProgram reports whether one of the commands has accepted a text.
func runClipboardProgram(commands [][]string, text string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	for _, words := range commands {
		program := exec.CommandContext(ctx, words[0], words[1:]...)
		program.Stdin = bytes.NewReader(encodeFor(words[0], text))
		program.WaitDelay = time.Second
		if program.Run() == nil { // it gets no pipe for its output, which a process that stays to serve the text would keep open
			return true
		}
	}
	return false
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
