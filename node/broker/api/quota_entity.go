package api

import (
	"strings"

	"kdrill/internal/layout"
	"kdrill/node/kafka/check"
)

// The types of entities with quotas.
const (
	ofUser   = "user"
	ofClient = "client-id"
	ofIP     = "ip"
)

// quotaEntity identifies the owner of quotas: names by type. A nil name is the default.
type quotaEntity map[string]*string

// path returns the entity's path below /config.
func (e quotaEntity) path() (string, error) {
	name := func(kind string) string {
		if e[kind] == nil {
			return layout.DefaultEntity
		}
		return layout.Sanitize(*e[kind])
	}
	_, user := e[ofUser]
	_, client := e[ofClient]
	_, ip := e[ofIP]
	if err := check.QuotaEntity(e); err != nil {
		return "", err
	}
	switch {
	case ip && e[ofIP] == nil:
		return "ips/" + layout.DefaultEntity, nil
	case ip:
		return "ips/" + *e[ofIP], nil
	case user && client:
		return "users/" + name(ofUser) + "/clients/" + name(ofClient), nil
	case user:
		return "users/" + name(ofUser), nil
	}
	return "clients/" + name(ofClient), nil
}

// entityOf is the inverse of path.
func entityOf(path string) (quotaEntity, bool) {
	parts := strings.Split(path, "/")
	name := func(i int) *string {
		if parts[i] == layout.DefaultEntity {
			return nil
		}
		text, err := layout.Unsanitize(parts[i])
		if err != nil {
			text = parts[i]
		}
		return &text
	}
	switch {
	case len(parts) == 2 && parts[0] == "users":
		return quotaEntity{ofUser: name(1)}, true
	case len(parts) == 2 && parts[0] == "clients":
		return quotaEntity{ofClient: name(1)}, true
	case len(parts) == 2 && parts[0] == "ips":
		return quotaEntity{ofIP: name(1)}, true
	case len(parts) == 4 && parts[0] == "users" && parts[2] == "clients":
		return quotaEntity{ofUser: name(1), ofClient: name(3)}, true
	}
	return nil, false
}
