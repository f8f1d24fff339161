package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/internal/glob"
)

// exactNames describes a command that takes names, and would succeed with a pattern in place of one. "acls --topic '*pay*'" would list
// the rules of a topic with this name, and "user delete 'ci-*' --if-exists" would find nothing to delete.
type exactNames struct {
	inArguments bool
	flags       []string
	hasAny      bool   // Kafka takes * and User:* for all
	advice      string // how to select several
}

const nameEach = "name each one"

var (
	exactArguments = exactNames{inArguments: true, advice: nameEach}
	exactQuota     = exactNames{flags: []string{"user", "client", "ip"}, advice: "name each one, or set a default for all"}
	exactRule      = exactNames{hasAny: true, advice: nameEach + ", or a resource by its prefix", flags: []string{
		"topic", "group", "transactional-id", "principal", "allow-principal", "deny-principal", "host",
	}}
)

var exactNamesOf = map[string]exactNames{
	"acls": exactRule, "acl add": exactRule, "acl delete": exactRule,
	"acl check": {hasAny: true, advice: nameEach, flags: exactRule.flags},
	"quotas":    exactQuota, "quota set": exactQuota, "quota delete": exactQuota,
	"user set": exactArguments, "user delete": exactArguments, "schema delete": exactArguments, "schema compatibility": exactArguments,
	"connector delete": exactArguments, "context remove": exactArguments, "engine remove": exactArguments, "znode delete": exactArguments,
	"transactions":         {inArguments: true, advice: "for a regular expression, use --transactional-id-pattern"},
	"group delete-offsets": {inArguments: true, flags: []string{"topic"}, advice: nameEach},
	"log-dirs":             {flags: []string{"topic-list"}, advice: nameEach},
	"fail":                 {flags: []string{"topic", "group", "client"}, advice: nameEach},
}

// refusePatterns returns an error for a pattern where a command takes a name. In a name that really has a wildcard, the user escapes it
// with a backslash, which this function removes from the flags and from args.
func refusePatterns(c *cobra.Command, args []string) error {
	exact := exactNamesOf[strings.TrimPrefix(c.CommandPath(), c.Root().Name()+" ")]
	if exact.inArguments {
		if err := exact.unescape(c.CommandPath(), args); err != nil {
			return err
		}
	}

	for _, name := range exact.flags {
		if f := c.Flags().Lookup(name); f != nil && f.Changed {
			if err := exact.unescapeFlag(f); err != nil {
				return err
			}
		}
	}
	return nil
}

func (e exactNames) unescapeFlag(f *pflag.Flag) error {
	if list, isList := f.Value.(pflag.SliceValue); isList {
		words := slices.Clone(list.GetSlice())
		if err := e.unescape("--"+f.Name, words); err != nil {
			return err
		}
		return list.Replace(words)
	}

	words := []string{f.Value.String()}
	if err := e.unescape("--"+f.Name, words); err != nil {
		return err
	}
	if single, isSingle := f.Value.(*singleValue); isSingle {
		return single.Value.Set(words[0])
	}
	return f.Value.Set(words[0])
}

var (
	withoutEscapes     = strings.NewReplacer(`\*`, "*", `\?`, "?", `\[`, "[")
	withoutEscapedOnes = strings.NewReplacer(`\*`, "", `\?`, "", `\[`, "")
)

func (e exactNames) unescape(place string, words []string) error {
	for i, word := range words {
		bare := withoutEscapedOnes.Replace(word)
		isAny := e.hasAny && (word == "*" || strings.HasSuffix(word, ":*"))
		isCertificate := strings.Contains(word, "CN=")          // such as User:CN=*.shop.example
		mayHaveBrackets := !strings.HasPrefix(place, "--topic") // such as the group job[1], or the host [::1]
		isPattern := strings.ContainsAny(bare, "*?") || (glob.HasWildcard(bare) && !mayHaveBrackets)
		if isPattern && !isAny && !isCertificate {
			return Usagef(`%s takes no pattern such as %q: %s; if a name really has a wildcard, write a \ before it`, place, word, e.advice)
		}
		words[i] = withoutEscapes.Replace(word)
	}
	return nil
}
