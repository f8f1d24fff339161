// Package stranger lets tests connect to a node as another user of the machine.
//
// That needs root, or sudo in the full run. Such a test has "OtherUser" or "AnotherUser" in its name, by which .ci/run finds it.
package stranger

import (
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"kdrill/internal/testkit/need"
)

// nobody is a user without any processes of the tests.
const nobody = 65534

// relay connects to a TCP address or the path of a socket, and copies data in both directions until either side ends.
const relay = `
use IO::Socket::INET; use IO::Socket::UNIX;
my $node = $ARGV[0] =~ m{/} ? IO::Socket::UNIX->new($ARGV[0]) : IO::Socket::INET->new($ARGV[0]);
$node or exit 1;
sub pass { my ($from, $to) = @_; while (sysread($from, my $b, 65536)) { syswrite($to, $b) } }
my $other = fork;
if ($other) { pass($node, *STDOUT) } else { $other = getppid; pass(*STDIN, $node) }
kill 9, $other;`

// hold listens on an abstract Unix socket until its input ends.
const hold = `
use IO::Socket::UNIX;
my $name = IO::Socket::UNIX->new(Local => "\0$ARGV[0]", Listen => 1) or die "listen: $!";
syswrite(STDOUT, "held"); sysread(STDIN, my $b, 1);`

// Dial returns a connection to a TCP address or to the path of a Unix socket. The connection belongs to another user.
func Dial(t testing.TB, address string) net.Conn {
	t.Helper()
	return run(t, relay, address)
}

// Hold makes another user listen on an abstract Unix socket until the test ends.
func Hold(t testing.TB, name string) {
	t.Helper()
	if n, err := run(t, hold, name).Read(make([]byte, 4)); n != 4 {
		t.Fatalf("another user cannot listen on %s: %v", name, err)
	}
}

// Need skips a test that cannot start a process as another user. Only the full run calls sudo.
func Need(t testing.TB) {
	t.Helper()
	if test, _, _ := strings.Cut(t.Name(), "/"); !strings.Contains(strings.ToLower(test), "otheruser") {
		t.Fatal("add OtherUser to the name of this test, so that .ci/run runs it as root")
	}
	need.Linux(t, "finding the user of a connection")
	if os.Geteuid() == 0 {
		return
	}

	if testing.Short() || !need.Full() {
		t.Skip("a process of another user needs root")
	}
	if os.Getenv("CI") == "" && exec.Command("sudo", "-n", "-u", "nobody", "true").Run() != nil {
		t.Skip("a process of another user needs root, or sudo without a password")
	}
}

// run runs a Perl script as another user. The connection is its input and output.
func run(t testing.TB, script string, args ...string) net.Conn {
	t.Helper()
	Need(t)
	command := exec.Command(need.Program(t, "perl", "perl"), append([]string{"-e", script}, args...)...)
	if os.Geteuid() == 0 {
		command.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	} else {
		sudo := need.Program(t, "sudo", "sudo, or run the test as root")
		command.Path, command.Args = sudo, append([]string{sudo, "-n", "-u", "nobody"}, command.Args...)
	}
	command.Dir = "/"
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, fd := range pair {
		syscall.CloseOnExec(fd)
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "stranger"), os.NewFile(uintptr(pair[1]), "its input and output")
	defer ours.Close()
	defer theirs.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		t.Fatal(err)
	}
	command.Stdin, command.Stdout, command.Stderr = theirs, theirs, os.Stderr
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		conn.Close()
		command.Wait()
	})
	return conn
}
