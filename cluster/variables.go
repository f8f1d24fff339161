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

// ProgramVariables returns the environment variables for a client that runs a program of the user. On a copy, they replace all
// variables that kdrill knows, because the user's values may lead to the original.
func (s *Spec) ProgramVariables(bootstrap string) []string {
	if s.CopyOf == nil {
		return []string{"BOOTSTRAP_SERVERS=" + bootstrap}
	}
	status := Status{Name: s.Name, ZooKeeper: s.ZooKeeper()}
	return slices.Concat(FrameworkVariables(bootstrap, s.RegistryURL()), Variables(status, bootstrap))
}

// Variables returns the environment variables that describe a local cluster.
func Variables(status Status, bootstrap string) []string {
	return []string{
		"BOOTSTRAP_SERVERS=" + bootstrap, "ZOOKEEPER_CONNECT=" + status.ZooKeeper,
		ClusterVariable + "=" + status.Name, ContextVariable + "=",
	}
}

// FrameworkVariables returns the environment variables from which Spring Boot and Quarkus read the addresses of a cluster.
func FrameworkVariables(bootstrap, registry string) []string {
	var all []string
	for _, name := range []string{
		"KAFKA_BOOTSTRAP_SERVERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
		"SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS", "SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS", "SPRING_KAFKA_STREAMS_BOOTSTRAP_SERVERS",
		"SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS", "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS",
	} {
		all = append(all, name+"="+bootstrap)
	}
	if registry == "" {
		return all
	}
	for _, prefix := range []string{
		"", "MP_MESSAGING_CONNECTOR_SMALLRYE_KAFKA_", "SPRING_KAFKA_PROPERTIES_",
		"SPRING_KAFKA_PRODUCER_PROPERTIES_", "SPRING_KAFKA_CONSUMER_PROPERTIES_", "SPRING_KAFKA_STREAMS_PROPERTIES_",
	} {
		all = append(all, prefix+"SCHEMA_REGISTRY_URL="+registry)
	}
	return all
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
