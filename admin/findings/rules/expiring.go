package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/certs"
	"kdrill/internal/human"
)

var expiring = Rule{
	Kind: admin.Expiring, cluster: findExpiring, needsSurvey: true,
	When: when("A TLS certificate is `expiring` if it expires within %s. kdrill checks your client certificate, and the "+
		"certificate chain of each broker. The problem becomes urgent when the certificate has expired.", certs.EndsSoon),
	Twin: "a certificate that was renewed",
}

// findExpiring finds certificates that end soon. Open connections outlive a certificate, so its end is urgent before anything fails.
func findExpiring(out *Report, s *admin.Snapshot) {
	for _, c := range s.Survey.Certificates {
		left := c.Until.Sub(s.At)
		if left > certs.EndsSoon {
			continue
		}
		what := "its certificate"
		effect := "No client can then open a connection to this broker."
		if c.Owner == admin.Login {
			what = "your certificate"
			effect = "Brokers then refuse logins with this certificate."
		}
		if c.Authority {
			what = "the authority of " + what
		}
		f := admin.Finding{
			Kind: admin.Expiring, Subject: c.Owner, Urgent: left <= 0, Summary: what + " ends in " + human.Age(left),
			Evidence: []string{fmt.Sprintf("%s is valid until %s UTC.", c.Name, c.Until.UTC().Format(time.DateTime)), effect},
			Advice:   "Renew the certificate. If it is short-lived and renews itself, mute this finding.",
		}
		if f.Urgent {
			f.Summary = what + " ended " + human.Age(-left) + " ago"
			f.Advice = "Renew the certificate."
		}
		out.add(f)
	}
}
