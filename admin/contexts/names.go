package contexts

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/plain"
)

// Names consist of lower-case letters of any script, digits and some punctuation.
var (
	valid = lazy.Regexp(`^[\p{Ll}\p{Lo}\p{Lm}\p{N}][\p{Ll}\p{Lo}\p{Lm}\p{M}\p{N}._-]*$`)
	unfit = lazy.Regexp(`[^\p{Ll}\p{Lo}\p{Lm}\p{M}\p{N}._-]+`)
)

const longest = 63 // letters

// CheckName returns an error if a name for a context is invalid.
func CheckName(name string) error {
	if !valid().MatchString(name) || len([]rune(name)) > longest {
		return fmt.Errorf("cluster name %q: use up to %d lower-case letters, digits, dots, dashes and underscores", name, longest)
	}
	return nil
}

// Name converts another tool's name to a valid one.
func Name(other string) string {
	name := []rune(strings.Trim(unfit().ReplaceAllString(strings.ToLower(other), "-"), "-._"))
	fit := strings.Trim(string(name[:min(len(name), longest-4)]), "-._") // leaves room for a number
	if CheckName(fit) != nil {
		fit = ""
	}
	return cmp.Or(fit, "imported")
}

// Free returns name, or the first of name-2, name-3, … that is not taken.
func Free(name string, taken func(string) bool) string {
	free := name
	for n := 2; taken(free); n++ {
		free = fmt.Sprintf("%s-%d", name, n)
	}
	return free
}

// The settings for the logins of a schema registry, of Kafka Connect and of the brokers' metrics.
const (
	userInfo    = "basic.auth.user.info"
	connectInfo = "connect.basic.auth.user.info"
	metricsInfo = "metrics.basic.auth.user.info"
)

// SetRegistry sets the URLs of the schema registry. It returns the login in them as settings for the client properties.
func (c *Context) SetRegistry(urls string) []Setting {
	c.Registry = plain.URLs(urls)
	return kept(userInfo, plain.Logins(urls))
}

// SetConnect sets the URLs of Kafka Connect. It returns the login in them as settings for the client properties.
func (c *Context) SetConnect(urls string) []Setting {
	c.Connect = plain.URLs(urls)
	return kept(connectInfo, plain.Logins(urls))
}

// SetMetrics sets the URLs of the brokers' metrics. It returns the login in them as settings for the client properties.
func (c *Context) SetMetrics(urls []string) []Setting {
	all := strings.Join(urls, ",")
	c.Metrics = strings.Split(plain.URLs(all), ",")
	return kept(metricsInfo, plain.Logins(all))
}

func kept(key string, logins []string) []Setting {
	if len(logins) == 0 {
		return nil
	}
	return []Setting{{key, logins[0]}}
}
