# Grows a control plane to three nodes with kubeadm, and shrinks it again. kubeadm itself generates the certificates and
# manifests, adds and promotes the learners, and removes the members.
#
# There is no kubelet and no container. In their place, this script runs the exact command of a manifest in the node's network
# and mount namespaces, with $server as etcd, requests the probes, and publishes the Node and its mirror pods. Only the first
# node runs kube-apiserver. No node runs a scheduler or a controller manager.

prepare() { install_kubernetes && mkdir -p /etc/kubernetes /var/lib/etcd /var/lib/kubelet; } # mount points

manifest() { echo "$work/node$1/etc/kubernetes/manifests/$2.yaml"; }
kubectl() { "$kubernetes/kubectl" --kubeconfig "$work/node1/etc/kubernetes/super-admin.conf" --cache-dir kubectl "$@"; }

# start_pod N NAME: waits for a manifest, runs its command, and waits for its startup probe.
start_pod() {
  local command
  within 120 test -s "$(manifest "$@")" && mapfile -t command < <(pod_command "$(manifest "$@")") || return
  # shellcheck disable=SC2016 # the inner shell expands them
  on "$1" sh -c 'echo $$ >"$0" && exec "$@"' "$work/$2$1.pid" "${command[@]}" >>"$2$1.log" 2>&1 &
  within 240 probe "$@" startup
}

# probe N NAME KIND
probe() { on "$1" curl -sSk -m 15 --fail-with-body "$(pod_probe "$(manifest "$1" "$2")" "$3")"; }
is_ready_and_live() { probe "$1" etcd readiness && probe "$1" etcd liveness; }
has_exited() { not kill -0 "$(cat "etcd$1.pid")"; }

# publish N: creates the objects from which kubeadm learns the addresses of a node's etcd and API server.
publish() {
  local pod
  kubectl create -f - <<<"{\"apiVersion\": \"v1\", \"kind\": \"Node\", \"metadata\": {\"name\": \"node$1\"}}" || return
  echo 'containerRuntimeEndpoint: unix:///run/none.sock' >"node$1/var/lib/kubelet/instance-config.yaml"
  for pod in etcd kube-apiserver; do
    pod_query "$(manifest "$1" $pod)" ".metadata.name += \"-node$1\" | .spec.nodeName = \"node$1\" |
      .metadata.annotations[\"kubernetes.io/config.mirror\"] = \"suite\"" | kubectl create -f - || return
  done
}

init() { on 1 kubeadm init phase "$@" --config /etc/kubernetes/kubeadm.yaml; }

start_control_plane() {
  init kubeconfig all && init control-plane apiserver && start_pod 1 kube-apiserver && init upload-config all &&
    init bootstrap-token && publish 1
}

join_node() {
  share_certificates "$1" && cat >"node$1/etc/kubernetes/kubeadm.yaml" <<YAML || return
apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: {file: {kubeConfigPath: $work/node1/etc/kubernetes/super-admin.conf}}
controlPlane: {localAPIEndpoint: {advertiseAddress: $(address "$1")}}
nodeRegistration: {name: node$1, criSocket: "unix:///run/none.sock"}
skipPhases: [preflight, kubelet-start, kubelet-wait-bootstrap, control-plane-join/mark-control-plane, wait-control-plane]
YAML
  on "$1" kubeadm join --config /etc/kubernetes/kubeadm.yaml -v 2 >"join$1.log" 2>&1 &
  local joining=$!
  # kubeadm prints the second text if its request timed out but took effect.
  start_pod "$1" etcd && wait $joining && grep -E 'learner was promoted|was already promoted' "join$1.log" && publish "$1" &&
    on "$1" kubeadm init phase kubeconfig kubelet --node-name "node$1" --control-plane-endpoint "$(address 1)" \
      --kubernetes-version "v$kubernetes_version"
}

# reset_node N: kubeadm reset only warns if it cannot remove the member.
reset_node() {
  on "$1" kubeadm reset phase remove-etcd-member -v 2 && within 120 has_exited "$1" &&
    kubectl delete pod --namespace kube-system "etcd-node$1" --force
}

etcd_at() { etcdctl --endpoints "https://$(address "$1"):2379" "${@:2}"; }
voters() { etcd_at 1 member list -w json | jq -r '.members[] | select(.isLearner | not) | .name' | sort; }

lead() {
  local id
  id=$(etcd_at "$1" endpoint status | awk -F ', ' '{ print $2 }') &&
    etcdctl --endpoints "$(printf 'https://%s:2379\n' "$(address 1)" "$(address 2)" "$(address 3)" | paste -sd,)" move-leader "$id"
}

restart_pod() { kill -TERM "$(cat "etcd$1.pid")" && within 120 has_exited "$1" && start_pod "$1" etcd; }

run() {
  local n pki=$work/node1/etc/kubernetes/pki/etcd
  export ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/healthcheck-client.crt ETCDCTL_KEY=$pki/healthcheck-client.key
  mkdir bin && printf '#!/bin/sh\nexec "%s" "$@"\n' "$server" >bin/etcd && chmod +x bin/etcd || return
  add_bridge && for n in 1 2 3; do add_node $n /etc/kubernetes /var/lib/{etcd,kubelet} || return; done
  kubeadm_etcd "$work/node1" node1 "$(address 1)" >kubeadm.log || return

  step "init: the manifest's command passes the startup probe" start_pod 1 etcd
  step 'init: the readiness and liveness probes pass' is_ready_and_live 1
  step 'init: kube-apiserver starts, and kubeadm uploads its configuration' start_control_plane
  for n in 2 3; do
    step "join: node $n is added as a learner and promoted" join_node $n
    step "join: node $n passes the readiness and liveness probes" is_ready_and_live $n
  done
  step 'join: there are three voters' prints '^node1 node2 node3$' voters
  step "join: node 3 has the cluster's objects" prints kubeadm-config etcd_at 3 get --prefix --keys-only /registry/configmaps
  for n in 1 2; do step "restart: node $n starts again from its manifest" restart_pod $n; done
  step 'reset: node 3 becomes the leader' lead 3
  step 'reset: the leader is removed and exits' reset_node 3
  step 'reset: one of two members is removed and exits' reset_node 2
  step 'reset: there is one voter' prints '^node1$' voters
  step 'reset: kube-apiserver still writes' within 60 kubectl create namespace after-reset
}
