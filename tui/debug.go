package tui

import (
	"fmt"
	"io"
	"runtime"
	"runtime/metrics"
	"time"

	tea "charm.land/bubbletea/v2"
)

// logged writes a line for each message of the console, with its time and kind. It adds a pressed key with its screen, a new size of the
// window, and the resources of the process at each tick. The contents of records, znodes and forms are not logged.
func logged(to io.Writer) func(tea.Model, tea.Msg) tea.Msg {
	return func(model tea.Model, msg tea.Msg) tea.Msg {
		detail := ""
		switch msg := msg.(type) {
		case tea.KeyPressMsg:
			if m, ok := model.(*Model); ok && m.dialogs.Top() == nil { // a form may get secrets
				detail = fmt.Sprintf("%s screen=%s", msg.Keystroke(), m.router.here().Screen)
			}
		case tea.WindowSizeMsg:
			detail = fmt.Sprintf("%dx%d", msg.Width, msg.Height)
		case TickMsg:
			heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
			metrics.Read(heap)
			detail = fmt.Sprintf("goroutines=%d heap=%d", runtime.NumGoroutine(), heap[0].Value.Uint64())
		}
		fmt.Fprintf(to, "%s %T %s\n", time.Now().Format("15:04:05.000000"), msg, detail)
		return msg
	}
}
