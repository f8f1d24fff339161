package route

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/websocket"

	"kdrill/internal/lazy"
	"kdrill/internal/shell"
)

const label = `[a-z0-9]([-a-z0-9]*[a-z0-9])?`

var (
	forwardSpec = lazy.Regexp(`^` + label + `/` + label + `$`)
	validName   = lazy.Regexp(`^` + label + `$`)
)

// kubernetes forwards connections to pods through "kubectl proxy". "kubectl port-forward" would need a process for each pod, end with that pod, and
// listen on a port that other users can reach.
type kubernetes struct {
	*tunnel
	namespace, cluster string
	kube               Kube // only the start of kubectl uses it
	api                *http.Client
}

func newForward(spec string, kube Kube) *tunnel {
	k := &kubernetes{tunnel: &tunnel{name: "the tunnel to Kubernetes"}, kube: kube}
	k.namespace, k.cluster, _ = strings.Cut(spec, "/")
	k.advice = "check that kubectl --namespace " + k.namespace + " get pods works"
	if kube.Context != "" {
		k.advice = "check that kubectl --context " + shell.Quote(kube.Context) + " --namespace " + k.namespace + " get pods works"
	}
	k.program = &program{tunnel: k.tunnel, name: "kubectl", prepare: k.invokeProxy}
	k.api = &http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, _, err := k.program.connect(ctx)
		return conn, err
	}}}
	k.dial, k.brokers = k.forward, k.bootstrap
	k.probe = func(ctx context.Context) error { return k.get(ctx, k.namespace, "pods?limit=1", new(pods)) }
	return k.tunnel
}

// invokeProxy returns how to run kubectl as a proxy. Each run leads to the same API server as the first one.
func (k *kubernetes) invokeProxy(ctx context.Context, socket string, _ bool) (invocation, error) {
	how := invocation{args: []string{"proxy", "--unix-socket", socket}}
	found, err := k.kube.Locate(ctx)
	switch {
	case err != nil && k.kube.Context == "": // inside a pod, kubectl needs no configuration
		return how, nil
	case err != nil:
		const do = "restore that context of kubectl, or choose one with --kube-context; kdrill context add stores it"
		return how, &Error{k.name, "cannot be opened (" + err.Error() + ")", do}
	}
	k.kube = found
	how.args = append(how.args, "--context="+found.Context)
	how.env = []string{"KUBECONFIG=" + found.Config}
	if server, err := url.Parse(found.Server); err == nil && strings.Trim(server.Path, "/") != "" { // kubectl 1.23 added the flag
		how.args = append(how.args, "--append-server-path")
	}
	return how, nil
}

type pods struct{ Items []pod }

type pod struct {
	Metadata struct {
		Name            string
		Labels          map[string]string
		OwnerReferences []struct{ Name string }
	}
	Spec struct {
		Subdomain  string
		Containers []struct {
			Ports []struct {
				Name          string
				ContainerPort int
			}
		}
	}
	Status struct{ Phase string }
}

// port returns the first port with one of the names or numbers, or 0.
func (p pod) port(wanted ...string) int {
	for _, name := range wanted {
		for _, c := range p.Spec.Containers {
			for _, port := range c.Ports {
				if port.Name == name || strconv.Itoa(port.ContainerPort) == name {
					return port.ContainerPort
				}
			}
		}
	}
	return 0
}

var errNotFound = errors.New("not found")

// get reads a resource. All errors except errNotFound and timeouts are failures of the tunnel.
func (k *kubernetes) get(ctx context.Context, namespace, path string, into any) error {
	const most = 64 << 20
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/api/v1/namespaces/"+namespace+"/"+path, nil)
	if err != nil {
		return err
	}
	response, err := k.api.Do(request)
	if err != nil {
		if ctx.Err() != nil || Failure(err) != nil {
			return errors.Unwrap(err)
		}
		return k.failure("has ended")
	}
	defer response.Body.Close()
	body := io.LimitReader(response.Body, most)
	switch response.StatusCode {
	case http.StatusOK:
		if err := json.NewDecoder(body).Decode(into); err != nil {
			return cmp.Or(ctx.Err(), error(k.failure("returns an invalid response")))
		}
		return nil
	case http.StatusNotFound:
		return errNotFound
	case http.StatusUnauthorized:
		return &Error{k.name, "has no valid login", "log in again, and " + k.advice}
	case http.StatusForbidden:
		return &Error{k.name, "may not read " + strings.FieldsFunc(path, func(r rune) bool { return r == '/' || r == '?' })[0] + " in namespace " + namespace, permissions}
	}
	return k.failure("does not reach the API server")
}

const permissions = "ask for get and list on pods and services, and for get and create on pods/portforward"

// bootstrap returns the addresses of the cluster's pods. The cluster is one of Strimzi, a release of Helm, or a StatefulSet.
func (k *kubernetes) bootstrap(ctx context.Context, secure bool) (addresses []string, err error) {
	var all pods
	err = k.get(ctx, k.namespace, "pods", &all)
	if errors.Is(err, errNotFound) { // Kubernetes lists no pods for an unknown namespace, so this is another server
		return nil, k.failure("reaches a server without the API of Kubernetes")
	}
	if err != nil {
		return nil, err
	}
	names := []string{"tcp-clients", "client", "kafka-client", "9092", "kafka"}
	if secure {
		names = slices.Insert(names, 0, "tcp-clientstls")
	}
	var without []string
	for _, p := range all.Items {
		labels := p.Metadata.Labels
		owned := slices.ContainsFunc(p.Metadata.OwnerReferences, func(o struct{ Name string }) bool { return o.Name == k.cluster })
		if !owned && !slices.Contains([]string{labels["strimzi.io/cluster"], labels["app.kubernetes.io/instance"], labels["app"]}, k.cluster) {
			continue
		}
		host := p.Metadata.Name
		if p.Spec.Subdomain != "" { // certificates have this name
			host += "." + p.Spec.Subdomain + "." + k.namespace + ".svc"
		}
		if port := p.port(names...); port > 0 {
			addresses = append(addresses, net.JoinHostPort(host, strconv.Itoa(port)))
		} else {
			without = append(without, host)
		}
	}
	switch {
	case len(addresses) > 0:
		return addresses, nil
	case len(without) > 0:
		return nil, fmt.Errorf("no pod of %s declares a port for Kafka's clients: add --bootstrap-server %s:PORT", k.cluster, without[0])
	}
	return nil, fmt.Errorf("namespace %s has no pods of %s: name a cluster of Strimzi, a release of Helm or a StatefulSet in --port-forward", k.namespace, k.cluster)
}

// find returns the pod and the port for an address with the name or IP address of a pod, or the name of a service.
func (k *kubernetes) find(ctx context.Context, address string) (namespace string, found pod, port int, err error) {
	host, number, _ := net.SplitHostPort(strings.ToLower(address))
	port, _ = strconv.Atoi(number)
	labels := strings.Split(host, ".")
	namespace = k.namespace
	if i := slices.Index(labels, "svc"); i > 1 {
		namespace = labels[i-1]
	}
	var some pods
	var target string // the port of a service's pods
	switch {
	case net.ParseIP(host) != nil:
		err = k.get(ctx, namespace, "pods?fieldSelector=status.podIP="+url.QueryEscape(host), &some)
	case !validName().MatchString(labels[0]) || !validName().MatchString(namespace):
	default:
		if err = k.get(ctx, namespace, "pods/"+labels[0], &found); err == nil {
			some.Items = []pod{found}
		} else if errors.Is(err, errNotFound) {
			some, target, err = k.service(ctx, namespace, labels[0], port)
		}
	}
	if err != nil && !errors.Is(err, errNotFound) {
		return "", found, 0, err
	}
	for _, p := range some.Items {
		if p.Status.Phase == "Running" {
			number, _ := strconv.Atoi(target)
			if target != "" {
				port = cmp.Or(number, p.port(target))
			}
			return namespace, p, port, nil
		}
	}
	return "", found, 0, unreachable(address, "namespace "+namespace+" has no running pod for this address")
}

// service returns the pods of a service, and the number or name of their port.
func (k *kubernetes) service(ctx context.Context, namespace, name string, port int) (some pods, target string, err error) {
	var s struct {
		Spec struct {
			Selector map[string]string
			Ports    []struct {
				Port       int
				TargetPort any
			}
		}
	}
	if err := k.get(ctx, namespace, "services/"+name, &s); err != nil || len(s.Spec.Selector) == 0 {
		return some, "", err
	}
	for _, p := range s.Spec.Ports {
		if p.Port == port && p.TargetPort != nil {
			target = fmt.Sprint(p.TargetPort)
		}
	}
	var selector []string
	for key, value := range s.Spec.Selector {
		selector = append(selector, key+"="+value)
	}
	err = k.get(ctx, namespace, "pods?labelSelector="+url.QueryEscape(strings.Join(selector, ",")), &some)
	return some, target, err
}

// forward opens a connection to the pod that has an address now.
func (k *kubernetes) forward(ctx context.Context, address string) (net.Conn, error) {
	namespace, found, port, err := k.find(ctx, address)
	if err != nil {
		return nil, err
	}
	config, err := websocket.NewConfig(fmt.Sprintf("ws://localhost/api/v1/namespaces/%s/pods/%s/portforward?ports=%d", namespace, url.PathEscape(found.Metadata.Name), port), "http://localhost")
	if err != nil {
		return nil, err
	}
	config.Protocol = []string{"v4.channel.k8s.io"}
	conn, _, err := k.program.connect(ctx)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	status := &firstLine{Conn: conn}
	socket, err := websocket.NewClient(config, status)
	if stop() && err == nil {
		socket.MaxPayloadBytes = 16 << 20
		return &podConn{Conn: conn, socket: socket, address: address}, nil
	}
	conn.Close()
	if strings.Contains(status.text, " 403 ") {
		return nil, &Error{k.name, "may not forward ports in namespace " + namespace, permissions}
	}
	return nil, cmp.Or(ctx.Err(), unreachable(address, "Kubernetes does not forward to pod "+found.Metadata.Name))
}

// firstLine keeps the status of an HTTP response, which the errors of package websocket omit.
type firstLine struct {
	net.Conn
	text string
}

func (f *firstLine) Read(b []byte) (int, error) {
	n, err := f.Conn.Read(b)
	if f.text == "" {
		f.text, _, _ = strings.Cut(string(b[:n]), "\n")
	}
	return n, err
}

// podConn is a forwarded connection. Each message begins with its channel: 0 for data, 1 for an error. The first message of each channel has only the port.
type podConn struct {
	net.Conn // for deadlines
	socket   *websocket.Conn
	address  string
	begun    [2]bool
	unread   []byte
}

func (c *podConn) Read(b []byte) (int, error) {
	for len(c.unread) == 0 {
		var message []byte
		if err := websocket.Message.Receive(c.socket, &message); err != nil {
			return 0, err
		}
		switch {
		case len(message) < 2 || message[0] > 1:
		case !c.begun[message[0]]:
			c.begun[message[0]] = true
		case message[0] == 1:
			return 0, unreachable(c.address, string(message[1:min(len(message), 500)]))
		default:
			c.unread = message[1:]
		}
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

func (c *podConn) Write(b []byte) (written int, err error) {
	for piece := range slices.Chunk(b, 64<<10) {
		if err := websocket.Message.Send(c.socket, append([]byte{0}, piece...)); err != nil {
			return written, err
		}
		written += len(piece)
	}
	return written, nil
}
