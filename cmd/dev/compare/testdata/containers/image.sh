# The container image of a release, on Docker. The arguments are its file and its name.
. "$(dirname "$0")/common.sh"

group=kdrill-test-$RANDOM$RANDOM image=$2
clean() {
  docker ps --all --quiet | xargs -r docker rm --force >/dev/null 2>&1 || true
  for _ in {1..20}; do # a control group can be removed once its processes have ended
    find /sys/fs/cgroup -depth -type d -path "*/$group*" -delete 2>/dev/null && break
    sleep 0.5
  done
}
export DOCKER_HOST=unix:///run/docker.sock
start dockerd --data-root /var/lib/docker --iptables=false --bridge=none --cgroup-parent /$group
trap clean EXIT
eventually '^ready$' sh -c 'docker info && echo ready'
shows "$image" docker load --input "$1"

# node NAME OPTION… starts a container, and serves NAME waits until Docker's health check has passed.
node() { docker run --detach --name "$1" --network host --cgroup-parent /$group "${@:2}" "$image" >/dev/null; }
serves() { eventually '^healthy$' docker inspect --format '{{.State.Health.Status}}' "$1"; }

# Without variables it is a single node, which keeps its records when it is restarted.
node single
serves single
eventually 'created|already' docker exec single kdrill topic create orders --bootstrap-server localhost:9092
eventually 'written' sh -c 'echo o-1 | kdrill produce orders --bootstrap-server localhost:9092'
shows single docker stop --time 120 single
shows '^0$' docker inspect --format '{{.State.ExitCode}}' single
shows single docker start single
eventually 'o-1' kdrill tail orders --bootstrap-server localhost:9092

# A second container is its schema registry.
printf '%s\n' listeners=http://0.0.0.0:8081 kafkastore.bootstrap.servers=localhost:9092 kafkastore.topic.replication.factor=1 >registry.properties
chmod a+r registry.properties
docker run --detach --name registry --network host --cgroup-parent /$group --no-healthcheck --volume "$PWD/registry.properties:/registry.properties:ro" \
  "$image" kdrill node registry --config /registry.properties
echo '"string"' >order.avsc
eventually 'version 1' kdrill schema register orders-value order.avsc --yes --registry http://localhost:8081
docker rm --force single registry

# The users of a JAAS file can log in.
echo 'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret" user_ann="secret"; };' >jaas.conf
chmod a+r jaas.conf
node login --volume "$PWD/jaas.conf:/etc/kafka/secrets/jaas.conf:ro" -e KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf \
  -e KAFKA_LISTENERS=SASL_PLAINTEXT://:9092,CONTROLLER://:9093 -e KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://localhost:9092 \
  -e KAFKA_INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT -e KAFKA_SASL_ENABLED_MECHANISMS=PLAIN -e KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN
serves login
list() { kcat -L -b localhost:9092 -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=ann -X "sasl.password=$1"; }
eventually ' 1 brokers' list secret
eventually 'Authentication failed' list wrong
docker rm --force login

# Three nodes with a static quorum, as in the examples for Apache's image.
for id in 1 2 3; do
  node kafka-$id -e KAFKA_BROKER_ID=$id -e KAFKA_PROCESS_ROLES=broker,controller -e 'CLUSTER_ID=the shop\tests: ö==' \
    -e KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:19191,2@localhost:19192,3@localhost:19193 -e KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
    -e KAFKA_LISTENERS=PLAINTEXT://:1909$id,CONTROLLER://:1919$id -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1909$id
done
for id in 1 2 3; do serves kafka-$id; done
eventually 'created|already' kdrill topic create orders --replication-factor 3 --bootstrap-server localhost:19091
shows kafka-1 docker kill kafka-1
eventually '^degraded' kdrill status --bootstrap-server localhost:19092
shows kafka-1 docker start kafka-1
eventually '^healthy.Kafka [0-9.]+ on 3 brokers' kdrill status --bootstrap-server localhost:19092

# A wrong variable ends the container with its name.
eventually '^kdrill: KAFKA_SSL_KEY_CREDENTIALS' docker run --rm --network host --cgroup-parent /$group -e KAFKA_SSL_KEY_CREDENTIALS=missing "$image"
