# Stores 300 MB of Secrets on three members with client and peer TLS. Restarts kube-apiserver, and then each member under load.
# Needs about 8 GB of memory.

pki=$work/etc/kubernetes/pki
flags=(
  --cert-file "$pki/etcd/server.crt" --key-file "$pki/etcd/server.key" --trusted-ca-file "$pki/etcd/ca.crt" --client-cert-auth
  --peer-cert-file "$pki/etcd/peer.crt" --peer-key-file "$pki/etcd/peer.key" --peer-trusted-ca-file "$pki/etcd/ca.crt" --peer-client-cert-auth
  --watch-progress-notify-interval 5s # as kubeadm sets it
)

prepare() { install_kubernetes && build_kubernetes_tests ./scale; }

client_url() { echo "https://127.0.0.1:$((2379 + 2 * $1))"; }
peer_url() { echo "https://127.0.0.1:$((2380 + 2 * $1))"; }
await_member() { within 180 etcdctl --endpoints "$(client_url "$1")" endpoint health; }
start_apiserver_with_tls() { start_apiserver --etcd-cafile "$ETCDCTL_CACERT" --etcd-certfile "$ETCDCTL_CERT" --etcd-keyfile "$ETCDCTL_KEY"; }

# stop SIGNAL PID
stop() { kill "-$1" "$2" && within 120 not kill -0 "$2"; }

revision() { etcdctl --endpoints "$endpoints" get any -w json | jq .header.revision; }
revision_exceeds() { [ "$(revision)" -gt "$1" ]; }
await_writes() { within 120 revision_exceeds $(($(revision) + 100)); }

restart_each_member() {
  local n
  await_writes || return
  for n in 0 1 2; do
    stop TERM "${pids[n]}" && await_writes && start_member member $n "${flags[@]}" && await_member $n && await_writes || return
  done
}

# counters NAME: prints the series of one of kube-apiserver's counters.
counters() { api /metrics | awk -v name="$1" 'index($0, name "{") == 1'; }

# kube-apiserver counts an initialization whenever it fills the watch cache of a resource from a list.
lists() { counters apiserver_watch_cache_initializations_total; }

run() {
  export ETCDCTL_CACERT=$pki/etcd/ca.crt ETCDCTL_CERT=$pki/apiserver-etcd-client.crt ETCDCTL_KEY=$pki/apiserver-etcd-client.key
  export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m # all clients of a restarted member reconnect together
  kubeadm_etcd "$work" node 192.0.2.1 >kubeadm.log && start_cluster member "${flags[@]}" && start_apiserver_with_tls || return
  run_kubernetes_tests scale TestCreateSecrets
  not grep -q '^failed' results && stop KILL "$apiserver" || return
  check 'kube-apiserver restarts' start_apiserver_with_tls
  run_kubernetes_tests scale TestListAndWatch
  check 'kube-apiserver lists the Secrets once' prints 'resource="secrets"[}] 1( |$)' lists

  lists >lists.before && counters etcd_request_errors_total >errors.before || return
  # The load ends with its input.
  check 'each member restarts' restart_each_member | CONFORMANCE_ENDPOINTS=$endpoints run_kubernetes_tests scale TestLoad
  check "none of kube-apiserver's own requests fails" diff errors.before <(counters etcd_request_errors_total)
  check 'kube-apiserver does not list again' diff lists.before <(lists)
}
