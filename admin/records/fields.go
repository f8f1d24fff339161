package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// fields reads the fields of one record. After an error it reads nothing more.
type fields struct {
	in    *window
	lends bool  // the results point into the window
	left  int64 // unread bytes of the record
	err   error
}

var errLength = errors.New("a record contains wrong lengths")

// take reports whether the record has n more bytes.
func (f *fields) take(n int64) bool {
	if f.err == nil && (n < 0 || n > f.left) {
		f.err = errLength
	}
	if f.err != nil {
		return false
	}
	f.left -= n
	return true
}

// read stores the error of reading n bytes.
func (f *fields) read(err error) {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		err = errors.New("it ends in the middle of a record")
	}
	f.err = err
}

// varint reads a zigzag-encoded number with the lowest seven bits first.
func (f *fields) varint() int64 {
	if data := f.in.data; len(data) >= 2 && f.err == nil && f.left >= 2 && data[0]&data[1] < 0x80 { // most have one byte or two
		n, size := int64(data[0]), 1
		if n >= 0x80 {
			n, size = n&0x7f|int64(data[1])<<7, 2
		}
		f.in.data, f.left = f.in.data[size:], f.left-int64(size)
		return n>>1 ^ -(n & 1)
	}

	var n uint64
	for shift := 0; shift < 7*binary.MaxVarintLen64 && f.take(1); shift += 7 {
		if len(f.in.data) == 0 {
			if f.read(f.in.fill()); f.err != nil {
				return 0
			}
		}
		b := f.in.next(1)[0]
		if n |= uint64(b&0x7f) << shift; b < 0x80 {
			return int64(n>>1) ^ -int64(n&1)
		}
	}
	if f.err == nil {
		f.err = errLength // the number is too long
	}
	return 0
}

func (f *fields) skip(n int64) {
	if n != 0 && f.take(n) {
		f.read(f.in.skip(n))
	}
}

// bytes reads a length and that many bytes. It returns at most the first most bytes and the number of skipped ones; nil
// is null.
func (f *fields) bytes(most int) (data []byte, cut int64) {
	n := f.varint()
	if n < 0 || !f.take(n) {
		return nil, 0
	}
	if n <= int64(min(most, len(f.in.data))) && n > 0 {
		if data = f.in.next(n); !f.lends {
			data = bytes.Clone(data) // unlike make, Clone does not clear the memory first
		}
		return slices.Clip(data), 0
	}
	data = make([]byte, min(n, int64(most)))
	_, err := io.ReadFull(f.in, data)
	f.read(err)
	if cut = n - int64(len(data)); cut > 0 && f.err == nil {
		f.read(f.in.skip(cut))
		data = Head(data, max(most-1, 0))
	}
	return data, n - int64(len(data))
}

// copy writes bytes to w instead of storing them.
func (f *fields) copy(w io.Writer) int64 {
	n := f.varint()
	if n < 0 || !f.take(n) {
		return 0
	}
	written, err := io.CopyN(w, f.in, n)
	f.read(err)
	return written
}

const (
	usualHeaders = 1000 // the memory for further ones counts against the limits
	headerBytes  = 40   // of an empty header in memory
)

// mostHeaders returns the number of headers to keep within a size.
func mostHeaders(size int) int { return min(usualHeaders+size/headerBytes, 1<<20) }

// headers reads the headers. It returns the first ones, limited to a total size, and the number of skipped bytes.
func (f *fields) headers(most int) (headers []Header, cut int64) {
	limit := mostHeaders(most)
	for n := f.varint(); n > 0 && f.err == nil; n-- {
		if most <= 0 || len(headers) == limit {
			return headers, f.left // all remaining bytes, including lengths
		}
		name, cutName := f.bytes(most)
		most -= len(name)
		value, cutValue := f.bytes(most)
		most -= len(value)
		headers = append(headers, Header{string(name), value})
		cut += cutName + cutValue
	}
	return headers, cut
}
