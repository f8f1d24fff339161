package security

import (
	"crypto/tls"
	"slices"
	"strings"
)

// zookeeperPrefix is the prefix of the settings with an effect. They are the settings of Kafka's tools
// (--zk-tls-config-file) and brokers. ZooKeeper's own spelling (zookeeper.ssl.keyStore.location) and names without the
// leading zookeeper. are accepted too.
const zookeeperPrefix = "zookeeper.ssl."

var zookeeperUsed = []string{
	"truststore.location", "truststore.password", "truststore.type", "keystore.location", "keystore.password", "keystore.type",
	"endpoint.identification.algorithm", "hostnameverification", "client.enable",
	"cipher.suites", "ciphersuites", "enabled.protocols", "enabledprotocols",
}

var zookeeperIgnored = []string{
	"protocol", "crl.enable", "crl", "ocsp.enable", "ocsp", "context.supplier.class", "handshakedetectiontimeoutmillis",
}

// LoadZooKeeper reads the TLS settings for ZooKeeper from the file at path. It returns nil if the file disables TLS.
// ignored lists the keys without effect.
func LoadZooKeeper(path string) (config *tls.Config, ignored []string, err error) {
	data, err := readFile(path)
	if err != nil {
		return nil, nil, err
	}
	f, err := read(path, data)
	if err != nil {
		return nil, nil, err
	}
	f = f.named(zookeeperName)
	for _, key := range f.keys {
		name, ssl := strings.CutPrefix(key, zookeeperPrefix)
		switch {
		case ssl && slices.Contains(zookeeperUsed, name), key == "zookeeper.client.secure":
		case ssl && !slices.Contains(zookeeperIgnored, name):
			return nil, nil, f.errorf(key, "not a TLS setting of ZooKeeper; remove it or correct its name")
		case key != "zookeeper.clientcnxnsocket": // a Java class, which TLS needs there
			ignored = append(ignored, key)
		}
	}
	for _, key := range []string{zookeeperPrefix + "client.enable", "zookeeper.client.secure"} {
		if strings.EqualFold(f.get(key), "false") {
			return nil, ignored, nil
		}
	}
	if config, err = f.tls(zookeeperPrefix); err != nil {
		return nil, nil, err
	}
	if strings.EqualFold(f.get(zookeeperPrefix+"hostnameverification"), "false") {
		trustAnyName(config)
	}
	return config, ignored, nil
}

// zookeeperName returns the normal spelling of a key.
func zookeeperName(key string) string {
	key = strings.ToLower(key)
	if strings.HasPrefix(key, "ssl.") || key == "clientcnxnsocket" || key == "client.secure" {
		return "zookeeper." + key
	}
	return key
}

// named returns the file with its keys in another spelling.
func (f *file) named(spell func(key string) string) *file {
	other := &file{path: f.path, values: map[string]string{}, lines: map[string]int{}}
	for _, key := range f.keys {
		name := spell(key)
		if _, again := other.values[name]; !again {
			other.keys = append(other.keys, name)
		}
		other.values[name], other.lines[name] = f.values[key], f.lines[key]
	}
	return other
}
