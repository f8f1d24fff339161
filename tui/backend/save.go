package backend

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/records"
	"kdrill/admin/records/printer"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// save writes text to a new file.
func (b *Backend) save(s ui.Save) tea.Cmd {
	return b.toFile(s.What, s.Name, writeText(s.Text))
}

func writeText(text string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	}
}

// mostSaved limits the size of a key or a value in a file of records.
const mostSaved = 64 << 20

// SaveRecords writes records to a file, and returns [SavedMsg].
func (b *Backend) SaveRecords(s contract.SaveRecords) tea.Cmd {
	return func() tea.Msg {
		e := export{SaveRecords: s, backend: b}
		path, err := b.write(s.Name, e.write)
		if err != nil {
			return SavedMsg{notSaved(err)}
		}

		toast := ui.Toast{Text: "Saved " + human.Plural(e.saved, "record") + " to " + path}
		if e.unread != nil {
			toast.Text += fmt.Sprintf(". Left out %s: %v", human.Plural(len(s.Only)-e.saved-e.uncommitted, "large record"), e.unread)
			toast.Role = themes.Warn
		}
		if e.uncommitted > 0 {
			toast.Text += ". Left out " + human.Plural(e.uncommitted, "aborted or pending record") + ", which CSV cannot mark"
		}
		if len(e.unexamined) > 0 {
			toast.Text += ". Incomplete: " + strings.Join(e.unexamined, "; ")
			toast.Role = themes.Warn
		}
		return SavedMsg{toast}
	}
}

// export writes one file of records.
type export struct {
	contract.SaveRecords
	backend *Backend

	out         *printer.Stream
	saved       int
	uncommitted int      // left out
	unexamined  []string // see [records.Progress.Unexamined]
	unread      error    // why a listed record could not be read again
}

func (e *export) write(w io.Writer) (err error) {
	ctx := e.backend.start(SaveJob)
	defer e.backend.Cancel(SaveJob)
	var format printer.Printer = printer.JSON{}
	if e.CSV {
		format = &printer.Table{Columns: e.Columns, Topics: e.HasTopics}
	}
	e.out = printer.NewStream(w, format, func() {})

	if len(e.Only) > 0 {
		err = e.addListed(ctx)
	} else {
		err = e.readAgain(ctx, e.Spec, e.add)
	}
	if ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	return cmp.Or(err, e.out.Close())
}

func (e *export) add(r records.Record) error {
	if e.CSV && r.Transaction != "" {
		e.uncommitted++
		return nil
	}
	if r.Cut != (records.Cut{}) {
		const text = "record %d of %s/%d is too large for a file of records: open the record in the console, and save its value there"
		return fmt.Errorf(text, r.Offset, r.Topic, r.Partition)
	}
	e.saved++
	return e.out.Add(&r)
}

func (e *export) addListed(ctx context.Context) error {
	for _, r := range e.Only {
		if !r.IsWhole() {
			if err := e.complete(ctx, &r); err != nil && r.Cut != (records.Cut{}) {
				e.unread = err
				continue
			}
		}
		if err := cmp.Or(ctx.Err(), e.add(r)); err != nil {
			return err
		}
	}
	if e.saved == 0 {
		return e.unread
	}
	return nil
}

// complete reads a large record again. After a loss, another record may have its offset.
func (e *export) complete(ctx context.Context, listed *records.Record) error {
	gone := fmt.Errorf("%s/%d no longer has the record at offset %d", listed.Topic, listed.Partition, listed.Offset)
	at := contract.SaveValue{Topic: listed.Topic, Partition: listed.Partition, Offset: listed.Offset}
	err := e.readAgain(ctx, at.Spec(), func(r records.Record) error {
		if r.Offset == listed.Offset && r.LeaderEpoch == listed.LeaderEpoch && r.Time.Equal(listed.Time) {
			*listed, gone = r, nil
		}
		return nil
	})
	return cmp.Or(err, gone)
}

func (e *export) readAgain(ctx context.Context, spec records.Spec, f func(records.Record) error) error {
	b := e.backend
	if b.with.Kafka == nil {
		return errNoCluster
	}
	spec.Most, spec.Whole = mostSaved, true
	tail, err := b.with.Kafka.Tail(ctx, spec)
	if err != nil {
		return err
	}
	reported := time.Now()
	tail.Seen = func(p records.Progress) {
		e.unexamined = p.Unexamined()
		if time.Since(reported) > time.Second/2 && p.Of > 0 {
			reported = time.Now()
			share := human.Percent(p.Searched * 100 / p.Of)
			b.send(SaveMsg(fmt.Sprintf("%s  %s of %s read", share, human.Count(p.Searched), human.Count(p.Of))))
		}
	}
	return tail.Each(ctx, f)
}

func (b *Backend) saveValue(s contract.SaveValue) tea.Cmd {
	return b.toFile("the value", fmt.Sprintf("%s-%d-%d.value", s.Topic, s.Partition, s.Offset), func(w io.Writer) error {
		if s.Whole != nil {
			_, err := w.Write(s.Whole)
			return err
		}
		if b.with.Kafka == nil {
			return errNoCluster
		}
		tail, err := b.with.Kafka.Tail(b.ctx, s.Spec())
		if err == nil {
			_, err = tail.Value(b.ctx, w)
		}
		return err
	})
}

// toFile writes a file in the working directory that only the user can read. The file gets its name when it is complete.
func (b *Backend) toFile(what, name string, write func(io.Writer) error) tea.Cmd {
	return func() tea.Msg {
		path, err := b.write(name, write)
		if err != nil {
			return notSaved(err)
		}
		return ui.Toast{Text: strings.TrimSpace("Saved "+what) + " to " + path}
	}
}

func notSaved(err error) ui.Toast {
	return ui.Toast{Text: "Not saved: " + err.Error(), Role: themes.Bad}
}

// write returns the path of the new file.
func (b *Backend) write(name string, write func(io.Writer) error) (path string, err error) {
	defer b.ending.Include()() // the console waits for the end, so that no temporary file stays
	return writeFile(fileName(name), write)
}

func writeFile(name string, write func(io.Writer) error) (path string, err error) {
	temporary, err := os.CreateTemp(".", ".kdrill-*") // for the user only
	if err != nil {
		return "", err
	}
	defer os.Remove(temporary.Name())
	out := bufio.NewWriter(temporary)
	if err := errors.Join(write(out), out.Flush(), temporary.Close()); err != nil {
		return "", err
	}
	if name, err = reserve(name); err != nil {
		return "", err
	}
	if err := os.Rename(temporary.Name(), name); err != nil {
		return "", err
	}
	return filepath.Abs(name)
}

// reserve creates an empty file with a free name: name.txt, name-2.txt and so on.
func reserve(name string) (string, error) {
	extension := filepath.Ext(name)
	base := strings.TrimSuffix(name, extension)
	for n := 2; ; n++ {
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err == nil {
			return name, file.Close()
		}
		if !errors.Is(err, os.ErrExist) || n > 1000 {
			return "", err
		}
		name = fmt.Sprintf("%s-%d%s", base, n, extension)
	}
}

// fileName turns a name, such as the name of a topic, into the name of a visible file in the working directory.
func fileName(name string) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune("/\\:", r) || plain.Obeyed(r) {
			return '_'
		}
		return r
	}, name)
	const most = 200 // bytes; file systems take 255
	name = strings.ToValidUTF8(name[max(0, len(name)-most):], "")
	if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "-") {
		name = "_" + name
	}
	return name
}
