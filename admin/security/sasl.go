package security

import (
	"context"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const (
	mechanisms = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or AWS_MSK_IAM"
	jaasConfig = "sasl.jaas.config"
)

// sasl reads the mechanism and the user.
func (f *file) sasl() (login sasl.Mechanism, user string, err error) {
	key, mechanism := f.first("sasl.mechanism", "sasl.mechanisms")
	mechanism = strings.ToUpper(mechanism)
	switch mechanism {
	case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512":
	case "OAUTHBEARER", "AWS_MSK_IAM":
		if bearer := mechanism == "OAUTHBEARER"; !bearer || f.wantsIAM() && f.token == nil {
			options, err := f.jaas()
			return &iam{options: options, bearer: bearer}, "", err
		}
		login, err = f.oauth()
		return login, "", err
	case "", "GSSAPI":
		login, err = f.kerberos(key)
		return login, "", err
	default:
		return nil, "", f.errorf(key, "must be GSSAPI, "+mechanisms)
	}
	user, password, err := f.user()
	if err != nil {
		return nil, "", err
	}
	if mechanism == "PLAIN" && user != "" && f.token != nil {
		return plain.Plain(func(ctx context.Context) (plain.Auth, error) {
			token, err := f.token.get(ctx)
			return plain.Auth{User: user, Pass: token}, err
		}), user, nil
	}
	if user == "" || password == "" {
		return nil, "", f.errorf(jaasConfig, "needs username and password")
	}
	options, _ := f.jaas()
	delegated := options["tokenauth"] == "true"
	switch mechanism {
	case "SCRAM-SHA-256":
		return scram.Auth{User: user, Pass: password, IsToken: delegated}.AsSha256Mechanism(), user, nil
	case "SCRAM-SHA-512":
		return scram.Auth{User: user, Pass: password, IsToken: delegated}.AsSha512Mechanism(), user, nil
	}
	return plain.Auth{User: user, Pass: password}.AsMechanism(), user, nil
}

// user returns the name and password of the login, from the JAAS line of Java's clients or from the settings of
// librdkafka.
func (f *file) user() (name, password string, err error) {
	name, password = f.get("sasl.username"), f.get("sasl.password")
	if f.get(jaasConfig) == "" {
		if name == "" {
			return "", "", f.errorf(jaasConfig, `is missing; set org.apache.kafka.common.security.plain.PlainLoginModule required username="…" password="…";`)
		}
		if password == "" && f.token == nil {
			return "", "", f.errorf("sasl.password", "is missing")
		}
		return name, password, nil
	}
	options, err := f.jaas()
	return options["username"], options["password"], err
}

// jaas returns the options of the JAAS line, or none if there is no line.
func (f *file) jaas() (map[string]string, error) {
	line := f.get(jaasConfig)
	if line == "" {
		return nil, nil
	}
	options, ok := jaas(line)
	if !ok {
		return nil, f.errorf(jaasConfig, `must read: <login module> required username="…" password="…";`)
	}
	return options, nil
}
