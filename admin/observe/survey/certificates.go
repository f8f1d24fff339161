package survey

import (
	"context"
	"crypto/x509"

	"kdrill/admin"
	"kdrill/internal/certs"
)

// certificates returns the certificates of the brokers and of the user, if the cluster has TLS.
func (r *reader) certificates(ctx context.Context) []admin.Certificate {
	settings, err := r.client.Config().Security()
	if err != nil {
		r.noteGap(admin.Expiring, admin.Login, err)
		return nil
	}
	if settings.TLS == nil {
		return nil
	}
	chains := askBrokers(r, admin.Expiring, func(broker int32) ([]*x509.Certificate, error) {
		return r.client.CertificateChain(ctx, r.client.Addr(broker))
	})
	var all []admin.Certificate
	for _, b := range r.cluster.Brokers {
		if chain := chains[b.ID]; len(chain) > 0 {
			all = append(all, firstToEnd(admin.NodeName(b.ID), chain))
		}
	}
	if own := certs.Own(settings.TLS); own != nil {
		all = append(all, firstToEnd(admin.Login, []*x509.Certificate{own}))
	}
	return all
}

func firstToEnd(owner string, chain []*x509.Certificate) admin.Certificate {
	first := certs.FirstToEnd(chain)
	return admin.Certificate{Owner: owner, Name: first.Subject.String(), Authority: first != chain[0], Until: first.NotAfter}
}
