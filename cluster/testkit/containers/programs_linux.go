package containers

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"text/template"
	"time"
)

// Programs returns the commands docker and kubectl by name. A test binary that is started as docker or kubectl runs
// the command instead of the tests.
func Programs() map[string]func() {
	return map[string]func(){
		"docker":  func() { docker(os.Args[1:]) },
		"kubectl": func() { kubectl(os.Args[1:]) },
	}
}

// words is an option that may be repeated.
type words []string

func (w *words) String() string     { return strings.Join(*w, " ") }
func (w *words) Set(s string) error { *w = append(*w, s); return nil }

func (w *words) pairs(sep string) map[string]string {
	pairs := map[string]string{}
	for _, word := range *w {
		key, value, _ := strings.Cut(word, sep)
		pairs[key] = value
	}
	return pairs
}

// flags returns an empty set of options for a command.
func flags(name string) *flag.FlagSet {
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	f.SetOutput(io.Discard)
	return f
}

// parse returns the arguments after the options. An unknown option ends the program, like the real one.
func parse(f *flag.FlagSet, args []string) []string {
	if err := f.Parse(args); err != nil {
		fmt.Fprintf(os.Stderr, "unknown flag: %v\n", err)
		os.Exit(125)
	}
	return f.Args()
}

// mixed parses options between and after the arguments. Two dashes end the options.
func mixed(f *flag.FlagSet, args []string) (found, after []string) {
	if i := slices.Index(args, "--"); i >= 0 {
		args, after = args[:i], args[i+1:]
	}
	for len(args) > 0 {
		if args = parse(f, args); len(args) > 0 {
			found, args = append(found, args[0]), args[1:]
		}
	}
	return found, after
}

func docker(args []string) {
	global := flags("docker")
	_ = global.String("context", "", "")
	args = parse(global, args)
	if len(args) == 0 {
		fail("docker: no command")
	}
	verb, args := args[0], args[1:]
	if verb == "container" {
		verb, args = args[0], args[1:]
	}
	f := flags(verb)
	switch verb {
	case "keep":
		keep(args[0])
	case "run":
		runContainer(f, args)
	case "ps":
		var filters words
		f.Var(&filters, "filter", "")
		format := f.String("format", "", "")
		parse(f, args)
		for _, c := range all("") {
			if c.Status == "running" && c.labelled(filters.pairs("=")["label"]) {
				show(*format, row{Names: c.Name})
			}
		}
	case "context":
		format := f.String("format", "", "")
		parse(f, args[1:])
		show(*format, map[string]any{"Name": "default", "Endpoints": map[string]any{"docker": map[string]any{"Host": "unix:///var/run/docker.sock"}}})
	case "inspect":
		format := f.String("format", "", "")
		if c := dockerNamed(parse(f, args)[0]).inspected(); *format == "" {
			show("{{json .}}", []any{c})
		} else {
			show(*format, c)
		}
	case "logs":
		stamps, follow := f.Bool("timestamps", false, ""), f.Bool("follow", false, "")
		tail, since := f.String("tail", "all", ""), f.String("since", "", "")
		c := dockerNamed(parse(f, args)[0])
		c.printLog(count(*tail), moment(*since), *follow, *stamps)
	case "exec":
		_ = f.Bool("i", false, "")
		args = parse(f, args)
		switch c := dockerNamed(args[0]); {
		case c.Paused:
			fail("Error response from daemon: container %s is paused, unpause the container before exec", args[0])
		case c.Status != "running":
			fail("Error response from daemon: container %s is not running", c.ID)
		default:
			c.enter(args[1:])
		}
	case "rm":
		_ = f.Bool("force", false, "")
		c := dockerNamed(parse(f, args)[0])
		c.change(func(c *container) { c.Remove, c.Manual = true, true })
		c.signal(syscall.SIGKILL)
		for _, err := os.Stat(c.folder()); err == nil; _, err = os.Stat(c.folder()) {
			time.Sleep(10 * time.Millisecond)
		}
	default:
		c := dockerNamed(parse(f, args)[0])
		c.do(verb)
		fmt.Println(args[0])
	}
}

// row is one line of docker ps.
type row struct{ Names string }

// do carries out a docker command such as kill or pause.
func (c *container) do(verb string) {
	runs := c.Status == "running"
	if !runs && (verb == "kill" || verb == "pause") {
		fail("Error response from daemon: cannot %s container: %s: container %s is not running", verb, c.Name, c.ID)
	}
	if verb == "kill" || verb == "stop" {
		c.change(func(c *container) { c.Manual = true })
	}
	switch verb {
	case "kill":
		c.signal(syscall.SIGKILL)
		c.await(time.Minute)
	case "pause":
		if c.Paused {
			fail("Error response from daemon: container %s is already paused", c.ID)
		}
		c.change(func(c *container) { c.Paused = true })
		c.freeze(syscall.SIGSTOP)
	case "unpause":
		if !c.Paused {
			fail("Error response from daemon: Container %s is not paused", c.ID)
		}
		c.freeze(syscall.SIGCONT)
		c.change(func(c *container) { c.Paused = false })
	case "stop":
		if runs {
			c.end(10 * time.Second)
		}
	case "start":
		if c.Paused {
			fail("Error response from daemon: cannot start a paused container, try unpause instead")
		}
		if !runs {
			c.launch()
		}
	case "restart":
		c.change(func(c *container) { c.Manual = true })
		if runs {
			c.end(10 * time.Second)
		}
		c.launch()
	default:
		fail("docker: unknown command: docker %s", verb)
	}
}

func runContainer(f *flag.FlagSet, args []string) {
	c := &container{Status: "created"}
	var labels, ports words
	f.StringVar(&c.Name, "name", "", "")
	f.StringVar(&c.Restart, "restart", "no", "")
	f.BoolVar(&c.Remove, "rm", false, "")
	f.Var(&labels, "label", "")
	f.Var(&ports, "publish", "")
	_ = f.Bool("detach", false, "")
	c.Command = parse(f, args)[1:] // skips the name of the image: containers use the file system of the test
	c.Labels, c.Ports = labels.pairs("="), map[string]string{}
	for _, port := range ports {
		outside, inside, _ := strings.Cut(port, ":")
		c.Ports[inside+"/tcp"] = outside
	}
	c.create()
	fmt.Println(c.ID)
}

func (c *container) create() {
	c.ID = newID()
	check(os.MkdirAll(c.folder(), 0o700))
	made := *c
	c.change(func(c *container) { *c = made })
	c.launch()
}

func dockerNamed(name string) *container {
	for _, c := range all("") {
		if c.Name == name || strings.HasPrefix(c.ID, name) {
			return c
		}
	}
	fail("Error response from daemon: No such container: %s", name)
	return nil
}

func (c *container) inspected() map[string]any {
	status := c.Status
	if c.Paused {
		status = "paused"
	}
	ports := map[string]any{}
	for inside, outside := range c.Ports {
		ports[inside] = []any{map[string]any{"HostIp": "0.0.0.0", "HostPort": outside}}
	}
	return map[string]any{
		"Id": c.ID, "Name": "/" + c.Name,
		"State":           map[string]any{"Status": status, "Running": c.PID != 0, "Paused": c.Paused, "Pid": c.PID, "ExitCode": c.ExitCode, "StartedAt": c.StartedAt},
		"HostConfig":      map[string]any{"AutoRemove": c.Remove, "RestartPolicy": map[string]any{"Name": c.Restart, "MaximumRetryCount": 0}},
		"Config":          map[string]any{"Labels": c.Labels},
		"NetworkSettings": map[string]any{"Ports": ports},
	}
}

// labelled reports whether a container has a label: NAME or NAME=VALUE.
func (c *container) labelled(label string) bool {
	name, value, exact := strings.Cut(label, "=")
	has, ok := c.Labels[name]
	return label == "" || ok && (!exact || has == value)
}

// show prints a value with the template from --format.
func show(format string, value any) {
	t, err := template.New("").Funcs(template.FuncMap{"json": func(v any) (string, error) { text, err := json.Marshal(v); return string(text), err }}).Parse(format + "\n")
	check(err)
	check(t.Execute(os.Stdout, value))
}

func count(text string) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return -1
}

func moment(text string) time.Time {
	if text == "" {
		return time.Time{}
	}
	at, err := time.Parse(time.RFC3339Nano, text)
	check(err)
	return at
}

func kubectl(args []string) {
	f := flags("kubectl")
	namespace := f.String("namespace", "default", "")
	for _, name := range []string{"context", "container", "output", "selector"} {
		_ = f.String(name, "", "")
	}
	stdin, wait, follow, stamps := f.Bool("i", false, ""), f.Bool("wait", true, ""), f.Bool("follow", false, ""), f.Bool("timestamps", false, "")
	tail, since := f.String("tail", "-1", ""), f.String("since-time", "", "")
	labels := f.String("labels", "", "")
	args, command := mixed(f, args)
	option := func(name string) string { return f.Lookup(name).Value.String() }
	if len(args) == 0 {
		fail("kubectl: no command")
	}
	_ = stdin
	switch args[0] {
	case "run": // a pod that a controller replaces
		c := &container{Name: args[1], Namespace: *namespace, Command: command, Labels: map[string]string{}, Status: "created"}
		for pair := range strings.SplitSeq(*labels, ",") {
			name, value, _ := strings.Cut(pair, "=")
			c.Labels[name] = value
		}
		c.create()
	case "get":
		getResource(*namespace, args[1:], option("selector"))
	case "exec":
		c := podNamed(*namespace, args[1])
		if c.Status != "running" {
			fail("error: Internal error occurred: unable to upgrade connection: container not found (\"kafka\")")
		}
		c.enter(command)
	case "logs":
		podNamed(*namespace, args[1]).printLog(count(*tail), moment(*since), *follow, *stamps)
	case "delete":
		c := podNamed(*namespace, args[2])
		c.change(func(c *container) { c.Deleted = true })
		fmt.Printf("pod %q deleted\n", c.Name)
		if *wait {
			c.end(30 * time.Second)
		} else {
			c.signal(syscall.SIGTERM)
		}
	case "auth":
		fmt.Println("yes")
	case "config":
		fmt.Println("test")
	default:
		fail("error: unknown command %q for \"kubectl\"", args[0])
	}
}

func podNamed(namespace, name string) *container {
	for _, c := range all(namespace) {
		if c.Name == name && c.Status != "absent" {
			return c
		}
	}
	fail("Error from server (NotFound): pods %q not found", name)
	return nil
}

// getResource prints one resource, or the list of pods with a label. The test provides resources other than pods as
// files.
func getResource(namespace string, args []string, selector string) {
	var value any
	switch {
	case args[0] == "pods":
		var items []any
		for _, c := range all(namespace) {
			if c.labelled(selector) {
				items = append(items, c.pod())
			}
		}
		value = map[string]any{"items": items}
	case args[0] == "pod":
		value = podNamed(namespace, args[1]).pod()
	default:
		text, err := os.ReadFile(filepath.Join(os.Getenv(Folder), args[0]+"."+args[1]))
		if err != nil {
			fail("Error from server (NotFound): %s %q not found", args[0], args[1])
		}
		_, err = os.Stdout.Write(text)
		check(err)
		return
	}
	check(json.NewEncoder(os.Stdout).Encode(value))
}

func (c *container) pod() map[string]any {
	metadata := map[string]any{
		"name": c.Name, "namespace": c.Namespace, "uid": c.ID, "labels": c.Labels,
		"ownerReferences": []any{map[string]any{"kind": "StrimziPodSet", "name": "my-cluster-kafka", "controller": true}},
	}
	if c.Deleted {
		metadata["deletionTimestamp"] = time.Now().UTC().Format(time.RFC3339)
	}
	state, last := map[string]any{"running": map[string]any{"startedAt": c.StartedAt.UTC().Format(time.RFC3339)}}, map[string]any{}
	if c.Status != "running" {
		state = map[string]any{"waiting": map[string]any{"reason": "CrashLoopBackOff"}}
	}
	if c.Ended {
		last["terminated"] = map[string]any{"exitCode": c.ExitCode}
	}
	return map[string]any{
		"metadata": metadata,
		"spec":     map[string]any{"restartPolicy": "Always", "containers": []any{map[string]any{"name": "kafka"}}},
		"status": map[string]any{"phase": "Running", "containerStatuses": []any{map[string]any{
			"name": "kafka", "containerID": fmt.Sprintf("containerd://%x", c.StartedAt.UnixNano()), "state": state, "lastState": last,
		}}},
	}
}
