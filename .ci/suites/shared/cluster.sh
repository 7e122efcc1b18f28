# Starts members of $server. Member N, from 0, serves clients on port 2379 + 2N and peers on the port after that.

client_url() { echo "http://127.0.0.1:$((2379 + 2 * $1))"; }
peer_url() { echo "http://127.0.0.1:$((2380 + 2 * $1))"; }

# start_member PREFIX N FLAG ...: starts a member and sets pids[N].
start_member() {
  "$server" --name "$1$2" --data-dir "$work/$1$2.etcd" \
    --listen-client-urls "$(client_url "$2")" --advertise-client-urls "$(client_url "$2")" \
    --listen-peer-urls "$(peer_url "$2")" --initial-advertise-peer-urls "$(peer_url "$2")" "${@:3}" >>"$work/$1$2.log" 2>&1 &
  pids[$2]=$!
}

await_member() { within 120 prints '"health":"true"' curl -sS -m 10 "$(client_url "$1")/health"; }

# start_cluster PREFIX FLAG ...: starts three members, and sets $endpoints and $initial_cluster.
start_cluster() {
  local n
  endpoints=$(client_url 0),$(client_url 1),$(client_url 2)
  initial_cluster=${1}0=$(peer_url 0),${1}1=$(peer_url 1),${1}2=$(peer_url 2)
  for n in 0 1 2; do start_member "$1" $n --initial-cluster "$initial_cluster" "${@:2}"; done
  disown -a # otherwise the shell reports each member that a suite kills
  await_member 0 && await_member 1 && await_member 2
}

# Prints the leader's N.
leader() { etcdctl --endpoints "$endpoints" endpoint status | awk -F ', ' '$9 == "true" { print NR - 1 }'; }

revision() { etcdctl get any -w json | jq .header.revision; }
