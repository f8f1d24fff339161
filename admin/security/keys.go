package security

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/spelling"
)

// used lists the keys with an effect: those of Apache's clients, of Confluent's clients for a schema registry, and of
// librdkafka.
var used = []string{
	"isolation.level", "sasl.kerberos.service.name", "sasl.kerberos.principal", "sasl.kerberos.keytab",
	"bootstrap.servers", "security.protocol", "sasl.mechanism", jaasConfig, tokenURL, clientID, clientSecret, tokenScope,
	"ssl.truststore.location", "ssl.truststore.type", "ssl.truststore.password", "ssl.truststore.certificates",
	"ssl.keystore.location", "ssl.keystore.type", "ssl.keystore.password", "ssl.keystore.key", "ssl.keystore.certificate.chain",
	"ssl.key.password", "ssl.endpoint.identification.algorithm",
	"schema.registry.url", "basic.auth.credentials.source", "basic.auth.user.info", "bearer.auth.credentials.source", "bearer.auth.token",
	"schema.registry.basic.auth.credentials.source", "schema.registry.basic.auth.user.info",
	"schema.registry.bearer.auth.credentials.source", "schema.registry.bearer.auth.token",
	"schema.registry.ssl.truststore.location", "schema.registry.ssl.truststore.type", "schema.registry.ssl.truststore.password",
	"schema.registry.ssl.keystore.location", "schema.registry.ssl.keystore.type", "schema.registry.ssl.keystore.password",
	"schema.registry.ssl.keystore.key", "schema.registry.ssl.keystore.certificate.chain", "schema.registry.ssl.truststore.certificates",
	"schema.registry.ssl.ca.location", "schema.registry.ssl.certificate.location", "schema.registry.ssl.key.location",
	"schema.registry.ssl.key.password", "schema.registry.ssl.endpoint.identification.algorithm",

	connectPrefix + "url", connectPrefix + "basic.auth.user.info", connectPrefix + "bearer.auth.token",
	connectPrefix + "ssl.truststore.location", connectPrefix + "ssl.truststore.type", connectPrefix + "ssl.truststore.password",
	connectPrefix + "ssl.keystore.location", connectPrefix + "ssl.keystore.type", connectPrefix + "ssl.keystore.password",
	connectPrefix + "ssl.key.password", connectPrefix + "ssl.ca.location", connectPrefix + "ssl.certificate.location",
	connectPrefix + "ssl.key.location", connectPrefix + "ssl.endpoint.identification.algorithm",

	metricsInfo, "metadata.broker.list", "sasl.mechanisms", "sasl.username", "sasl.password", shortID, shortSecret, extensions, unsecuredToken, grantType, cloudLogin,
	"ssl.ca", "ssl.ca.location", "ssl.ca.pem", "ssl.certificate.location", "ssl.certificate.pem", "ssl.key.location", "ssl.key.pem",
	"https.ca.location", "https.ca.pem", "enable.ssl.certificate.verification", "client.id", readTimeout,

	"ssl.crl.location", registryPrefix + "ssl.crl.location", connectPrefix + "ssl.crl.location",
	"ssl.cipher.suites", registryPrefix + "ssl.cipher.suites", connectPrefix + "ssl.cipher.suites",
	"ssl.enabled.protocols", registryPrefix + "ssl.enabled.protocols", connectPrefix + "ssl.enabled.protocols",
	bearerURL, bearerID, bearerSecret, bearerScope, bearerCluster, bearerPool,
	registryPrefix + bearerURL, registryPrefix + bearerID, registryPrefix + bearerSecret,
	registryPrefix + bearerScope, registryPrefix + bearerCluster, registryPrefix + bearerPool,
}

// ignored lists the names and prefixes of valid settings that have no effect here.
var ignored = []string{
	providers, providers + ".", "schema.registry.", "basic.auth.", "bearer.auth.", "client.", "request.", "default.api.timeout.ms",
	"retries", "retry.", "reconnect.", "socket.", "send.buffer.bytes", "receive.", "connections.max.idle.ms",
	"metadata.", "metric.", "metrics.", "enable.", "auto.", "interceptor.classes", "security.providers", "bootstrap.",
	"ssl.protocol", "ssl.provider", "ssl.keymanager.algorithm",
	"ssl.trustmanager.algorithm", "ssl.secure.random.implementation", "ssl.engine.factory.class",
	"ssl.client.auth", // a broker setting that also appears in Apache's example for clients
	"sasl.kerberos.", "sasl.login.", "sasl.oauthbearer.", "sasl.client.callback.handler.class",
	"acks", "batch.", "buffer.", "compression.", "delivery.", "linger.ms", "max.", "partitioner", "partitioner.",
	"transactional.id", "transaction.", "key.", "value.", "group.", "session.timeout.ms", "heartbeat.interval.ms",
	"fetch.", "check.crcs", "exclude.internal.topics", "allow.auto.create.topics", "partition.assignment.strategy", "share.",

	"api.version.", "broker.address.", "broker.version.fallback", "builtin.features", "coordinator.query.interval.ms", "debug", "enabled_events",
	"log.", "log_level", "message.", "offset.", "internal.", "plugin.library.paths", "queue.", "queued.", "queuing.strategy", "statistics.interval.ms",
	"ssl.ca.certificate.stores", "ssl.curves.list", "ssl.engine.", "ssl.providers", "ssl.sigalgs.list",
	"sticky.partitioning.linger.ms", "topic.blacklist", "topic.metadata.",
}

// family reports whether key has the prefix of valid settings.
func family(key string) bool {
	return slices.ContainsFunc(ignored, func(name string) bool { return strings.HasSuffix(name, ".") && strings.HasPrefix(key, name) })
}

// unused returns the valid keys that have no effect here, and warnings about unknown keys.
func (f *file) unused() (without, warnings []string) {
	const slip = 3 // letters of a typing error
	var strange []string
	for _, key := range f.keys {
		switch near := spelling.Nearest(key, used, min(slip, len(key)/4)); {
		case slices.Contains(used, key):
		case slices.Contains(ignored, key), near == "" && family(key):
			without = append(without, key)
		case near != "":
			warnings = append(warnings, fmt.Sprintf("%s: %s is not a setting of Kafka clients and has no effect: did you mean %s?", f.place(key), key, near))
		default:
			strange = append(strange, fmt.Sprintf("%s (line %d)", key, f.lines[key]))
		}
	}
	if len(strange) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s: these are not settings of Kafka clients and have no effect: %s", f.path, strings.Join(strange, ", ")))
	}
	return without, warnings
}
