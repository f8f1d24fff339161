package records

import "io"

// window has the next bytes of a batch's records. Its memory is never reused, so a record can point into it.
type window struct {
	data  []byte
	more  io.Reader // the rest of a compressed batch, or nil
	spare []byte    // for the next bytes of more
}

const (
	windowBytes = 64 << 10
	minSpare    = 4 << 10
)

// fill makes at least one byte available.
func (w *window) fill() error {
	if len(w.data) > 0 {
		return nil
	}
	if w.more == nil {
		return io.EOF
	}
	if len(w.spare) < minSpare {
		w.spare = make([]byte, windowBytes)
	}
	n, err := io.ReadAtLeast(w.more, w.spare, 1)
	w.data, w.spare = w.spare[:n], w.spare[n:]
	return err
}

// Read implements [io.Reader]. A large field passes the window by, so that it leaves no garbage.
func (w *window) Read(p []byte) (int, error) {
	if len(w.data) == 0 && w.more != nil && len(p) >= minSpare {
		return w.more.Read(p)
	}
	err := w.fill()
	n := copy(p, w.data)
	w.data = w.data[n:]
	return n, err
}

// next returns n bytes that the window has.
func (w *window) next(n int64) (data []byte) {
	data, w.data = w.data[:n:n], w.data[n:]
	return data
}

func (w *window) skip(n int64) (err error) {
	if n <= int64(len(w.data)) {
		w.next(n)
		return nil
	}
	_, err = io.CopyN(io.Discard, w, n)
	return err
}
