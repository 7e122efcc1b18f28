# Runs every mode of etcd's benchmark tool that uses a server. The runs are short: they detect errors rather than measure speed.

prepare() { go -C "$root/testing/conformance" build -o "$work" go.etcd.io/etcd/v3/tools/benchmark; }

# The tool exits with code 0 even if every request failed, so check its report instead.
reports_no_error() {
  local report
  # shellcheck disable=SC2015 # the last command handles a failure of any step
  report=$(timeout 120 "$work/benchmark" --endpoints "$endpoints" "$@" 2>&1) &&
    [[ $report = *Requests/sec* && $report != *'Error distribution'* ]] || { echo "$report"; return 1; }
}

benchmark() { check "$*" reports_no_error "$@"; }

run() {
  local many=(--conns 4 --clients 16) choice
  start_cluster member || return
  benchmark put --total 200
  benchmark put --total 2000 "${many[@]}" --key-space-size 1000 --val-size 256
  benchmark put --total 2000 "${many[@]}" --key-space-size 1000 --sequential-keys
  benchmark put --total 20 --val-size 1000000
  benchmark put --total 1000 "${many[@]}" --rate 500 --compact-interval 1s --compact-index-delta 10
  benchmark put --total 200 "${many[@]}" --check-hashkv
  etcdctl put key value >/dev/null || return
  for choice in l s; do
    benchmark range key --total 200 --consistency $choice
    benchmark range key --total 2000 "${many[@]}" --consistency $choice
    benchmark range a z --total 500 "${many[@]}" --consistency $choice
  done
  for choice in count-only keys-only stream paginate; do benchmark range '' --prefix --total 20 --$choice; done
  benchmark txn-mixed a z --total 500 "${many[@]}" --key-space-size 100
  for choice in 1 128; do benchmark txn-put --total 200 "${many[@]}" --txn-ops $choice --key-space-size 1024; done
  # A transaction reads locally at the revision of its first read, which another member may not have reached.
  for choice in c r s ss; do
    endpoints=$(client_url 0) benchmark stm --total 200 "${many[@]}" --keys 100 --keys-per-txn 2 --isolation $choice
  done
  for choice in lock-client lock-rpc; do benchmark stm --total 100 "${many[@]}" --stm-locker $choice; done
  benchmark lease-keepalive --total 200
  benchmark lease-keepalive --total 1000 "${many[@]}"
  benchmark watch --streams 4 --watch-per-stream 25 --put-rate 500 --put-total 100
  benchmark watch "${many[@]}" --streams 16 --watch-per-stream 50 --watched-key-total 100 --key-space-size 100 --put-rate 500 --put-total 200
  benchmark watch-get --watchers 500 --events 5
  benchmark watch-latency --put-total 100 --prevkv
}
