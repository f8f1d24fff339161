package cli

import (
	"errors"
	"io"
	"os"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// Pipe is an output that another program reads. A write succeeds although that program may end without reading it.
type Pipe struct{ file *os.File }

// PipeOf returns the pipe behind an output, or nil if it is something else.
func PipeOf(w io.Writer) *Pipe {
	d, ok := w.(*Display)
	if !ok {
		return nil
	}
	if info, err := d.file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return nil
	}
	return &Pipe{d.file}
}

// Unread returns the number of bytes that wait in the pipe.
func (p *Pipe) Unread() (int64, error) {
	if runtime.GOOS == "linux" {
		const fionread = 0x541b // package unix has this name only for some systems
		n, err := unix.IoctlGetUint32(int(p.file.Fd()), fionread)
		return int64(n), err
	}
	info, err := p.file.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// ClosesWithin waits for a while, and reports whether the reader has ended.
func (p *Pipe) ClosesWithin(wait time.Duration) bool {
	fds := []unix.PollFd{{Fd: int32(p.file.Fd()), Events: unix.POLLPRI}} // errors and hangups are always reported
	for {
		if _, err := unix.Poll(fds, int(wait.Milliseconds())); !errors.Is(err, unix.EINTR) {
			return fds[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0
		}
	}
}
