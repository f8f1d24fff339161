// Package need declares the third-party programs that a test requires. If one is missing, the test is skipped with the
// name of the package to install. Tests that need a JVM and test suites of other projects take minutes, so they are
// skipped by default. With KDRILL_REQUIRE_CLIENTS=1 all of them run, and a missing program is an error.
package need

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
)

// T is a test, or a script within a test.
type T interface {
	Skip(args ...any)
	Fatal(args ...any)
}

const required = "KDRILL_REQUIRE_CLIENTS"

// Full reports whether KDRILL_REQUIRE_CLIENTS asks for the full run, with every slow test and long random runs.
func Full() bool { return os.Getenv(required) != "" }

// Rounds returns the length of a random run or a sweep: long in a [Full] run, and short otherwise.
func Rounds[N any](short, long N) N {
	if Full() {
		return long
	}
	return short
}

// Long skips a slow test unless KDRILL_REQUIRE_CLIENTS is set. It never skips benchmarks.
func Long(t T, what string) {
	if _, asked := t.(*testing.B); !asked && !Full() {
		t.Skip(what + " takes long: " + required + "=1 runs this test")
	}
}

// NotShort skips a test in the README's short run. It is for tests that cost much, and guard no data of users.
func NotShort(t T) {
	if testing.Short() {
		t.Skip("it takes long, and runs without -short")
	}
}

// Program returns the path of a program. name is a command or an absolute path, and install is the package with it.
func Program(t T, name, install string) string {
	if slices.Contains([]string{"java", "javac", "keytool", "mvn"}, name) {
		Long(t, "a JVM")
	}
	path, err := exec.LookPath(name)
	if err == nil {
		return path
	}
	missing(t, name, install)
	return ""
}

// File checks that a file exists.
func File(t T, path, install string) string {
	if _, err := os.Stat(path); err != nil {
		missing(t, path, install)
	}
	return path
}

// Linux skips a test on other systems. what names the feature that only Linux has.
func Linux(t T, what string) {
	if runtime.GOOS != "linux" {
		t.Skip(what + " needs Linux")
	}
}

// Loopback checks that this computer has a loopback address, such as 127.0.0.2. macOS has only 127.0.0.1.
func Loopback(t T, ip string) {
	l, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
	if err != nil {
		missing(t, "the address "+ip, "it as an alias of the loopback interface")
		return
	}
	_ = l.Close() // it has no connections
}

func missing(t T, what, install string) {
	if Full() {
		t.Fatal(fmt.Sprintf("%s is missing: install %s", what, install))
	}
	t.Skip(fmt.Sprintf("%s is missing: install %s to run this test", what, install))
}
