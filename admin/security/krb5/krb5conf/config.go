package krb5conf

import (
	"cmp"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"

	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
)

// libDefault returns a setting of the section libdefaults, or "".
func (p *Profile) libDefault(key string) string {
	for _, s := range p.settings {
		if slices.Equal(s.path, []string{"libdefaults", key}) {
			return s.value
		}
	}
	return ""
}

// DefaultCache returns the name of the ticket cache that kinit uses.
func (p *Profile) DefaultCache() string {
	return cmp.Or(os.Getenv("KRB5CCNAME"), expand(cmp.Or(p.libDefault("default_ccache_name"), "/tmp/krb5cc_%{uid}")))
}

// DefaultKeytab returns the name of the keytab that kinit -k uses.
func (p *Profile) DefaultKeytab() string {
	return cmp.Or(os.Getenv("KRB5_KTNAME"), expand(p.libDefault("default_keytab_name")), "/etc/krb5.keytab")
}

// expand replaces the parameters in a path.
func expand(path string) string {
	var name string
	if current, err := user.Current(); err == nil {
		name = current.Username
	}
	uid := strconv.Itoa(os.Getuid())
	return strings.NewReplacer(
		"%{uid}", uid, "%{USERID}", uid, "%{euid}", strconv.Itoa(os.Geteuid()), "%{username}", name, "%{TEMP}", os.TempDir(), "%{null}", "",
	).Replace(path)
}

// Config returns the settings for gokrb5.
func (p *Profile) Config() *config.Config {
	c := p.readLibDefaults()
	permitted := p.libDefault("permitted_enctypes")
	c.LibDefaults.PermittedEnctypeIDs = encryptionTypes(permitted)
	c.LibDefaults.DefaultTktEnctypeIDs = encryptionTypes(cmp.Or(p.libDefault("default_tkt_enctypes"), permitted))
	c.LibDefaults.DefaultTGSEnctypeIDs = encryptionTypes(cmp.Or(p.libDefault("default_tgs_enctypes"), permitted))
	for _, s := range p.settings {
		if len(s.path) == 3 && s.path[0] == "realms" && strings.EqualFold(s.path[2], "kdc") {
			addKDC(c, s.path[1], s.value)
		}
	}
	p.addDomains(c.DomainRealm)
	return c
}

// readLibDefaults lets gokrb5 parse each setting, and leaves out the values that it does not know.
func (p *Profile) readLibDefaults() *config.Config {
	const section = "[libdefaults]\n"
	text := section + "dns_lookup_kdc = true\n"     // MIT's default
	for _, s := range slices.Backward(p.settings) { // for gokrb5, the last value applies
		if len(s.path) != 2 || s.path[0] != "libdefaults" {
			continue
		}
		line := s.path[1] + " = " + cmp.Or(booleans[strings.ToLower(s.value)], s.value) + "\n"
		if _, err := config.NewFromString(section + line); err == nil {
			text += line
		}
	}
	c, err := config.NewFromString(text)
	if err != nil {
		return config.New()
	}
	return c
}

// booleans has the spellings that gokrb5 lacks.
var booleans = map[string]string{"on": "true", "off": "false", "nil": "false"}

func addKDC(c *config.Config, realm, address string) {
	address = strings.TrimSuffix(address, "*")
	if _, _, err := net.SplitHostPort(address); err != nil {
		address = net.JoinHostPort(strings.Trim(address, "[]"), "88")
	}
	i := slices.IndexFunc(c.Realms, func(r config.Realm) bool { return r.Realm == realm })
	if i < 0 {
		i = len(c.Realms)
		c.Realms = append(c.Realms, config.Realm{Realm: realm})
	}
	c.Realms[i].KDC = append(c.Realms[i].KDC, address)
}

// addDomains adds the section domain_realm. The entry for a host also applies below it, unless that domain has its own.
func (p *Profile) addDomains(realms config.DomainRealm) {
	for _, prefix := range []string{"", "."} {
		for _, s := range p.settings {
			if len(s.path) != 2 || s.path[0] != "domain_realm" {
				continue
			}
			name := prefix + strings.ToLower(s.path[1])
			if realms[name] == "" && !strings.HasPrefix(name, "..") {
				realms[name] = s.value
			}
		}
	}
}

// families has the names for several encryption types, and the types that gokrb5 supports of each.
var families = map[string][]int32{
	"default": {
		etypeID.AES256_CTS_HMAC_SHA1_96, etypeID.AES128_CTS_HMAC_SHA1_96,
		etypeID.AES256_CTS_HMAC_SHA384_192, etypeID.AES128_CTS_HMAC_SHA256_128, etypeID.RC4_HMAC,
	},
	"aes": {
		etypeID.AES256_CTS_HMAC_SHA1_96, etypeID.AES128_CTS_HMAC_SHA1_96,
		etypeID.AES256_CTS_HMAC_SHA384_192, etypeID.AES128_CTS_HMAC_SHA256_128,
	},
	"des3": {etypeID.DES3_CBC_SHA1_KD},
	"rc4":  {etypeID.RC4_HMAC},
}

// encryptionTypes parses a list such as "DEFAULT -rc4" or "aes256-cts,aes128-cts".
func encryptionTypes(list string) (types []int32) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(cmp.Or(list, "default")), ",", " ")) {
		name := strings.TrimLeft(word, "+-")
		named := families[name]
		if id := etypeID.EtypeSupported(name); id != 0 {
			named = []int32{id}
		}
		for _, id := range named {
			if word[0] == '-' {
				types = slices.DeleteFunc(types, func(other int32) bool { return other == id })
			} else if !slices.Contains(types, id) {
				types = append(types, id)
			}
		}
	}
	return types
}
