package check

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/internal/lazy"
)

var (
	programFile = lazy.Regexp(`\.(py|[mc]?js|ts|jar|java|rb|php|sh|dll|go|exs?)$`)
	javaClass   = lazy.Regexp(`^(?:[a-z]\w*\.)*([A-Z]\w*)$`)
	notInName   = lazy.Regexp(`^[^a-z]+|[^a-z0-9_-]+|-[0-9].*`)
	// entryPoint matches a file whose name many applications have. Its group is the application's folder.
	entryPoint = lazy.Regexp(`([^/]+)/(?:(?:src|dist|build)/)*(?:main|index|__main__)\.\w+$`)
	// wrapper matches the programs that start an application.
	wrapper = lazy.Regexp(`^(p?npm|npx|yarn|bun|deno|node|python[0-9.]*|uvx?|poetry|pipenv|uvicorn|faststream|faust|` +
		`java|mvnw?|gradlew?|sbt|go|cargo|dotnet|bundle|mix|make)$`)
	// wrappedName matches a wrapper's argument that names the application. Its group is the name.
	wrappedName = lazy.Regexp(`(?:python[0-9.]* -m|faust -A|uvicorn|faststream run|go run|--bin|--project) (?:\S*/)?([A-Za-z][\w-]*)`)
)

// NameOf returns a name for the program of a command: billing for java -jar target/billing-1.0.jar.
func NameOf(command []string) string { return NameIn("", command) }

// NameIn is [NameOf] for a command in a folder. The folder names the application behind a command such as npm start.
func NameIn(folder string, command []string) string {
	path := command[max(0, slices.IndexFunc(command, programFile().MatchString))]
	file := filepath.Base(path)
	if parent := entryPoint().FindStringSubmatch(filepath.Join(folder, path)); parent != nil {
		file = parent[1]
	}
	if i := slices.IndexFunc(command, javaClass().MatchString); i > 0 && filepath.Base(command[0]) == "java" {
		file = javaClass().FindStringSubmatch(command[i])[1]
	}
	if wrapper().MatchString(file) {
		file = filepath.Base(folder)
		if found := wrappedName().FindStringSubmatch(strings.Join(command, " ")); found != nil && !wrapper().MatchString(found[1]) {
			file = found[1]
		}
	}
	name := notInName().ReplaceAllString(strings.ToLower(strings.TrimSuffix(file, filepath.Ext(file))), "")
	name = name[:min(len(name), 30)]
	if slices.Contains([]string{"sh", "bash", "env"}, name) || cluster.IsNodeName(name) {
		return script.Program
	}
	return cmp.Or(name, script.Program)
}
