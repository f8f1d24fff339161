// Package userfile reads the files that users name: with one limit for the size, and one rule for encodings.
//
// A byte-order mark selects UTF-8 or UTF-16. Text without a mark must be UTF-8, because the other encodings cannot be
// told apart: a guess would change characters silently.
//
// Errors name the file and never quote a value, which may be a secret. The package shares no state.
package userfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Limit is the largest size of a file. It is far above any configuration, schema or key store.
const Limit = 16 << 20

var errTooLarge = fmt.Errorf("it is larger than %d MB: check the name of the file", Limit>>20)

// Bytes returns the unchanged content of a file.
func Bytes(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return BytesFrom(path, f)
}

// BytesFrom is [Bytes] for a stream, such as standard input. name is for errors.
func BytesFrom(name string, in io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(in, Limit+1))
	if err == nil && len(data) > Limit {
		err = &fs.PathError{Op: "read", Path: name, Err: errTooLarge}
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}

// Read returns a file with a byte-order mark as UTF-8, and any other file unchanged. It is for formats that allow
// more than UTF-8, such as Java's properties and key stores.
func Read(path string) ([]byte, error) {
	data, err := Bytes(path)
	if err != nil {
		return nil, err
	}
	return Unmark(path, data)
}

// Text returns a text file as UTF-8.
func Text(path string) ([]byte, error) {
	data, err := Bytes(path)
	if err != nil {
		return nil, err
	}
	return Decode(path, data)
}

// Decode is [Text] for content that has been read.
func Decode(name string, data []byte) ([]byte, error) {
	text, err := Unmark(name, data)
	if err != nil {
		return nil, err
	}
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == 0 || r == utf8.RuneError && size == 1 { // zeros are typical of UTF-16 without a mark
			return nil, fmt.Errorf("%s:%d: the file is not UTF-8: save it in that encoding", name, lineAt(text, at))
		}
		at += size
	}
	return text, nil
}

func lineAt(text []byte, offset int) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }

var errUTF16 = errors.New("it begins as UTF-16, but is damaged: save it as UTF-8")

// Unmark is [Read] for content that has been read.
func Unmark(name string, data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(NewDecoder(), data)
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	return text, nil
}

// NewDecoder returns the conversion of [Unmark], for a stream.
func NewDecoder() transform.Transformer { return strictDecoder{unicode.BOMOverride(transform.Nop)} }

// strictDecoder fails where the library would replace damaged UTF-16 by U+FFFD. That character may also be a part of the text.
type strictDecoder struct{ transform.Transformer }

func (d strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = d.Transformer.Transform(dst, src, atEOF)
	encodesTo := func(order unicode.Endianness) bool {
		again, _ := unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().Bytes(dst[:written]) // valid UTF-8 is always encoded
		return bytes.HasSuffix(src[:read], again)
	}
	replaced := bytes.Index(dst[:written], []byte("\ufffd"))
	if replaced < 0 || bytes.HasSuffix(src[:read], dst[:written]) || encodesTo(unicode.LittleEndian) || encodesTo(unicode.BigEndian) {
		return written, read, err
	}
	return replaced, read, errUTF16
}

// Absolute returns an absolute path, empty for an empty one.
func Absolute(path string) string {
	if path == "" {
		return ""
	}
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}
