package access

import (
	"fmt"
	"strings"
	"unicode"
)

// Brokers store any text in a rule, and compare it letter by letter. This file finds the rules that therefore match no request.

// CheckPrincipal returns an error if a principal is certainly a mistake for a user.
func CheckPrincipal(principal string) error {
	kind, name, _ := strings.Cut(principal, ":")
	meant := "User:" + strings.TrimSpace(name)
	if strings.EqualFold(strings.TrimSpace(kind), "User") && principal != meant {
		return fmt.Errorf("no user is %q, because brokers compare the exact text, with capitals and spaces: write %s", principal, meant)
	}
	return nil
}

// Warning returns a sentence if the brokers accept a rule that can never apply, or probably does not. Otherwise it returns "".
func (s Settings) Warning(r Rule) string {
	if why := s.useless(r.Host); why != "" {
		return "A rule for the host " + r.Host + " has no effect: " + why + "."
	}
	if err := CheckPrincipal(r.Principal); err != nil {
		return "The rule has no effect: " + err.Error() + "."
	}
	if why := doubtfulPrincipal(r.Principal); why != "" {
		return "A rule for " + r.Principal + " probably has no effect: " + why + "."
	}
	return r.nameWarning()
}

// doubtfulPrincipal returns why Apache's brokers probably give no client this principal, or "".
func doubtfulPrincipal(principal string) string {
	kind, name, _ := strings.Cut(principal, ":")
	switch {
	case kind != "User":
		return "clients have the type User, unless the brokers have a plugin for other types"
	case name != Any && strings.Contains(name, Any):
		return "* is only a wildcard as the whole name, in User:*"
	case strings.Contains(strings.ToLower(name), "user:"):
		return "brokers take everything after the first colon for one name"
	case name != "ANONYMOUS" && strings.EqualFold(name, "ANONYMOUS"):
		return "a client without a login is User:ANONYMOUS, in capitals"
	case strings.Contains(name, "=") && (strings.Contains(name, ", ") || strings.Contains(name, " = ")):
		return "brokers write the subject of a certificate without spaces around , and ="
	}
	return ""
}

func (r Resource) nameWarning() string {
	const prefixAdvice = "* is only a wildcard as a whole literal name. For a prefix, use --resource-pattern-type prefixed without *."
	subject := "A rule for the " + strings.ReplaceAll(r.Type, "-", " ") + " " + r.Name
	switch {
	case r.Name == Any && r.Pattern == Literal:
	case strings.Contains(r.Name, Any) && r.Type == Topic:
		return subject + " has no effect: " + prefixAdvice
	case strings.Contains(r.Name, Any):
		return subject + " probably has no effect: " + prefixAdvice
	case r.Type == Topic && strings.ContainsFunc(r.Name, isIllegalInTopic):
		return subject + " has no effect: topic names have only letters, digits, dot, underscore and hyphen. For several, repeat --topic."
	case r.Type == User && r.Pattern == Literal && !strings.Contains(r.Name, ":"):
		return subject + " has no effect: brokers compare it with the whole principal, User:" + r.Name + "."
	}
	return ""
}

func isIllegalInTopic(r rune) bool {
	return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-", r)
}

// Overruled returns a sentence if a new rule has no effect because of a stronger rule or setting. Otherwise it returns "".
func (r Rules) Overruled(added Rule) string {
	if added.Permission == Deny {
		if r.Settings.isSuperUser(added.Principal) {
			return "A denial has no effect on " + added.Principal + ", because it is a super user."
		}
		return ""
	}
	q := Question{Principal: added.Principal, Host: added.Host, Operation: added.Operation, Type: added.Type, Name: added.example()}
	v := r.byRules(q)
	if v.Answer == No && v.Rule != nil && !r.Settings.isSuperUser(added.Principal) {
		return "A denial is stronger and stays in force: " + v.Rule.String() + "."
	}
	return ""
}
