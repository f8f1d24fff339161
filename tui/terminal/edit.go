package terminal

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/internal/plain"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Edited is a record that the user has changed in an editor.
type Edited struct{ operate.Produce }

// Edit opens a record in the user's editor. If the result is not a record, the file stays.
func (t *Terminal) Edit(o contract.EditRecord) ui.Request {
	text := []byte(plain.Indent(o.Record.Draft(true)) + "\n")
	file, err := os.CreateTemp("", "kdrill-record-*.json") // for the user only
	if err == nil {
		_, err = file.Write(text)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return ui.Failure(err)
	}
	takeBack := func() {}
	if t.lendKeyboard != nil {
		takeBack = t.lendKeyboard()
	}
	t.released = true
	return tea.ExecProcess(editor(file.Name()), func(err error) tea.Msg {
		takeBack()
		if err != nil {
			err = fmt.Errorf("the editor from VISUAL or EDITOR failed: %w", err)
		}
		return readEdited(o, file.Name(), text, err)
	})
}

// editor is the command that opens a file in the user's editor. VISUAL and EDITOR may hold arguments and quotes, so a shell reads them, as with git.
func editor(path string) *exec.Cmd {
	command := cmp.Or(os.Getenv("VISUAL"), os.Getenv("EDITOR"), "vi")
	return exec.Command("sh", "-c", command+` "$@"`, command, path)
}

func readEdited(o contract.EditRecord, path string, before []byte, err error) tea.Msg {
	after, lost := os.ReadFile(path)
	if err == nil {
		err = lost
	}
	if !o.Again && bytes.Equal(before, after) {
		os.Remove(path)
		if err != nil {
			return unedited(o, "Not written: "+err.Error())
		}
		return unedited(o, "Nothing was changed, so nothing was written.")
	}
	if err == nil {
		var r records.Record
		r, err = records.ParseDraft(after)
		o.Record = r.Instead(o.Record)
	}
	if err != nil {
		return unedited(o, "Not written: "+err.Error()+". Your text is saved in "+path)
	}
	os.Remove(path)
	return Edited{o.Produce}
}

func unedited(o contract.EditRecord, why string) tea.Msg {
	return contract.Planned{Preview: contract.Preview{Form: o.Form}, Err: errors.New(why)}
}
