package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/discovery"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/security"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// coordinators checks every ZooKeeper server that the user named, and reports whether any answers.
func (x *exam) coordinators(ctx context.Context) (answers bool) {
	if x.cfg.ZooKeeper == "" {
		return false
	}
	prober := x.cfg.Prober()
	servers, _ := ensemble.Servers(x.cfg.ZooKeeper)
	for _, address := range servers {
		asking, cancel := context.WithTimeout(ctx, x.patience)
		s, err := prober.Server(asking, address, false)
		cancel()
		_, shy := errors.AsType[*ensemble.NotAllowedError](err)
		answers = answers || shy || err == nil
		switch {
		case shy:
			x.say(Finding{Step: "ZooKeeper", At: address, Found: "answers"})
		case err != nil:
			x.say(Finding{
				Step: "ZooKeeper", At: address, Wrong: fmt.Sprintf("ZooKeeper %s does not answer (%v)", address, security.Cause(err)),
				Do: "start it. If it exits again, read the end of its log. Often the file myid is missing in its dataDir: it contains the number of its line server.N",
			})
		default:
			x.say(Finding{Step: "ZooKeeper", At: address, Found: cmp.Or(s.Role, "answers")})
		}
	}
	return answers
}

// checkChroot reports a ZooKeeper path without registrations. Call it only if a broker runs. Unreadable znodes prove nothing.
func (x *exam) checkChroot(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, x.patience)
	defer cancel()
	if brokers, err := discovery.Registered(ctx, x.cfg); err != nil || len(brokers) > 0 {
		return
	}
	_, chroot := ensemble.Servers(x.cfg.ZooKeeper)
	x.say(Finding{
		Step: "ZooKeeper", At: x.cfg.ZooKeeper, Wrong: "no broker is registered below " + cmp.Or(chroot, "/"),
		Do: "give --zookeeper the servers and the chroot of the brokers' zookeeper.connect",
	})
}

// topics checks which topics the user can see.
func (x *exam) topics(ctx context.Context) {
	client, err := kclient.Dial(ctx, x.cfg)
	if err != nil {
		x.say(Finding{Step: "topics", At: "cluster", Wrong: err.Error(), Do: "try again"})
		return
	}
	defer client.Close()
	meta, err := client.Metadata(ctx)
	if err != nil {
		x.say(Finding{Step: "topics", At: "cluster", Wrong: err.Error(), Do: "try again"})
		return
	}
	if len(meta.Topics) == 0 && slices.Contains(client.Hidden(ctx), admin.HiddenGroups) {
		x.say(Finding{Step: "topics", At: "cluster", Wrong: "you are not allowed to list topics", Do: x.grant("Describe", "--topic '*'")})
		return
	}
	x.say(Finding{Step: "topics", At: "cluster", Found: human.Plural(len(meta.Topics), "topic") + " visible"})
}

// grant returns the command with which an administrator grants a permission.
func (x *exam) grant(operation, on string) string {
	return fmt.Sprintf("grant the permission with kafka-acls --add --allow-principal %s --operation %s %s", shell.Quote("User:"+cmp.Or(x.settings.User, "NAME")), operation, on)
}

// record creates a topic, writes and reads a record, and deletes the topic.
func (x *exam) record(ctx context.Context) (f Finding) {
	f = Finding{Step: "record", At: "kdrill-doctor-" + strconv.FormatInt(time.Now().UnixMilli(), 36)}
	failed := func(what string, err error) Finding {
		f.Wrong, f.Do = fmt.Sprintf("%s: %v", what, err), "fix this, or leave out --write"
		if errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.ClusterAuthorizationFailed) {
			f.Do = x.grant("All", "--topic kdrill-doctor --resource-pattern-type prefixed")
		}
		return f
	}
	client, err := kclient.Dial(ctx, x.cfg)
	if err != nil {
		return failed("could not connect to write a record", err)
	}
	defer client.Close()
	change := func(ctx context.Context, o operate.Operation) error { // the topic is the doctor's own, so no plan is read
		_, err := operate.PrepareUnexamined(operate.Env{Client: client}, o).Run(ctx, operate.Yes)
		return err
	}
	if err := change(ctx, operate.CreateTopic{Topic: f.At, Partitions: 1}); err != nil {
		return failed("could not create a topic", err)
	}
	defer func() {
		after, cancel := security.WithTimeout(context.WithoutCancel(ctx), 2*x.patience)
		defer cancel()
		if err := change(after, operate.DeleteTopics{Topics: []string{f.At}}); err != nil && f.Wrong == "" {
			f = failed("could not delete topic "+f.At, err)
		}
	}()
	began := time.Now()
	if err := change(ctx, operate.Produce{Topic: f.At, Record: records.Record{Value: []byte(f.At)}}); err != nil {
		return failed("could not write the record", err)
	}
	written := time.Since(began)
	tail, err := recordio.Tail(client, records.Spec{Topic: f.At, Start: records.Start{Kind: records.StartBeginning}, Max: 1})
	if err != nil {
		return failed("could not read the record", err)
	}
	reading, cancel := security.WithTimeout(ctx, 2*x.patience)
	defer cancel()
	read := 0
	if err := tail.Each(reading, func(records.Record) error { read++; return nil }); err != nil || read != 1 {
		return failed("could not read the record", errors.Join(err, reading.Err()))
	}
	f.Found = fmt.Sprintf("written after %s, read after %s", human.Seconds(written), human.Seconds(time.Since(began)))
	return f
}
