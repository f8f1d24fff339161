package lifeline

import (
	"io"
	"os"
	"os/exec"
	"testing"
)

// TestMain also runs the test binary as a parent, which waits for its child, and as that child.
func TestMain(m *testing.M) {
	switch os.Getenv("LIFELINE_ROLE") {
	case "parent":
		child := exec.Command(os.Args[0])
		child.Env = append(os.Environ(), "LIFELINE_ROLE=child")
		child.Stdout = os.Stdout
		if err := Tie(child); err != nil {
			panic(err)
		}
		panic(child.Run()) // the child ends only after this process
	case "child":
		Hold()
		os.Stdout.WriteString("alive\n")
		select {}
	}
	os.Exit(m.Run())
}

// The child writes "alive" to a pipe. After the parent is killed, the pipe is closed when the child ends.
func TestChildEndsWithKilledParent(t *testing.T) {
	parent := exec.CommandContext(t.Context(), os.Args[0])
	parent.Env = append(os.Environ(), "LIFELINE_ROLE=parent")
	out, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	parent.Stdout = in
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	in.Close()
	if _, err := io.ReadFull(out, make([]byte, len("alive\n"))); err != nil {
		t.Fatal(err)
	}
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = parent.Wait()
	if _, err := io.ReadAll(out); err != nil { // returns when no process has the other end
		t.Fatal(err)
	}
}
