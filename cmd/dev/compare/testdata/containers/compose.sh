# Faults on a Compose project. The argument is the engine: docker or podman.
. "$(dirname "$0")/common.sh"

group=kdrill-test-$RANDOM$RANDOM
clean() { # a paused container would survive the end of the namespace
  docker ps --all --quiet | xargs -r "${remove[@]}" >/dev/null 2>&1 || true
  for _ in {1..20}; do # a control group can be removed once its processes have ended
    find /sys/fs/cgroup -depth -type d -path "*/$group*" -delete 2>/dev/null && break
    sleep 0.5
  done
}
remove=(docker rm --force)
if [ "$1" = docker ]; then
  export DOCKER_HOST=unix:///run/docker.sock
  start dockerd --data-root /var/lib/docker --iptables=false --bridge=none --cgroup-parent /$group
else
  ln -s "$(command -v podman)" docker
  remove+=(--time 0)
  export CONTAINERS_CONF=$PWD/containers.conf
  printf '%s\n' '[containers]' 'default_ulimits = []' '[engine]' 'runtime = "runc"' 'cgroup_manager = "cgroupfs"' 'events_logger = "file"' >containers.conf
fi
trap clean EXIT
eventually '^ready$' sh -c 'docker info && echo ready'
tar -C image -c . | docker import - $image

# service PROJECT NAME COMMAND… starts a container with the label that Compose sets.
service() {
  docker run --detach --name "$2" --label com.docker.compose.project="$1" --network host --cgroup-parent /$group --volume "$PWD/data:/data" $image "${@:3}"
}
up() { for id in 0 1 2; do service shop kafka-$id kdrill node broker --config /data/kafka-$id.properties; done; }

# A worker of Kafka Connect also has a properties file on its command line.
up
service shop connect sh -c 'while sleep 1; do :; done' /data/connect-distributed.properties
eventually '^bootstrap: \[[^,]*,[^,]*,[^,]*\]' kdrill targets init --compose shop
shows 'nodes:\n(  broker-(.): {docker: kafka-\2, [^\n]*\n){3}  # [^\n]*connect[^\n]*\n\z' kdrill targets init --compose shop
eventually 'running projects: shop$' kdrill targets init --compose shopp
shows wrote kdrill targets init --compose shop t.yaml
shows '( ready$.*){3}' kdrill targets check t.yaml
shows '\A[^\n]+\n[^\n]+\n\z' kdrill logs broker-1 -n 2 --targets t.yaml
healthy
shows orders kdrill topic create orders --partitions 3 --replication-factor 3 --targets t.yaml

for fault in kill pause stop; do
  shows broker-1 kdrill $fault broker-1 --yes --targets t.yaml
  eventually '^(exited|paused)$' docker container inspect --format '{{.State.Status}}' kafka-1
  shows 'broker-1 serves again' kdrill heal --targets t.yaml
  healthy
done
shows 'broker-2 restarted' kdrill restart broker-2 --yes --targets t.yaml
healthy

# The project is created again during a fault, with the same cluster id and without its data.
for fault in kill pause; do
  shows broker-1 kdrill $fault broker-1 --yes --targets t.yaml
  "${remove[@]}" kafka-0 kafka-1 kafka-2
  eventually '( unseen .*){3}' kdrill ps --targets t.yaml
  up
  healthy
done

# A fault ends while kdrill does not run.
sed -i 's/revive_after: 10m/revive_after: 10s/' t.yaml
for fault in kill pause; do
  healthy
  shows broker-1 kdrill $fault broker-1 --yes --targets t.yaml
  shows 'no longer records' kdrill down --targets t.yaml
  eventually '^running$' docker container inspect --format '{{.State.Status}}' kafka-1
  healthy
done
shows 'a broker hangs +passed' kdrill drill run drill.yaml --yes --targets t.yaml --retries 3
shows 'no longer records' kdrill down --targets t.yaml
"${remove[@]}" kafka-0 kafka-1 kafka-2 connect

# A single ZooKeeper node has no file myid. The file of the broker has colons and the line ends of Windows.
printf '%s\n' 'dataDir = /tmp/zookeeper' 'clientPort = 2181' >data/zookeeper.properties
printf '%s\r\n' 'broker.id: 7' 'zookeeper.connect: 127.0.0.1:2181' 'listeners: PLAINTEXT://127.0.0.1:9092' 'log.dirs: /tmp/a, /tmp/b' >data/old.properties
service old zookeeper kdrill node coordinator --config /data/zookeeper.properties
service old kafka kdrill node broker --config /data/old.properties
eventually '^bootstrap: .*nodes:\n  broker-7: {docker: kafka, [^\n]*\n  coordinator-1: {docker: zookeeper, address: "127.0.0.1:2181"}\n\z' kdrill targets init --compose old
shows wrote kdrill targets init --compose old t.yaml --yes
shows '( ready$.*){2}' kdrill targets check t.yaml

# A local cluster cannot start in a folder without the right to run programs. Only root can mount one.
mkdir noexec
mount -t tmpfs -o noexec tmpfs noexec
eventually '\Akdrill: [^\n]*noexec: set XDG_STATE_HOME to another folder\n\z' env XDG_STATE_HOME="$PWD/noexec" kdrill run -- true
