package cluster

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// maxSocketPath is the longest path of a Unix socket that all supported platforms accept.
const maxSocketPath = 103

// SocketPath returns the path of the supervisor's socket. The socket is in the cluster's folder. If that path is too long, a link there
// points to it.
func SocketPath(dir string) string {
	path := filepath.Join(dir, SocketFile)
	if elsewhere, err := os.Readlink(path); err == nil {
		return elsewhere
	}
	return path
}

func ListenSocket(dir string) (*net.UnixListener, error) {
	RemoveSocket(dir, SocketPath(dir))
	path := SocketPath(dir)
	if len(path) > maxSocketPath {
		short, err := os.MkdirTemp(shortTemp(), "kdrill-")
		if err != nil {
			return nil, err
		}
		link := path
		path = filepath.Join(short, "s")
		if err := os.Symlink(path, link); err != nil {
			return nil, errors.Join(err, os.Remove(short))
		}
	}
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
	if err != nil {
		return nil, err
	}
	l.SetUnlinkOnClose(false) // RemoveSocket does it, under the cluster's lock
	return l, os.Chmod(path, 0o600)
}

// RemoveSocket removes the socket at path. If it is outside of dir, its folder and the link to it are removed, too.
func RemoveSocket(dir, path string) {
	os.Remove(path)
	if folder := filepath.Dir(path); folder != dir && strings.HasPrefix(filepath.Base(folder), "kdrill-") {
		os.Remove(folder)
		os.Remove(filepath.Join(dir, SocketFile))
	}
}

func shortTemp() string {
	if temp := os.TempDir(); len(temp) < maxSocketPath/2 {
		return temp
	}
	return "/tmp"
}
