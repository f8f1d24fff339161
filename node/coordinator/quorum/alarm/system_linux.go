//go:build !portable

package alarm

import (
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// systemAlarm is a timerfd in the runtime's poller. Its system calls never block. They are raw, so that the monitor thread stays asleep.
type systemAlarm struct {
	file *os.File
	raw  syscall.RawConn
}

// System returns an alarm that uses a timer of the kernel, or [Runtime] if the kernel refuses one.
func System(ring func()) Alarm {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return Runtime(ring)
	}
	a := &systemAlarm{file: os.NewFile(uintptr(fd), "alarm")}
	isPolled := a.file.SetReadDeadline(time.Time{}) == nil
	a.raw, err = a.file.SyscallConn()
	if err != nil || !isPolled {
		a.Close()
		return Runtime(ring)
	}
	go func() {
		for a.raw.Read(takeExpiry) == nil {
			go ring()
		}
	}()
	return a
}

// takeExpiry reports whether the timer has expired since the last call.
func takeExpiry(fd uintptr) bool {
	var count uint64
	_, _, errno := syscall.RawSyscall(unix.SYS_READ, fd, uintptr(unsafe.Pointer(&count)), unsafe.Sizeof(count))
	return errno == 0
}

func (a *systemAlarm) Set(after time.Duration) {
	expiry := unix.ItimerSpec{Value: unix.NsecToTimespec(max(after.Nanoseconds(), 1))} // 0 would stop the timer
	// Both calls fail only after Close.
	_ = a.raw.Control(func(fd uintptr) { _ = unix.TimerfdSettime(int(fd), 0, &expiry, nil) })
}

func (a *systemAlarm) Close() { _ = a.file.Close() }
