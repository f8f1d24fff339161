package coordinator

import (
	"encoding/binary"
	"io"
	"strings"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kdrill/internal/testkit/stranger"
)

// Another user on the machine claims to be a follower and sends messages from a much later term.
func TestOtherUserCannotDeposeLeader(t *testing.T) {
	stranger.Need(t)
	e := startEnsemble(t, 3)
	leader, follower := e.leader(), e.anyFollower()
	_, server, _ := strings.Cut(leader.server, "=")
	address := server[:strings.LastIndex(server, ":")]

	kind, from, to, term := raftpb.MsgHeartbeat, uint64(follower.id), uint64(leader.id), uint64(1000)
	message, err := proto.Marshal(&raftpb.Message{Type: &kind, From: &from, To: &to, Term: &term})
	if err != nil {
		t.Fatal(err)
	}
	b := []byte("kdrill3\n")
	for _, n := range []uint64{from, to, 0} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	b = binary.BigEndian.AppendUint16(b, 0)
	b = binary.BigEndian.AppendUint32(b, uint32(len(message)+1))
	b = append(append(b, 1), message...)

	conn := stranger.Dial(t, address)
	if _, err := conn.Write(b); err != nil {
		t.Fatal(err)
	}
	refused := make(chan struct{})
	go func() {
		defer close(refused)
		io.Copy(io.Discard, conn)
	}()
	eventually(t, "the forged message has an effect or is refused", func() bool {
		select {
		case <-refused:
			return true
		default:
			return leader.mode() != "leader"
		}
	})
	if mode := leader.mode(); mode != "leader" {
		t.Errorf("the leader is now %q", mode)
	}
	eventually(t, "the log reports it", func() bool { return strings.Contains(leader.log.String(), "it comes from a process of user ") })
}
