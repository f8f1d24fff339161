package security

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/internal/lazy"
)

var (
	// securityKey matches the settings that affect who logs in, or whom the client trusts.
	securityKey = lazy.Regexp(`^(schema\.registry\.)?(ssl|sasl|security|basic\.auth|bearer\.auth)\.`)

	// tuningKey matches security settings that only concern Java's or librdkafka's inner workings, such as their timers.
	tuningKey = lazy.Regexp(`\.(refresh|retry|cache)\.|\.connect\.timeout\.ms$|^sasl\.kerberos\.(ticket\.renew|min\.time)|` +
		`ssl\.(client\.auth|secure\.random\.implementation|(key|trust)manager\.algorithm)$`)

	// standardHandler matches the Java classes whose work kdrill does itself.
	standardHandler = lazy.Regexp(`^(org\.apache\.kafka\.|software\.amazon\.msk\.auth\.iam\.|io\.strimzi\.kafka\.oauth\.client\.)`)

	// knownOption matches the options of a JAAS line that kdrill applies, or that only tune Java's clients.
	knownOption = lazy.Regexp(`^(username|password|tokenauth|` +
		`serviceName|principal|keyTab|ticketCache|useKeyTab|useTicketCache|storeKey|doNotPrompt|renewTGT|renewTicket|refreshKrb5Config|` +
		`isInitiator|client|debug|` +
		`aws(ProfileName|Role(Arn|SessionName|ExternalId|AccessKeyId|SecretAccessKey|SessionToken))|` +
		`aws(StsRegion|ShouldUseFips|DebugCreds|Max.*)|` +
		`clientId|clientSecret|scope|extension_.*|unsecuredLoginStringClaim_sub|(oauth\.)?ssl\.(truststore|keystore|key|endpoint)\..*|` +
		`oauth\.(client\.(id|secret)|scope|audience|token\.endpoint\.uri|access\.token.*|sasl\.extension\..*|username\.claim))$`)
)

// securityWarnings names the security settings that kdrill does not apply. It never shows a value.
func (f *file) securityWarnings(s Settings) (warnings []string) {
	var unsupported, inactive []string
	for _, key := range f.keys {
		name := fmt.Sprintf("%s (line %d)", key, f.lines[key])
		switch {
		case f.get(key) == "":
		case slices.Contains(s.Ignored, key):
			if securityKey().MatchString(key) && !f.isHarmless(key) {
				unsupported = append(unsupported, name)
			}
		case slices.Contains(used, key) && isInactive(key, s):
			inactive = append(inactive, name)
		}
	}
	options, _ := f.jaas()
	if s.Login == nil {
		options = nil
	}
	if unknown := unknownOptions(options); unknown != "" {
		unsupported = append(unsupported, fmt.Sprintf("%s in %s (line %d)", unknown, jaasConfig, f.lines[jaasConfig]))
	}
	if len(unsupported) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s: kdrill ignores these security settings: %s", f.path, strings.Join(unsupported, ", ")))
	}
	if len(inactive) > 0 {
		const format = "%s: these settings have no effect with security.protocol=%s: %s"
		warnings = append(warnings, fmt.Sprintf(format, f.path, s.Protocol, strings.Join(inactive, ", ")))
	}
	if options["awsProfileName"] != "" && options["awsRoleArn"] != "" {
		const text = "kdrill assumes awsRoleArn with the keys of awsProfileName, while AWS's Java library logs in as the profile"
		warnings = append(warnings, f.errorf(jaasConfig, text).Error())
	}
	return warnings
}

// isInactive reports whether a setting belongs to a layer that the protocol does not have.
func isInactive(key string, s Settings) bool {
	return strings.HasPrefix(key, "sasl.") && s.Login == nil || strings.HasPrefix(key, "ssl.") && s.TLS == nil
}

// isHarmless reports whether kdrill behaves as a setting asks, although it does not read it.
func (f *file) isHarmless(key string) bool {
	value := f.get(key)
	switch strings.TrimPrefix(key, registryPrefix) {
	case "sasl.login.callback.handler.class", "sasl.client.callback.handler.class":
		return standardHandler().MatchString(value) || f.token != nil
	case "sasl.oauthbearer.jwt.retriever.class":
		return strings.HasSuffix(value, ".ClientCredentialsJwtRetriever") || strings.HasSuffix(value, ".FileJwtRetriever")
	case "ssl.protocol":
		return slices.Contains([]string{"TLS", "TLSv1.2", "TLSv1.3"}, value)
	case "sasl.oauthbearer.method":
		return true
	}
	return tuningKey().MatchString(key)
}

var optionName = lazy.Regexp(`^[a-zA-Z][\w.]{0,60}$`)

// unknownOptions lists the names of the JAAS options that kdrill does not apply.
func unknownOptions(options map[string]string) string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(options)) {
		if knownOption().MatchString(name) {
			continue
		}
		if !optionName().MatchString(name) { // wrong quotes may turn a part of a password into a name
			name = "an option"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}
