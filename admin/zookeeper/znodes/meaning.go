package znodes

import "strings"

// Meaning describes a znode of the Kafka cluster below chroot in a few words. It returns "" for unknown znodes.
func Meaning(chroot, at string) string {
	m, _ := about(chroot, at)
	return m
}

// Hits describes in a sentence how a change of a znode affects the Kafka cluster. It returns "" if there is no known
// effect.
func Hits(chroot, at string) string {
	_, hits := about(chroot, at)
	return hits
}

// kinds lists the znodes of Kafka: a pattern, in which * is one part of the path, the meaning, and the effect of a
// change by hand.
var kinds = []struct{ pattern, means, hits string }{
	{"/controller", "the controller of the cluster", "The controller resigns immediately, and the brokers elect another one."},
	{"/controller_epoch", "number of controllers so far", "The controller's writes are fenced: it resigns, and the brokers elect another one."},
	{"/cluster/id", "the identity of the cluster", "Brokers whose log directories have another id do not start again."},
	{"/brokers/ids/*", "registration of broker-$1", "The cluster treats broker-$1 as dead: other brokers lead its partitions until it registers again."},
	{"/brokers/ids", "registered brokers", "The cluster treats every broker as dead: no partition has a leader."},
	{"/brokers/topics/*/partitions/*/state", "leader and isr of $1/$2", "The leader, isr and epochs of $1/$2 change without the controller, which may overwrite them."},
	{"/brokers/topics/*/partitions/*", "partition $2 of $1", "This includes the state of $1/$2."},
	{"/brokers/topics/*/partitions", "partitions of $1", "This includes the states of all partitions of $1."},
	{"/brokers/topics/*", "topic $1 with its assignment", "The assignment of topic $1 changes: brokers may drop its replicas."},
	{"/brokers/topics", "topics", "This includes all topics."},
	{"/brokers/seqid", "the last generated broker id", ""},
	{"/brokers", "brokers and topics", "This includes all brokers and topics of the cluster."},
	{"/cluster", "the identity of the cluster", "Brokers whose log directories have another id do not start again."},
	{"/config/changes/*", "notice of a changed config", ""},
	{"/config/changes", "notices of changed configs", ""},
	{"/config/topics/*", "configs of topic $1", "Brokers read the configs of topic $1 again when a notice is put into /config/changes, or when they start."},
	{"/config/brokers/*", "configs of broker $1", "Broker $1 reads them again when a notice is put into /config/changes, or when it starts."},
	{"/config/clients/*", "quotas of client $1", ""},
	{"/config/users/*", "quotas and credentials of user $1", "User $1 may lose access."},
	{"/config/ips/*", "connection quota of $1", ""},
	{"/config", "configs", ""},
	{"/admin/delete_topics/*", "request to delete topic $1", "The controller deletes topic $1 with its records when this is created."},
	{"/admin/reassign_partitions", "replicas that are being moved", "The controller starts or stops moving replicas."},
	{"/admin/preferred_replica_election", "requested elections", "The controller elects preferred leaders when this is created."},
	{"/isr_change_notification", "notices of changed isr, by old brokers", ""},
	{"/log_dir_event_notification", "notices of failed log directories", ""},
	{"/latest_producer_id_block", "producer ids that are already assigned", "Two producers may get the same id."},
	{"/kafka-acl/*/*", "ACLs of $1 $2", "The rights on $1 $2 change when a notice is put into /kafka-acl-changes."},
	{"/kafka-acl", "ACLs", "Users gain or lose rights."},
	{"/feature", "features and their versions", ""},
	{"/migration", "progress of a migration to KRaft", "The migration may go wrong."},
	{"/consumers", "consumers of Kafka before 0.9", ""},
	{"/zookeeper/quota", "ZooKeeper's quotas", ""},
	{"/zookeeper/config", "the ensemble's own configuration", ""},
}

// about returns the meaning of a znode and the effect of a change.
func about(chroot, at string) (means, hits string) {
	rest := at
	if !strings.HasPrefix(at, "/zookeeper/") {
		var ok bool
		if rest, ok = strings.CutPrefix(at, chroot); !ok {
			return "", ""
		}
	}
	parts := strings.Split(rest, "/")
	for _, k := range kinds {
		if names, ok := match(strings.Split(k.pattern, "/"), parts); ok {
			fill := strings.NewReplacer(names...)
			return fill.Replace(k.means), fill.Replace(k.hits)
		}
	}
	return "", ""
}

// match reports whether the parts of a path match a pattern. names contains the replacements for its stars, as pairs of
// $1 and value.
func match(pattern, parts []string) (names []string, ok bool) {
	if len(parts) != len(pattern) {
		return nil, false
	}
	for i, p := range parts {
		if pattern[i] == "*" {
			names = append(names, "$"+string(rune('1'+len(names)/2)), p)
		} else if pattern[i] != p {
			return nil, false
		}
	}
	return names, true
}
