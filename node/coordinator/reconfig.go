package coordinator

import (
	"bufio"
	"bytes"
	"cmp"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/internal/atomicfile"
	"kdrill/node/coordinator/proto"
	"kdrill/node/coordinator/quorum"
	"kdrill/node/coordinator/state"
)

// A reconfiguration takes two entries in the log. The first is the request: every node runs the same checks and stores
// it. The leader then changes the quorum, or finds that no majority of the new voters is up to date. The second entry
// records this outcome. The client gets its response only then.

// currentMembers returns the members for the quorum. Until a client changes them, they come from this node's own file,
// so that an administrator can correct the file. The caller holds a lock of the state, or has the only reference to it.
func (s *Server) currentMembers() quorum.Members {
	if !s.machine.Reconfigured() {
		return s.cfg.quorumMembers(s.cfg.members)
	}
	return s.cfg.quorumMembers(s.machine.Members())
}

// initMembers copies the members of the configuration file into the state and passes them to the quorum.
func (s *Server) initMembers() {
	if !s.machine.Reconfigured() {
		s.machine.Configure(s.cfg.members)
	}
	s.quorum.SetMembers(s.currentMembers())
	s.applyMembers()
}

// applyMembers applies members that are newer than this node's files. The caller holds the state's lock, or has the
// only reference to it.
func (s *Server) applyMembers() {
	if !s.machine.Reconfigured() || s.machine.Version() <= s.fileVersion {
		return
	}
	s.fileVersion = s.machine.Version()
	s.requestClientPort()
	if err := s.writeMembers(); err != nil {
		s.log.Warn("cannot write the new members to the configuration file; this node reads them from its data instead", "err", err)
	}
}

// changeQuorum makes the leader carry out the pending reconfiguration. The caller holds the state's lock.
func (s *Server) changeQuorum() {
	change := s.machine.Change()
	if change == nil {
		s.quorum.SetMembers(s.currentMembers())
		return
	}
	number := change.Number
	s.quorum.TryMembers(s.cfg.quorumMembers(change.To), func(ok bool) {
		outcome := state.Command{Kind: state.FinishReconfig, Change: number}
		if !ok {
			outcome.Code = proto.NewConfigNoQuorum
		}
		s.submit(&outcome, nil)
	})
}

// reconfigured handles the start or the end of a reconfiguration, while entries are applied. w waits for the end.
func (s *Server) reconfigured(r *state.Result, w waiter) {
	if r.ReconfigStarted {
		s.reconfigRequest = w
	}
	if r.ReconfigFinished && s.reconfigRequest != nil {
		s.reconfigRequest.done(r)
		s.reconfigRequest = nil
	}
	if r.ReconfigFinished && r.Code == proto.OK {
		s.log.Info("members changed by a client", "version", hexID(s.machine.Version()), "members", s.machine.Members().Text(0))
		s.quorum.SetMembers(s.currentMembers())
		s.applyMembers()
	}
	if s.role.Leading() {
		s.changeQuorum()
	}
}

// writeMembers writes the members to a file named after their version, and makes the configuration refer to it, as
// Apache does. A node that is no longer a member keeps its old file.
func (s *Server) writeMembers() error {
	m, here := s.machine.Members().Find(s.cfg.id)
	if !here {
		return nil
	}
	path, err := filepath.Abs(s.cfg.dynamicFile(s.machine.Version()))
	if err != nil {
		return err
	}
	text := s.machine.Members().Text(s.machine.Version()) + "\n"
	if err := atomicfile.Write(path, []byte(text), 0o644, false); err != nil {
		return err
	}
	was, err := os.ReadFile(s.cfg.path)
	if err != nil {
		return err
	}
	backup := s.cfg.path + ".bak"
	if _, err := os.Stat(backup); os.IsNotExist(err) {
		if err := atomicfile.Write(backup, was, 0o644, false); err != nil {
			return err
		}
	}
	lines := []string{"dynamicConfigFile=" + path}
	if s.cfg.clientAddr != "" { // a server line with a wildcard address does not contain this node's own address
		host, port, _ := net.SplitHostPort(cmp.Or(s.clientAddr(m), s.addr))
		lines = append(lines, "clientPortAddress="+host, "clientPort="+port)
	}
	return atomicfile.Write(s.cfg.path, withLines(was, lines), 0o644, false)
}

// withLines returns a configuration without its server lines. The lines in others are appended, and replace lines with
// the same keys.
func withLines(config []byte, others []string) []byte {
	keyOf := func(line string) string {
		key, _, _ := strings.Cut(line, "=")
		return strings.TrimSpace(key)
	}
	var b bytes.Buffer
	for lines := bufio.NewScanner(bytes.NewReader(config)); lines.Scan(); {
		key := keyOf(lines.Text())
		if !strings.HasPrefix(key, "server.") && !slices.ContainsFunc(others, func(o string) bool { return keyOf(o) == key }) {
			b.WriteString(lines.Text() + "\n")
		}
	}
	b.WriteString(strings.Join(others, "\n") + "\n")
	return b.Bytes()
}
