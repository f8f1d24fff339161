package secret

import (
	"regexp"
	"strings"
	"testing"
)

var markedSecret = regexp.MustCompile(`(?s)«.*?»`)

// unmark returns a text whose secrets are between « and », with its secrets and with them hidden.
func unmark(marked string) (text, hidden string) {
	return strings.NewReplacer("«", "", "»", "").Replace(marked), markedSecret.ReplaceAllString(marked, Hidden)
}

func TestSecretsOfCommandsAreHidden(t *testing.T) {
	for _, marked := range []string{
		`psql postgres://«ann:s3cret»@db/shop -c 'select id from orders'`,
		`psql 'host=db password=«s3cret» dbname=shop' -c "select 1"`,
		`PGPASSWORD=«s3cret» psql -h db -p 5432`,
		`env DB_PASS='«two words»' STRIPE_KEY=«sk_1» REDISCLI_AUTH=«x» ./billing --key customer`,
		`env 'DB_PASSWORD=«it'\''s; mine»' ./billing`,
		`java -Dspring.datasource.password=«s3cret» -jar billing.jar --spring.kafka.consumer.group-id=billing`,
		`java -Durl='jdbc:mysql://db/shop?user=ann&password=«s3cret»' -jar billing.jar`,
		`./billing --db-password «s3cret» --api-key "«a b»" -token «-abc» --verbose`,
		`./billing --dsn 'ann:«s3cret»@tcp(db:3306)/shop'`,
		`mysql -uann -p«s3cret» -P 3306 shop -e 'select * from orders'`,
		`docker exec db /usr/bin/mariadb -p'«s3 cret»' shop`,
		`redis-cli -p 6379 -a «s3cret» keys '*'`,
		`mongosh -u ann -p «s3cret» --eval 'db.orders.find()'`,
		`sqlcmd -U sa -P «s3cret» -Q 'select 1'`,
		`sqlplus -s ann/«s3cret»@db @report.sql`,
		`curl -s -u elastic:«s3cret» -H 'Authorization: Bearer «abc.def»' localhost:9200/_search`,
		`curl -d '{"user": "ann", "password": "«s3cret»"}' localhost/login`,
		`kcat -X sasl.password=«s3cret» -X sasl.username=ann -C -t orders`,
		`sh -c 'cd app && sh -c "./billing --password «s3cret»"; echo done'`,
		`cat rows # it's postgres://«ann:s3cret»@db/shop`,
		`echo "create user ann with password '«s3cret»'" | psql`,
		`mysql -e 'alter user ann identified by "«s3cret»"'`,
		`podman login -u ann -p «s3cret» registry.example.com`,
		`keytool -list -keystore shop.p12 -storepass «s3cret»`,
		`aws configure set aws_secret_access_key «s3cret» && mc alias set shop http://localhost:9000 ann «s3cret»`,
		`REGISTRY_BASIC_AUTH_USER_INFO=«ann:s3cret» ./billing`,
		// These contain no secret.
		`docker run -u 1000:1000 -p 80:80 billing --max-tokens 100 --url http://localhost:8080/users/ann@example.com`,
		`PGPASSWORD=$DB_PASSWORD psql "postgres://ann:$DB_PASSWORD@db/shop" --no-password shop`,
		`sh -c 'TOKEN=$(cat token) ./billing --password "${PASSWORD}"'`,
		`./billing --token-file /run/token --password-stdin orders --private=true -p 8080 -u ann`,
		`mysql -p shop`,
	} {
		line, want := unmark(marked)
		if got := new(Set).HideInCommand(line); got != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func TestSecretsOfCommandsAreHiddenInTheirOutput(t *testing.T) {
	environment := []string{"PWD=/home/ann/shop", "SHOP_TOKEN=from-the-shell", "DATABASE_URL=mysql://ann:p%40ssw0rd@db"}
	environment = append(environment, "BASIC_AUTH_USER_INFO=ann:hunter3")
	known := OfCommands(environment, `./billing --password 'open sesame'`, `redis-cli -a hunter2 keys '*'`)
	output, want := unmark("in /home/ann/shop: login «open sesame», «hunter2», «hunter3», «from-the-shell» and «p@ssw0rd» of ann refused")
	if got := known.Hide(output); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	line, want := unmark("./billing «from-the-shell» orders")
	if got := known.HideInCommand(line); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

func FuzzHideInCommand(f *testing.F) {
	f.Add(`sh -c 'mysql -p"a b" \' ; x://a:b@c password=`)
	f.Fuzz(func(t *testing.T, rest string) {
		line := "./billing --password 7f3a9c2e5b1d8f60 " + rest
		if got := OfCommands(nil, line).HideInCommand(line); strings.Contains(got, "7f3a9c2e5b1d8f60") {
			t.Errorf("%q is shown as %q", line, got)
		}
	})
}

func TestAChangeOfTheEnvironmentIsNoticed(t *testing.T) {
	for _, password := range []string{"first-of-them", "second-of-them"} {
		t.Setenv("DB_PASSWORD", password)
		if got := HideInCommand("echo " + password); got != "echo "+Hidden {
			t.Errorf("got %q", got)
		}
	}
}
