package plain

import (
	"net/url"
	"slices"
	"strings"
)

// URLs removes names and passwords from a comma-separated list of URLs. It must be applied to every URL that is
// displayed or stored where others may read it.
func URLs(list string) string {
	all := strings.Split(list, ",")
	for i, text := range all {
		scheme, _, rest := cut(text)
		all[i] = scheme + rest
	}
	return strings.Join(all, ",")
}

// Logins returns each different name:password in such a list.
func Logins(list string) (all []string) {
	for text := range strings.SplitSeq(list, ",") {
		if _, login, _ := cut(text); login != "" {
			name, password, _ := strings.Cut(login, ":")
			all = append(all, unescaped(name)+":"+unescaped(password))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// WithLogin adds a login, as name:password, to a URL without one.
func WithLogin(text, login string) string {
	scheme, has, rest := cut(text)
	if login == "" || has != "" || scheme == "" {
		return text
	}
	name, password, _ := strings.Cut(login, ":")
	return scheme + url.UserPassword(name, password).String() + "@" + rest
}

func unescaped(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

// cut splits a URL at its login. A password may contain an unescaped slash; the text after the scheme is then not host
// and port.
func cut(text string) (scheme, login, rest string) {
	scheme, rest, ok := strings.Cut(text, "://")
	if !ok { // it may be the end of a password with a comma
		at := strings.LastIndexByte(text, '@') + 1
		return "", text[:max(at-1, 0)], text[at:]
	}
	scheme += "://"
	authority := rest
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		authority = rest[:end]
	}
	at := strings.LastIndexByte(authority, '@')
	if at < 0 {
		_, port, _ := strings.Cut(authority, ":")
		if strings.Trim(port, "0123456789") != "" && !strings.HasPrefix(authority, "[") {
			if at = strings.LastIndexByte(rest, '@'); at < 0 {
				return scheme, rest, ""
			}
		}
	}
	if at < 0 {
		return scheme, "", rest
	}
	return scheme, rest[:at], rest[at+1:]
}
