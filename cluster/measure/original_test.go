package measure

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cluster"
)

// copyOfProd returns a copy with one broker, which has a second listener.
func copyOfProd() *cluster.Spec {
	origin := &cluster.Origin{Name: "prod"}
	origin.Remember("kafka1.example:9092,kafka:9092", "127.0.0.1:29092", "https://ann:pw@schemas.example", "localhost:9292")
	return &cluster.Spec{
		Name: "rehearsal", CopyOf: origin,
		Nodes:    []cluster.Node{{Name: "broker-1", Role: cluster.Broker, ID: 1, Port: 9292}},
		Settings: cluster.Settings{"broker-1": {"listeners": "PLAINTEXT://127.0.0.1:9292,SSL://:9392"}},
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestACopyReplacesTheAddressesOfOtherClusters(t *testing.T) {
	for addresses, isKept := range map[string]bool{
		"localhost:9392":                     true,
		"127.0.0.1:9292,[::1]:9392":          true,
		"kafka1.example:9392":                false,
		"127.0.0.1:29092":                    false,
		"127.0.0.1:9392,kafka1.example:9092": false,
		"unheard-of.example:9092":            false,
	} {
		file := filepath.Join(t.TempDir(), "client.properties")
		writeFile(t, file, "bootstrap.servers="+addresses)
		for _, settings := range []map[string]string{{"command.config": file}, {"bootstrap.servers": addresses}} {
			c := Client{Name: "writer", Produce: []string{"orders"}, Settings: settings}
			warnings := c.useCopy(copyOfProd())
			used := c.configuration()
			isReplaced := used["bootstrap.servers"] == "" && used["command.config"] == ""
			if isReplaced == isKept || isReplaced != (len(warnings) == 1) {
				t.Errorf("%v with %s: the client gets %v, and the user %q", settings, addresses, used, warnings)
			}
			if len(settings) != 1 {
				t.Errorf("the settings of the drill were changed: %v", settings)
			}
		}
	}
}

func TestAProgramThatNamesTheOriginalIsRefused(t *testing.T) {
	const usual = "src/main/resources/application.yml"
	for _, c := range []struct{ run, variable, file, text, want string }{
		{run: "./app --brokers KAFKA1.example:9094", want: "its command names KAFKA1.example:9094"},
		{run: "./app --host kafka1.example", want: "its command names kafka1.example"},
		{run: "./app -b localhost:29092", want: "its command names localhost:29092"},
		{run: "kdrill produce orders --context=prod", want: "its command names --context prod"},
		{run: "./app", variable: "BROKERS=SSL://kafka:9093", want: "the variable BROKERS names kafka:9093"},
		{run: "./app", variable: "APP_SCHEMA_REGISTRY_URL=http://else.example", want: "another cluster's registry"},
		{run: "./app --config=etc/a", file: "etc/a", text: `bootstrap.servers=kafka\:9092`, want: "etc/a names kafka:9092"},
		{run: `./app "etc/a b"`, file: "etc/a b", text: "url: https://ann:pw@schemas.example/", want: "etc/a b names schemas.example;"},
		{run: "./app $ETC/a", variable: "ETC=etc", file: "etc/a", text: "kafka:9092", want: "etc/a names"},
		{run: "sh start", file: "etc/inner", text: "kafka:9092", want: "etc/inner names"},
		{run: "./gradlew run", file: usual, text: "servers: kafka:9092", want: usual + " names"},

		{run: "./app -b $BOOTSTRAP_SERVERS --context production --db localhost:5432 /dev/zero"},
		{run: "./app -b 127.0.0.1:9292", file: usual, text: "spring:\n  kafka:\n    servers: kafka10.example:9092"},
		{run: "./app", variable: "SCHEMA_REGISTRY_URL=https://schemas.example"}, // it is removed,
		{run: "./app", variable: "DATABASE_URL=postgres://localhost"},
		{run: "./app", variable: "SPRING_KAFKA_BOOTSTRAP_SERVERS=kafka:9092"}, // the copy replaces it
	} {
		t.Chdir(t.TempDir())
		writeFile(t, "start", "exec ./app @etc/inner")
		if c.file != "" {
			writeFile(t, c.file, c.text)
		}
		program := Client{Name: "billing", Run: c.run}
		warnings, err := program.findOriginal(copyOfProd(), []string{c.variable})
		if isOnlyADoubt := c.want == "" || c.file == usual || strings.Contains(c.want, "registry"); (err == nil) != isOnlyADoubt {
			t.Errorf("%+v: refused with %v", c, err)
		}
		if err != nil {
			warnings = append(warnings, err.Error())
		}
		if len(warnings) != min(1, len(c.want)) || !strings.Contains(fmt.Sprint(warnings), c.want) {
			t.Errorf("%+v: %q", c, warnings)
		}
	}
}

func TestTheFilesOfAProgramAreReadOnceAndUpToALimit(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, ".env", "A=1")
	if named, usual := readProgramFiles("./app .env"); len(named) != 1 || len(usual) != 0 {
		t.Errorf("got %v and %v", named, usual)
	}

	command := "./app"
	for i := range maxProgramFiles + 1 {
		path := fmt.Sprint("etc/", i)
		writeFile(t, path, "A=1")
		command += " " + path
	}
	if named, _ := readProgramFiles(command); len(named) != maxProgramFiles {
		t.Errorf("read %d files", len(named))
	}
}
