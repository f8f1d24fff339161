package host

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/cluster/host/remote"
	"kdrill/internal/lazy"
	"kdrill/internal/route"
)

// inPod is a container of a Kubernetes pod, which kdrill reaches with the user's kubectl.
//
// Kubernetes restarts a container when it ends, and replaces a deleted pod. It cannot pause a container, and when it ends one, the container has at
// least two seconds for a controlled shutdown. So kill and pause are signals from inside the container. They work if the node is not the first
// process of the container, as in Strimzi's images.
type inPod struct {
	Place
	namespace, pod, container string // container is empty for the default container of the pod
}

func pod(p Place) Managed {
	parts := append(strings.SplitN(p.Pod, "/", 3), "", "")
	return inPod{p, parts[0], parts[1], parts[2]}
}

var podName = lazy.Regexp(`^[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*(/[a-z0-9][a-z0-9-]*)?$`)

func (p inPod) Valid() error {
	if !podName().MatchString(p.Pod) {
		return fmt.Errorf("pod: %q is not the name of a pod: write NAMESPACE/POD, such as kafka/my-cluster-kafka-0", p.Pod)
	}
	return validContext(p.Context)
}

func (p inPod) Terms() Terms {
	return Terms{
		Host: strings.Join(p.shownCommand(), " "), Address: p.pod, Name: p.pod, Log: p.line("logs", p.pod),
		Keeper: "Kubernetes", Reviver: "the pod itself",
		Cannot: map[string]string{"stop": "Kubernetes restarts a stopped pod immediately: use restart"},
	}
}

// command returns a kubectl command line to run. A process keeps the context with which it began.
func (p inPod) command(words ...string) []string {
	if p.Context == "" {
		p.Context = route.Kube{}.Pinned().Context
	}
	return p.shownCommand(words...)
}

// shownCommand returns a kubectl command line for messages.
func (p inPod) shownCommand(words ...string) []string {
	kubectl := []string{"kubectl", "--namespace", p.namespace}
	if p.Context != "" {
		kubectl = append(kubectl, "--context", p.Context)
	}
	return append(kubectl, words...)
}

func (p inPod) line(words ...string) string { return strings.Join(p.shownCommand(words...), " ") }

var podSignals = map[string]string{"kill": "KILL", "pause": "STOP", "resume": "CONT"}

func (p inPod) Line(verb string) string {
	if signal := podSignals[verb]; signal != "" {
		return p.line("exec", p.pod, "--", "kill", "-"+signal, "PID")
	}
	return p.line("delete", "pod", p.pod)
}

func (p inPod) inside(container string) remote.Container {
	return remote.Container{Name: p.pod, Exec: p.command("exec", "-i", p.pod, "--container", container, "--")}
}

func (p inPod) run(ctx context.Context, words ...string) ([]byte, error) {
	return remote.Run(ctx, p.command(words...)...)
}

// podStatus is the output of kubectl get pod.
type podStatus struct {
	Metadata struct {
		UID               string
		DeletionTimestamp time.Time
		Annotations       map[string]string
		OwnerReferences   []struct {
			Kind       string
			Controller bool
		}
	}
	Spec struct {
		RestartPolicy string
		Containers    []struct{ Name string }
	}
	Status struct {
		ContainerStatuses []containerStatus
	}
}

type containerStatus struct {
	Name, ContainerID string
	State, LastState  struct {
		Running    *struct{ StartedAt time.Time }
		Terminated *struct{ ExitCode int }
	}
}

// errNoPod is the error if the pod does not exist. A deleted pod is missing for a moment before Kubernetes replaces it.
var errNoPod = errors.New("there is no pod")

func (p inPod) get(ctx context.Context) (s podStatus, err error) {
	out, err := p.run(ctx, "get", "pod", p.pod, "--output", "json")
	if err != nil && strings.Contains(err.Error(), "(NotFound)") {
		return s, fmt.Errorf("%w %s in namespace %s", errNoPod, p.pod, p.namespace)
	}
	if err == nil {
		err = json.Unmarshal(out, &s)
	}
	return s, err
}

// node returns the container of the node: the one in the targets file, or the default container, which kubectl uses, too.
func (p inPod) node(s podStatus) (c containerStatus) {
	c.Name = p.container
	if c.Name == "" {
		c.Name = s.Metadata.Annotations["kubectl.kubernetes.io/default-container"]
	}
	if c.Name == "" && len(s.Spec.Containers) > 0 {
		c.Name = s.Spec.Containers[0].Name
	}
	if i := slices.IndexFunc(s.Status.ContainerStatuses, func(other containerStatus) bool { return other.Name == c.Name }); i >= 0 {
		c = s.Status.ContainerStatuses[i]
	}
	return c
}

func (c containerStatus) process() Process {
	if c.State.Running == nil {
		return Process{}
	}
	_, id, _ := strings.Cut(c.ContainerID, "://")
	return Process{PID: 1, Identity: fmt.Sprintf("%.12s/%d", id, c.State.Running.StartedAt.Unix())}
}

func (p inPod) report(s podStatus) Report {
	c := p.node(s)
	r := Report{Process: c.process(), Ending: !s.Metadata.DeletionTimestamp.IsZero(), Returns: s.returns()}
	switch {
	case !r.Process.IsZero():
		r.Age = max(0, time.Since(c.State.Running.StartedAt))
	case c.State.Terminated != nil:
		r.Exit = exitOfContainer(c.State.Terminated.ExitCode)
	case c.LastState.Terminated != nil:
		r.Exit = exitOfContainer(c.LastState.Terminated.ExitCode)
	}
	r.Returning = r.Process.IsZero() && r.Returns != ""
	return r
}

// returns returns the setting that makes Kubernetes restart the container, empty if it will not.
func (s podStatus) returns() string {
	if s.Spec.RestartPolicy == "Never" {
		return ""
	}
	return "restartPolicy: " + s.Spec.RestartPolicy
}

// missing returns the report if the state of a pod cannot be read. If the pod existed before, Kubernetes is about to replace it.
func missing(err error, existed bool) Report {
	if existed && errors.Is(err, errNoPod) {
		return Report{Returning: true}
	}
	return Report{Err: err}
}

// look returns the state of a pod that existed before.
func (p inPod) look(ctx context.Context) Report {
	s, err := p.get(ctx)
	if err != nil {
		return missing(err, true)
	}
	return p.report(s)
}

func (p inPod) Watch(ctx context.Context) iter.Seq[Report] {
	existed, container := false, ""
	return watch(ctx, func() remote.Container { return p.inside(container) }, func(ctx context.Context) Report {
		s, err := p.get(ctx)
		if err != nil {
			return missing(err, existed)
		}
		existed, container = true, p.node(s).Name
		return p.report(s)
	})
}

func (p inPod) Log(ctx context.Context, lines int, follow bool) iter.Seq2[string, error] {
	return containerLog(ctx, follow, func(since time.Time) []string {
		words := []string{"logs", p.pod, "--timestamps", "--follow=" + strconv.FormatBool(follow)}
		if p.container != "" {
			words = append(words, "--container", p.container)
		}
		if !since.IsZero() {
			words = append(words, "--since-time", since.Format(time.RFC3339))
		} else if lines >= 0 {
			words = append(words, "--tail", strconv.Itoa(lines))
		}
		return p.command(words...)
	})
}

// Hold uses a lock file in the container, which all users see. A container that does not run needs no lock, because no fault can affect it.
func (p inPod) Hold(ctx context.Context, name string) (r Report, release func(), err error) {
	s, err := p.get(ctx)
	if errors.Is(err, errNoPod) {
		return Report{Returning: true}, func() {}, nil
	}
	if r = p.report(s); err == nil && !r.Process.IsZero() && !r.Ending {
		return hold(ctx, p.inside(p.node(s).Name), name, r)
	}
	return r, func() {}, err
}

func (p inPod) Prepare(ctx context.Context, verb string, was Process, proof Proof, revive time.Duration) (PreparedFault, error) {
	s, err := p.get(ctx)
	c := p.node(s)
	switch {
	case err != nil:
		return nil, err
	case c.process() != was:
		return nil, fmt.Errorf("its container was replaced in the meantime: %w", ErrChanged)
	case p.Terms().Cannot[verb] != "":
		return nil, errors.New(p.Terms().Cannot[verb])
	case podSignals[verb] == "":
		return p.replacement(ctx, s, proof)
	case verb == "kill" && s.returns() == "":
		return nil, errors.New("its restartPolicy is Never: Kubernetes would not restart it")
	}
	prepared, err := p.inside(c.Name).Prepare(ctx, verb, proof, revive)
	if err != nil {
		return nil, err
	}
	return podSignal{prepared, p, verb, was}, nil
}

// replacement prepares the deletion of the pod, after which its controller creates a new one. This is also the fastest way to start a container that
// has ended several times, because Kubernetes delays each further restart.
func (p inPod) replacement(ctx context.Context, s podStatus, proof Proof) (PreparedFault, error) {
	if err := s.controlled(); err != nil {
		return nil, err
	}
	if c := p.node(s); !c.process().IsZero() {
		f, err := p.inside(c.Name).Identify(ctx)
		if err == nil {
			err = proof.Check(f)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.pod, err)
		}
	}
	return deletion{p, s.Metadata.UID}, nil
}

func (s podStatus) controlled() error {
	for _, owner := range s.Metadata.OwnerReferences {
		if owner.Controller {
			return nil
		}
	}
	return errors.New("the pod has no controller, so nothing would replace it after its deletion")
}

// podSignal is a prepared signal from inside the container.
type podSignal struct {
	*remote.PreparedFault
	inPod
	verb string
	was  Process
}

// Do waits after a kill until Kubernetes reports the end of the process. The connection often ends before the script in the container can respond.
func (s podSignal) Do() (Report, error) {
	_, err := s.PreparedFault.Do()
	if err != nil && (s.verb != "kill" || !errors.Is(err, ErrUnanswered)) {
		return Report{}, err
	}
	ctx, stop := context.WithTimeout(context.Background(), remote.ActTime)
	defer stop()
	r := s.look(ctx)
	for s.verb == "kill" && r.Err == nil && r.Process == s.was && ctx.Err() == nil {
		Wait(ctx, 200*time.Millisecond)
		r = s.look(ctx)
	}
	if s.verb == "kill" && r.Process == s.was {
		return r, ErrUnanswered
	}
	r.Vital.Halted = s.verb == "pause"
	return r, r.Err
}

// deletion is the prepared deletion of a pod.
type deletion struct {
	inPod
	uid string
}

func (d deletion) Close() error { return nil }

func (d deletion) Do() (Report, error) {
	ctx := context.Background()
	s, err := d.get(ctx)
	if err == nil && s.Metadata.UID != d.uid {
		err = errors.New("the pod was replaced in the meantime")
	}
	if err == nil {
		_, err = d.run(ctx, "delete", "pod", d.pod, "--wait=false")
	}
	if err != nil {
		return Report{}, err
	}
	r := d.look(ctx)
	return r, r.Err
}

func (p inPod) Examine(ctx context.Context, proof Proof) (Examination, error) {
	s, err := p.get(ctx)
	if err != nil {
		return Examination{}, err
	}
	c := p.node(s)
	e := Examination{PID: c.process().PID, Returns: s.returns()}
	if e.PID == 0 {
		e.Wrong = append(e.Wrong, "it does not run, so kdrill cannot check which node it is: start it")
		return e, nil
	}
	f, err := p.inside(c.Name).Identify(ctx)
	if err == nil {
		err = proof.Check(f)
	}
	if err != nil {
		e.Wrong = append(e.Wrong, err.Error())
	}
	cannot := []string{"stop"}
	if f.Get("pid") == "1" {
		cannot = []string{"kill", "stop", "pause"}
		e.Limits = append(e.Limits, "it is the first process of its container, which ignores the signals for kill and pause")
	}
	e.Limits = append(e.Limits, "not for "+strings.Join(cannot, ", ")+": Kubernetes can only replace the pod")
	if err := s.controlled(); err != nil {
		e.Wrong = append(e.Wrong, err.Error())
	}
	if out, err := p.run(ctx, "auth", "can-i", "delete", "pod/"+p.pod); strings.TrimSpace(string(out)) == "no" {
		e.Wrong = append(e.Wrong, "you may not delete pods in namespace "+p.namespace)
	} else if err != nil {
		e.Wrong = append(e.Wrong, err.Error())
	}
	for _, err := range p.Log(ctx, 1, false) {
		if e.Silent = err != nil; e.Silent {
			e.Limits = append(e.Limits, "its log cannot be read: "+err.Error())
		}
	}
	return e, nil
}

// strimzi finds the pods of a Strimzi cluster by their labels.
var strimzi = Finder{Flag: "strimzi", Of: "NAMESPACE/CLUSTER", Help: "the running Strimzi cluster", Find: func(ctx context.Context, name string) ([]Found, error) {
	var p inPod
	var named bool
	if p.namespace, name, named = strings.Cut(name, "/"); !named || !podName().MatchString(p.namespace+"/"+name) {
		return nil, errors.New("write NAMESPACE/CLUSTER, such as kafka/my-cluster: kubectl get kafka --all-namespaces lists them")
	}
	current, _ := p.run(ctx, "config", "current-context")
	p.Context = strings.TrimSpace(string(current))
	out, err := p.run(ctx, "get", "pods", "--selector", "strimzi.io/cluster="+name, "--output", "json")
	var pods struct {
		Items []struct{ Metadata struct{ Name string } }
	}
	if err == nil {
		err = json.Unmarshal(out, &pods)
	}
	if err == nil && len(pods.Items) == 0 {
		err = fmt.Errorf("namespace %s has no pods of a Strimzi cluster %s", p.namespace, name)
	}
	if err != nil {
		return nil, err
	}
	names := make([]string, len(pods.Items))
	for i, item := range pods.Items {
		names[i] = item.Metadata.Name
	}
	return nodesIn(names, func(name string) (Found, error) {
		place := Place{Pod: p.namespace + "/" + name, Context: p.Context}
		q := pod(place).(inPod)
		s, err := q.get(ctx)
		if err != nil {
			return Found{}, err
		}
		f := Found{Place: place, Faults: []string{"kill", "pause", "restart"}}
		f.Facts, err = q.inside(q.node(s).Name).Identify(ctx)
		if f.Get("pid") == "1" {
			f.Faults = []string{"restart"}
		}
		return f, err
	})
}}
