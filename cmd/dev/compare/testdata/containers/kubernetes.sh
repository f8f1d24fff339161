# Faults on the pods of a Kubernetes cluster with one node, labelled as Strimzi does.
. "$(dirname "$0")/common.sh"

mount --make-rshared /
hostname node1
ip link add n0 type veth peer name n1
ip address add 192.0.2.1/24 dev n0
ip link set n0 up
ip link set n1 up
# The kubelet sets these values if they differ. It gets private files, so that the machine keeps its own.
for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done

export DOCKER_HOST=unix:///run/docker.sock # Docker only builds the image
start dockerd --data-root /var/lib/docker --iptables=false --bridge=none
eventually '^ready$' sh -c 'docker info && echo ready'
tar -C image -c . | docker import --change 'CMD ["/bin/sleep","2147483647"]' - $image

openssl genrsa -out account.key 2048
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
start etcd --data-dir /run/etcd
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 192.0.2.1 --cert-dir certs \
  --token-auth-file tokens.csv --authorization-mode RBAC --service-account-key-file account.key --service-account-signing-key-file account.key \
  --service-account-issuer https://kdrill.invalid --service-cluster-ip-range 192.0.2.128/25 --disable-admission-plugins ServiceAccount \
  --kubelet-preferred-address-types InternalIP
# restrict_oom_score_adj is for a root without CAP_SYS_RESOURCE.
printf '%s\n' 'version = 2' '[plugins."io.containerd.grpc.v1.cri"]' "sandbox_image = \"$image\"" 'restrict_oom_score_adj = true' >containerd.toml
start containerd --config containerd.toml
kubectl config set-cluster lab --server https://127.0.0.1:6443 --certificate-authority "$PWD/certs/apiserver.crt"
kubectl config set-credentials admin --token "$token"
kubectl config set-context lab --cluster lab --user admin
kubectl config use-context lab
eventually '\Aok' kubectl get --raw /readyz
docker save $image | ctr --namespace k8s.io images import -
start kube-controller-manager --kubeconfig "$KUBECONFIG" --controllers statefulset --leader-elect=false --secure-port 0
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
evictionHard: {nodefs.available: 0%}
featureGates: {KubeletInUserNamespace: true}
END
start kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip 192.0.2.1
eventually '^node1 ' kubectl get nodes
kubectl create namespace kafka
kubectl apply --filename - <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: kafka}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {strimzi.io/cluster: shop}}
  template:
    metadata: {labels: {strimzi.io/cluster: shop}}
    spec:
      nodeName: node1
      hostNetwork: true
      containers:
      - name: kafka
        image: $image
        imagePullPolicy: Never
        command: [/bin/tini, --, /bin/kdrill, node, broker, --config, '/data/\$(POD).properties']
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        volumeMounts: [{name: data, mountPath: /data}, {name: data, mountPath: /tmp/kafka-logs, subPathExpr: '\$(POD)'}]
      volumes: [{name: data, hostPath: {path: "$PWD/data"}}]
END

eventually '^bootstrap: .*(pod: .*){3}' kdrill targets init --strimzi kafka/shop
shows wrote kdrill targets init --strimzi kafka/shop t.yaml
shows '( ready, .*){3}' kdrill targets check t.yaml
healthy
shows orders kdrill topic create orders --partitions 3 --replication-factor 3 --targets t.yaml
for fault in kill restart; do
  shows broker-1 kdrill $fault broker-1 --yes --targets t.yaml
  healthy
done

# A fault ends while kdrill does not run.
sed -i 's/revive_after: 10m/revive_after: 10s/' t.yaml
healthy
shows 'broker-2 paused' kdrill pause broker-2 --yes --targets t.yaml
shows 'no longer records' kdrill down --targets t.yaml
eventually '^healthy.Kafka [0-9.]+ on 3 brokers' kdrill status --bootstrap-server 127.0.0.1:19092
healthy
shows 'a broker hangs +passed' kdrill drill run drill.yaml --yes --targets t.yaml
