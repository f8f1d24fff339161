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
docker rm --force single

# Three nodes with a static quorum, as in the examples for Apache's image.
for id in 1 2 3; do
  node kafka-$id -e KAFKA_NODE_ID=$id -e KAFKA_PROCESS_ROLES=broker,controller -e CLUSTER_ID=ejPHlhgtYPZoPzVwD-oLTg \
    -e KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:19191,2@localhost:19192,3@localhost:19193 -e KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
    -e KAFKA_LISTENERS=PLAINTEXT://:1909$id,CONTROLLER://:1919$id -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1909$id
done
for id in 1 2 3; do serves kafka-$id; done
eventually 'created|already' kdrill topic create orders --replication-factor 3 --bootstrap-server localhost:19091
shows kafka-1 docker kill kafka-1
eventually '^degraded' kdrill status --bootstrap-server localhost:19092
shows kafka-1 docker start kafka-1
eventually '^healthy.3 brokers' kdrill status --bootstrap-server localhost:19092

# A wrong variable ends the container with its name.
eventually '^kdrill: CLUSTER_ID=' docker run --rm --network host --cgroup-parent /$group -e CLUSTER_ID=a/b "$image"
