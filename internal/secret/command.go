package secret

import (
	"os"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"kdrill/internal/lazy"
)

// OfCommands returns the secrets of shell commands, and those of their environment, which has entries such as NAME=value.
func OfCommands(environment []string, lines ...string) *Set {
	var s Set
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		if isSecretArgument(name) {
			s.Add(name, value)
		}
		for _, found := range findForms(value) {
			s.Add(found.name, found.value)
		}
	}
	for _, line := range lines {
		for _, found := range findInCommand(line, deepestNesting) {
			s.Add(found.name, found.value)
		}
	}
	return &s
}

// HideInCommand returns a shell command without its secrets, and without the known ones. Variables such as $PASSWORD stay.
func (s *Set) HideInCommand(line string) string {
	return hideSpans(line, append(findInCommand(line, deepestNesting), s.findValues(line)...))
}

// HideInCommand returns a shell command without its secrets, and without those in the environment of this process.
func HideInCommand(line string) string { return ofProcess().HideInCommand(line) }

// searchedEnvironment is an environment with its secrets.
type searchedEnvironment struct {
	variables []string
	secrets   *Set
}

// lastSearched avoids a search for each step of a drill. A search takes milliseconds.
var lastSearched atomic.Pointer[searchedEnvironment]

// ofProcess returns the secrets in the environment of this process. The caller must not change them.
func ofProcess() *Set {
	variables := os.Environ()
	last := lastSearched.Load()
	if last == nil || !slices.Equal(last.variables, variables) {
		last = &searchedEnvironment{variables: variables, secrets: OfCommands(variables)}
		lastSearched.Store(last)
	}
	return last.secrets
}

// HideInOutput returns what a shell command has printed, without the secrets of the command and of this process.
func HideInOutput(line, output string) string { return OfCommands(os.Environ(), line).Hide(output) }

// deepestNesting limits the search in commands that are arguments of others, as of sh -c.
const deepestNesting = 4

// findInCommand returns the secrets of a shell command.
func findInCommand(line string, depth int) (spans []span) {
	var earlier []string
	for _, w := range splitWords(line) {
		found := findForms(w.text)
		if argument, isSecret := findArgument(earlier, w.text); isSecret {
			found = append(found, argument)
		}
		if depth > 0 && strings.ContainsAny(w.text, separators) {
			found = append(found, findInCommand(w.text, depth-1)...)
		}
		for _, s := range found {
			if !isOrdinary(s.name, s.value) && !expansion().MatchString(s.value) {
				s.from = w.offsets[s.from]
				s.to = w.offsets[s.to-1] + 1
				spans = append(spans, s)
			}
		}
		earlier = append(earlier, w.text)
	}
	return spans
}

var (
	// expansion matches a value that the shell fills in, also as the password of a login.
	expansion = lazy.Regexp("^([\\w$.{}-]+:)?(\\$[A-Z_][A-Z0-9_]*[\"']?$|\\$\\{[^}]*\\}$|\\$\\(|`)")
	// assignment matches the beginning of NAME=value, --name=value and -Dname=value.
	assignment = lazy.Regexp(`^([\w.-]+)=`)
	// keyVariable matches variables such as STRIPE_KEY and REDISCLI_AUTH. In the name of a flag, these words are ordinary.
	keyVariable = lazy.Regexp(`^[A-Z0-9_]+_(KEY|AUTH|PW)$`)
	// oracleLogin matches the beginning of user/password@database.
	oracleLogin = lazy.Regexp(`^\w+/([^@]+)`)
)

func isSecretArgument(name string) bool {
	isPath := name == "PWD" || name == "OLDPWD" || name == "GOPRIVATE"
	return !isPath && (IsName(name) || keyVariable().MatchString(name))
}

// passwordFlags has the programs and subcommands whose flag for a password is not named after it.
var passwordFlags = map[string][]string{
	"-p": {"cqlsh", "mongo", "mongodump", "mongoexport", "mongosh", "rabbitmqadmin", "sshpass", "cypher-shell", "login"},
	"-P": {"bcp", "mosquitto_sub", "mosquitto_pub", "sqlcmd"},
	"-a": {"redis-cli", "valkey-cli"},
	"-w": {"ldapsearch"},
}

var (
	// attachingPrograms take a password as -pPASSWORD.
	attachingPrograms = []string{"mariadb", "mariadb-dump", "mysql", "mysqldump", "mysqlsh", "sshpass"}
	// loginFlags are followed by user:password.
	loginFlags = []string{"-u", "--user", "-a", "--auth", "--proxy-user"}
)

// mostArguments is how many words before an argument are searched for the name of its program.
const mostArguments = 50

// findArgument returns the secret in an argument of a command, judged by its name or by the words before it.
func findArgument(earlier []string, word string) (s span, isSecret bool) {
	earlier = earlier[max(0, len(earlier)-mostArguments):]
	belongsTo := func(programs ...string) bool {
		return slices.ContainsFunc(earlier, func(w string) bool { return slices.Contains(programs, path.Base(w)) })
	}
	restFrom := func(from int, name string) (span, bool) {
		return span{from: from, to: len(word), name: name, value: word[from:]}, from < len(word)
	}
	flag := ""
	if len(earlier) > 0 {
		flag = earlier[len(earlier)-1]
	}
	assigned := assignment().FindStringSubmatch(word)
	isOwner := isNumber(strings.Replace(word, ":", "", 1)) // as in docker run -u 1000:1000
	switch {
	case belongsTo(passwordFlags[flag]...), isSecretFlag(flag) && !strings.HasPrefix(word, "--"), precedesSecret(earlier):
		return restFrom(0, flag)
	case slices.Contains(loginFlags, flag) && strings.Contains(word, ":") && !isOwner:
		return restFrom(strings.IndexByte(word, ':')+1, "")
	case strings.HasPrefix(word, "-p") && belongsTo(attachingPrograms...):
		return restFrom(len("-p"), "")
	case assigned != nil && isSecretArgument(assigned[1]):
		return restFrom(len(assigned[0]), assigned[1])
	}
	if login := oracleLogin().FindStringSubmatchIndex(word); login != nil && belongsTo("sqlplus") {
		return span{from: login[2], to: login[3], value: word[login[2]:login[3]]}, true
	}
	return span{}, false
}

// precedesSecret reports whether words end as "aws configure set aws_secret_access_key" or "mc alias set NAME URL USER" do.
func precedesSecret(words []string) bool {
	n := len(words)
	setsSecret := n >= 2 && strings.EqualFold(words[n-2], "set") && IsName(words[n-1])
	setsAlias := n >= 5 && words[n-5] == "alias" && words[n-4] == "set"
	return setsSecret || setsAlias
}

// isSecretFlag reports whether a word is a flag that is followed by a secret.
func isSecretFlag(word string) bool {
	takesValue := strings.HasPrefix(word, "-") && !strings.HasPrefix(word, "--no-") && !strings.Contains(word, "=")
	return takesValue && IsName(word)
}
