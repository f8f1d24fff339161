package certs

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Revocations are lists of revoked certificates (CRLs, RFC 5280).
type Revocations []*x509.RevocationList

// ParseRevocations reads the lists in a PEM text, or one list in DER.
func ParseRevocations(data []byte) (all Revocations, err error) {
	if !IsPEM(data) {
		data = pem.EncodeToMemory(&pem.Block{Type: revocationsBlock, Bytes: data})
	}
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != revocationsBlock {
			continue
		}
		list, err := parseRevocationList(block.Bytes)
		if err != nil {
			return nil, errNoRevocations
		}
		all = append(all, list)
	}
	if len(all) == 0 {
		return nil, errNoRevocations
	}
	return all, nil
}

const revocationsBlock = "X509 CRL"

var errNoRevocations = errors.New("it is not a list of revoked certificates (CRL) in PEM or DER")

// parseRevocationList also reads version 1, which "openssl ca" writes unless it numbers its lists. Go only parses version 2, which begins
// with one more field. The signature still applies to the original bytes.
func parseRevocationList(der []byte) (*x509.RevocationList, error) {
	var parts struct{ Signed, Algorithm, Signature asn1.RawValue }
	if _, err := asn1.Unmarshal(der, &parts); err != nil {
		return nil, err
	}
	version2 := []byte{asn1.TagInteger, 1, 1}
	if bytes.HasPrefix(parts.Signed.Bytes, version2) {
		return x509.ParseRevocationList(der)
	}

	original := parts.Signed.FullBytes
	parts.Signed.Bytes, parts.Signed.FullBytes = slices.Concat(version2, parts.Signed.Bytes), nil
	der, err := asn1.Marshal(parts)
	if err != nil {
		return nil, err
	}
	list, err := x509.ParseRevocationList(der)
	if err == nil {
		list.RawTBSRevocationList = original
	}
	return list, err
}

// Check returns an error if a certificate of a server is revoked. As in librdkafka, the authority of the server's own certificate must
// have a current list. The authorities above it are checked if they have one.
func (r Revocations) Check(state tls.ConnectionState, roots *x509.CertPool) error {
	chains, err := verifiedChains(state, roots)
	if err != nil {
		return err
	}
	for _, chain := range chains {
		if err = r.checkChain(chain); err == nil {
			break
		}
	}
	return err
}

func (r Revocations) checkChain(chain []*x509.Certificate) error {
	for i, c := range chain {
		issuer := chain[min(i+1, len(chain)-1)]
		lists := slices.DeleteFunc(slices.Clone(r), func(l *x509.RevocationList) bool {
			return issuer.CheckSignature(l.SignatureAlgorithm, l.RawTBSRevocationList, l.Signature) != nil
		})
		isThis := func(e x509.RevocationListEntry) bool { return e.SerialNumber.Cmp(c.SerialNumber) == 0 }
		revokes := func(l *x509.RevocationList) bool { return slices.ContainsFunc(l.RevokedCertificateEntries, isThis) }
		isCurrent := func(l *x509.RevocationList) bool { return l.NextUpdate.IsZero() || time.Now().Before(l.NextUpdate) }

		switch {
		case slices.ContainsFunc(lists, revokes):
			return fmt.Errorf("the certificate %s is revoked", c.Subject)
		case i > 0:
		case len(lists) == 0:
			return fmt.Errorf("no list of revoked certificates is signed by the authority %s: add its list", issuer.Subject)
		case !slices.ContainsFunc(lists, isCurrent):
			return fmt.Errorf("the list of the authority %s has expired: get its current list", issuer.Subject)
		}
	}
	return nil
}
