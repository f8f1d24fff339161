package cluster

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"kdrill/cluster/host"
)

// Describe returns the status of a cluster. lives has the state of its nodes; nodes that it lacks are stopped.
func Describe(s *Spec, dir string, lives map[string]Life) Status {
	status := Status{
		Name: s.Name, Engine: s.engineLabel(), Mode: s.Metadata(), Timing: s.Timing, Restart: s.Restart, Directory: dir,
		Bootstrap: s.Bootstrap(), Outside: s.Outside(), ZooKeeper: s.ZooKeeper(), Registry: s.RegistryURL(), Quorum: s.Controllers(), Nodes: []NodeStatus{},
	}
	status.CopyOf = s.CopyOf
	status.ReplicaLag = s.replicaLag()
	if protocol := ControllerProtocol(s.Settings[string(Controller)]); protocol != "PLAINTEXT" {
		status.QuorumProtocol = protocol
	}
	if s.Attached != nil {
		status.Name, status.Mode, status.Timing, status.Attached = s.Attached.Name, s.attachedMode(), "", s.Attached
	}
	for _, role := range s.Roles() {
		for _, n := range s.Role(role) {
			status.Nodes = append(status.Nodes, describeNode(s, n, dir, lives[n.Name]))
		}
	}
	return status
}

func describeNode(s *Spec, n Node, dir string, l Life) NodeStatus {
	status := NodeStatus{
		Name: n.Name, Role: n.Role, ID: n.ID, Voter: n.Voter, Engine: s.NodeEngine(n),
		State: l.State, Since: l.Since, PID: l.Process.PID, Address: n.Address(),
		Restarts: max(0, l.Starts-1), Reason: l.Reason, Share: l.Share, Full: l.Full, Hurt: l.Hurt, Log: filepath.Join(host.NodeFolder(dir, n.Name), host.LogFile),
	}
	if !l.Process.IsZero() && l.Engine != "" {
		status.Engine = l.Engine
	}
	status.PausedFollowers = l.PausedFollowers
	status.HasRollback = n.Rollback != nil
	status.IsRollbackDue = status.HasRollback && n.Rollback.IsDue
	if n.IsRemote() {
		status.Engine, status.Place, status.Log = n.Managed().Terms().Name, n.Place, n.Managed().Terms().Log
		status.Host = n.Host
	}
	status.Rack = n.Rack
	if n.Position > 0 {
		status.Host = cmp.Or(n.Host, strconv.Itoa(n.Position))
	}
	if n.Metrics != 0 {
		status.Metrics = fmt.Sprintf("http://%s:%d/metrics", host.Loopback, n.Metrics)
	}
	runsKdrill := n.Role.Member() && status.Engine == Embedded || n.Role == Proxying
	status.Older = runsKdrill && !l.Process.IsZero() && l.Build.OlderThan(ThisBuild())
	if status.State == "" {
		status.State = Stopped
	}
	if !l.Process.IsZero() {
		status.Started = l.Started
	}
	if l.Exit != nil {
		status.Exit = l.Exit.String()
	}
	switch {
	case n.Role == Broker && !n.IsRemote():
		status.Session, status.Rack = s.Session(n), s.SettingsOf(n)[rackSetting]
	case n.Role == s.QuorumRole() && s.QuorumInRacks && n.Rack == "":
		status.Rack = s.rackOfVoter(n)
	case n.Role == Measuring:
		status.Group, status.Session = s.Consumer(n.Name)
		status.Probes = s.Settings[n.Name]["probe"] == "true"
		if topics := s.Settings[n.Name]["produce"]; topics != "" {
			status.Writes = strings.Split(topics, ",")
		}
		status.Demo = s.Settings[n.Name][DemoSetting] != ""
		status.Traffic = describeTraffic(s.Settings[n.Name])
		if done := s.Completion(dir, n.Name); done != "" && l.Process.IsZero() {
			status.Traffic.IsComplete = true
			status.Reason = done
		}
	}
	return status
}

func describeTraffic(settings map[string]string) Traffic {
	t := Traffic{Reads: settings["consume"], Sample: settings[SampleSetting], Twins: settings[TwinsSetting]}
	t.KeepsGroup = settings[KeepGroupSetting] == "true"
	t.Rate, _ = strconv.Atoi(cmp.Or(settings[MaxRateSetting], settings["rate"])) // the client has checked its settings
	t.HasRate = RateSettingOf(settings) != ""
	t.HasWeakAcks = settings["acks"] == "1" || settings["acks"] == "0"
	t.Count, _ = strconv.ParseInt(settings[CountSetting], 10, 64)
	return t
}

// RateSettingOf returns the setting with the rate of a client. It is "" for a copier, a program and a service of the demo.
func RateSettingOf(settings map[string]string) string {
	switch {
	case settings[DemoSetting] != "" || settings["to"] != "":
		return ""
	case settings["consume"] != "":
		return MaxRateSetting
	case settings["produce"] != "":
		return "rate"
	}
	return ""
}

// finishedFile is in the folder of a client that has reached its count.
const finishedFile = "finished"

// Completion returns the last words of a client that has reached its count, such as "wrote 500 records". It is empty for other nodes.
func (s *Spec) Completion(dir, node string) string {
	if s.Settings[node][CountSetting] == "" {
		return ""
	}
	text, _ := os.ReadFile(filepath.Join(host.NodeFolder(dir, node), finishedFile)) // it is missing until then
	return strings.TrimSpace(string(text))
}
