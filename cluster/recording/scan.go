package recording

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"kdrill/cluster/recording/delta"
)

// file is the index of a file.
type file struct {
	path    string
	end     int64 // of the intact part that was read
	blocks  []block
	stories [][]byte
	decoder *delta.Decoder[Moment] // for the latest columns
	format  int                    // of the latest title
	damage  string                 // why the rest is not readable
	memory  int                    // for the events and columns so far
	open    bool                   // an end block must follow

	unzipped *os.File // has the contents if the file is gzipped
}

// block is a moment.
type block struct {
	at      time.Time
	offset  int64 // of the contents
	size    int
	first   int // index of the complete moment before it, or of itself
	decoder *delta.Decoder[Moment]
	format  int
}

// scan adds the blocks after the end of the last scan, and returns the lines of their events.
// If the file is still being written, its last block may be incomplete.
func (f *file) scan(writing bool) (found [][]byte, err error) {
	if f.damage != "" {
		return nil, nil
	}
	in, err := f.openContents()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	r := bufio.NewReaderSize(io.NewSectionReader(in, f.end, 1<<62), 1<<16)
	contents := &bytes.Buffer{} // reused, because most blocks are only checked
	for {
		size, news, err := f.next(r, contents)
		if len(news) > 0 {
			found = append(found, news)
		}
		f.end += size
		switch {
		case errors.Is(err, io.EOF) && !f.open, errors.Is(err, io.ErrUnexpectedEOF) && writing:
			return found, nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			err = errCut
		case err == nil:
			continue
		}
		if f.end == 0 {
			return nil, err
		}
		f.damage = err.Error()
		return found, nil
	}
}

// next reads a title or a block. It returns io.EOF at the end of the file.
func (f *file) next(r *bufio.Reader, contents *bytes.Buffer) (size int64, found []byte, err error) {
	start, err := r.Peek(1)
	if err != nil {
		return 0, nil, err
	}
	if start[0] == titleWords[0] || f.end == 0 {
		line, err := r.Peek(len(title))
		if n := strings.IndexByte(string(line), '\n'); n >= 0 {
			line = line[:n+1]
		}
		format, wrong := parseTitle(string(line))
		if wrong != nil {
			if errors.Is(err, io.EOF) && strings.HasPrefix(title, string(line)) {
				return 0, nil, io.ErrUnexpectedEOF
			}
			return 0, nil, wrong
		}
		f.format = format
		_, err = r.Discard(len(line))
		return int64(len(line)), nil, err
	}
	raw := make([]byte, headerSize)
	if _, err := io.ReadFull(r, raw); err != nil {
		return 0, nil, io.ErrUnexpectedEOF
	}
	h, err := parseHeader(raw)
	if err != nil {
		return 0, nil, err
	}
	contents.Reset()
	_, err = io.CopyN(contents, r, int64(h.size)) // the buffer grows only with data, so a wrong size costs no memory
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err == nil {
		err = h.check(raw, contents.Bytes())
	}
	if err == nil {
		found, err = f.add(h, contents.Bytes())
	}
	if err != nil {
		return 0, nil, err
	}
	return headerSize + int64(h.size), found, nil
}

// add notes a block. It only unpacks those that are no moments.
func (f *file) add(h header, contents []byte) ([]byte, error) {
	switch h.kind {
	case whole, change:
		b := block{at: h.at, offset: f.end + headerSize, size: h.size, first: len(f.blocks), decoder: f.decoder, format: f.format}
		if h.kind == change && len(f.blocks) > 0 {
			b.first = f.blocks[len(f.blocks)-1].first
		}
		if f.decoder == nil || h.kind == change && len(f.blocks) == 0 || len(f.blocks)-b.first > mostChain {
			return nil, errDamaged
		}
		f.blocks = append(f.blocks, b)
	case repeat:
		line, err := unpack(contents)
		if err != nil || string(line) != titleOf(f.format) {
			return nil, errDamaged
		}
	case columns:
		names, err := f.unpackLines(contents)
		if err != nil {
			return nil, err
		}
		f.decoder = codec().Decoder(strings.Split(string(names), "\n"))
	case events:
		return f.unpackLines(contents)
	case story:
		text, err := f.unpackLines(contents)
		f.stories = append(f.stories, text)
		return nil, err
	case begin, end:
		if f.open && h.kind == begin { // another recording follows one that was cut
			return nil, errCut
		}
		f.open = h.kind == begin
	}
	return nil, nil // a newer release may write other kinds
}

// unpackLines unpacks a block whose lines stay in memory.
func (f *file) unpackLines(contents []byte) ([]byte, error) {
	lines, err := unpack(contents)
	if f.memory += len(lines) + lineMemory*bytes.Count(lines, []byte("\n")); f.memory > mostMemory {
		return nil, errTooLarge
	}
	return lines, err
}

func unpack(contents []byte) ([]byte, error) {
	data, err := unpacker().DecodeAll(contents, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	return data, nil
}

// moment reads the moment with an index.
func (f *file) moment(index int) (Moment, error) {
	m, err := f.replay(index, func(block, *Moment) {})
	if err != nil {
		return m, err
	}
	return f.blocks[index].migrate(m).complete(), nil
}

// replay reads the moments from the last complete one up to an index, and calls each for them. The next moment overwrites
// the one before.
func (f *file) replay(index int, each func(block, *Moment)) (m Moment, err error) {
	in, err := f.openContents()
	if err != nil {
		return m, err
	}
	defer in.Close()
	first, last := f.blocks[f.blocks[index].first], f.blocks[index]
	data := make([]byte, last.offset+int64(last.size)-first.offset)
	if _, err := in.ReadAt(data, first.offset); err != nil {
		return m, err
	}
	left := mostMemory
	for _, b := range f.blocks[last.first : index+1] {
		from := b.offset - first.offset
		diff, err := unpack(data[from : from+int64(b.size)])
		if left -= len(diff); left < 0 {
			err = errTooLarge
		}
		if err == nil {
			err = b.decoder.Apply(&m, diff, &left)
		}
		if err != nil {
			return m, fmt.Errorf("%s: %w", f.path, err)
		}
		each(b, &m)
	}
	return m, nil
}
