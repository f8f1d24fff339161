package cluster

import (
	"slices"
	"strings"
)

// The environment variables with the defaults of --cluster and --context.
const (
	ClusterVariable = "KDRILL_CLUSTER"
	ContextVariable = "KDRILL_CONTEXT"
)

// ProgramVariables returns [Variables] for a client that runs a program of the user.
func (s *Spec) ProgramVariables(bootstrap string) []string {
	if s.Attached != nil { // it has no name for --cluster
		return addressVariables(bootstrap, "")
	}
	return Variables(Status{Name: s.Name, ZooKeeper: s.ZooKeeper(), Registry: s.RegistryURL()}, bootstrap)
}

// Variables returns the environment variables for every program that kdrill starts for a local cluster. They must replace the user's own
// values, which may lead to a real cluster.
func Variables(status Status, bootstrap string) []string {
	return append(addressVariables(bootstrap, status.Registry),
		"ZOOKEEPER_CONNECT="+status.ZooKeeper, ClusterVariable+"="+status.Name, ContextVariable+"=")
}

// addressVariables returns BOOTSTRAP_SERVERS, and the variables from which Spring Boot and Quarkus read the addresses of a cluster.
func addressVariables(bootstrap, registry string) []string {
	var all []string
	for _, name := range []string{
		"BOOTSTRAP_SERVERS", "KAFKA_BOOTSTRAP_SERVERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
		"SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS", "SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS", "SPRING_KAFKA_STREAMS_BOOTSTRAP_SERVERS",
		"SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS", "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS",
	} {
		all = append(all, name+"="+bootstrap)
	}
	if registry == "" {
		return all
	}
	for _, prefix := range registryPrefixes {
		all = append(all, prefix+registryVariable+"="+registry)
	}
	return all
}

const registryVariable = "SCHEMA_REGISTRY_URL"

// registryPrefixes are those with which Spring Boot and Quarkus read [registryVariable].
var registryPrefixes = []string{
	"", "MP_MESSAGING_CONNECTOR_SMALLRYE_KAFKA_", "SPRING_KAFKA_PROPERTIES_",
	"SPRING_KAFKA_PRODUCER_PROPERTIES_", "SPRING_KAFKA_CONSUMER_PROPERTIES_", "SPRING_KAFKA_STREAMS_PROPERTIES_",
}

// WithoutRegistry returns the user's environment for a program on a local cluster, which must not write to the user's real registry.
// The variables are removed, because an empty one would override the program's own files. Confluent's mock:// leads to no server.
func WithoutRegistry(environment []string) []string {
	return slices.DeleteFunc(slices.Clone(environment), func(entry string) bool {
		name, value, _ := strings.Cut(entry, "=")
		prefix, isRegistry := strings.CutSuffix(name, registryVariable)
		return isRegistry && slices.Contains(registryPrefixes, prefix) && !strings.HasPrefix(value, "mock://")
	})
}

// ValuesOf returns the variables of an environment by name. The last value counts.
func ValuesOf(environment []string) map[string]string {
	values := map[string]string{}
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value
	}
	return values
}
