# Shared by the scripts of this folder. Each starts a real container engine, and needs neither a registry nor a network.
# A script runs as root, in an empty folder with a static kdrill. It gets namespaces of its own, so that it cannot reach
# another engine, and so that all its processes end with it.
set -euo pipefail
if [ $$ != 2 ] || [ -z "${ISOLATED:-}" ]; then
  ISOLATED=1 exec unshare --net --mount --pid --uts --fork --mount-proc --kill-child tini -- bash "$0" "$@"
fi
unset "${!DOCKER_@}" "${!CONTAINER@}" "${!KDRILL_@}" XDG_RUNTIME_DIR
export HOME=$PWD/home XDG_STATE_HOME=$PWD/state XDG_CONFIG_HOME=$PWD/config PATH=$PWD:$PATH KUBECONFIG=$PWD/kubeconfig

ip link set lo up
for folder in /run /etc/docker /etc/cni /var/log /var/lib /opt /dev/shm; do
  [ ! -d $folder ] || mount -t tmpfs tmpfs $folder
done
echo 'nameserver 127.0.0.1' >/run/resolv.conf
[ ! -e /etc/resolv.conf ] || mount --bind /run/resolv.conf /etc/resolv.conf
for settings in kernel vm fs; do mount --bind -o ro /proc/sys/$settings /proc/sys/$settings; done

image=kdrill.invalid/node:test
mkdir -p home data image/{bin,tmp,data}
cp kdrill "$(command -v busybox)" image/bin
cp "$(command -v tini-static)" image/bin/tini
for name in $(busybox --list); do [ -e "image/bin/$name" ] || ln -s busybox "image/bin/$name"; done

# start COMMAND… starts a server.
start() { "$@" >"$1.log" 2>&1 </dev/null & }

# failed TEXT ends the script.
failed() {
  echo "FAILED at line ${BASH_LINENO[-2]}: $*"
  tail -n 15 -- *.log 2>/dev/null || true
  kdrill events -n 40 --targets t.yaml || true
  exit 1
}

# shows PATTERN COMMAND… runs a command that must succeed. Its output must match a Perl pattern, in which . also matches a line break.
shows() {
  echo "$SECONDS s: ${*:2}"
  "${@:2}" >out 2>&1 && grep -Pzq "(?sm)$1" out || failed "no success with $1 in: $(cat out)"
}

# eventually PATTERN COMMAND… repeats a command until its output matches.
eventually() {
  echo "$SECONDS s: until $1: ${*:2}"
  local deadline=$((SECONDS + 180))
  until "${@:2}" >out 2>&1 || true; grep -Pzq "(?sm)$1" out; do
    [ $SECONDS -lt $deadline ] || failed "never $1 in: $(cat out)"
    sleep 0.5
  done
}

# healthy waits until all nodes serve, all replicas are in sync, and no fault is open.
healthy() {
  eventually '( serving .*){3}' kdrill ps --targets t.yaml
  eventually '^healthy.Kafka [0-9.]+ on 3 brokers' kdrill status --targets t.yaml
  eventually '\A(?!.*not yet).*^listed$' sh -c 'kdrill faults --targets t.yaml && echo listed'
}

# Three brokers that are also controllers. As in the examples for Apache's image, they have no log.dirs: their data is in /tmp/kafka-logs.
for id in 0 1 2; do
  cat >data/kafka-$id.properties <<END
process.roles=broker,controller
node.id=$id
listeners=PLAINTEXT://127.0.0.1:1909$id,CONTROLLER://127.0.0.1:1919$id
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
controller.quorum.bootstrap.servers=127.0.0.1:19190,127.0.0.1:19191,127.0.0.1:19192
kdrill.cluster.id=ejPHlhgtYPZoPzVwD-oLTg
kdrill.initial.controllers=0@127.0.0.1:19190:AAAAAAAAAAEAAAAAAAAAAQ,1@127.0.0.1:19191:AAAAAAAAAAEAAAAAAAAAAg,2@127.0.0.1:19192:AAAAAAAAAAEAAAAAAAAAAw
END
done
echo 'bootstrap.servers=127.0.0.1:19090' >data/connect-distributed.properties

cat >drill.yaml <<'END'
drill: a short one
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}}
expect: {lost: 0}
cases:
  a broker hangs: {do: [pause leader:rehearsal/0, wait 1s, heal]}
END
