# Removes the leader while a follower is briefly paused, so that its successor has not yet heard from a majority of the rest.

prepare() { :; }

at() { etcdctl --endpoints "$(client_url "$1")" "${@:2}"; }
leads() { [ "$(at "$1" endpoint status | awk -F ', ' '{ print $9 }')" = true ]; }

remove_leader() {
  local old id removal deadline=$((SECONDS + 10))
  old=$(leader) && id=$(at "$old" endpoint status | awk -F ', ' '{ print $2 }') || return
  local paused=$(((old + 1) % 3)) successor=$(((old + 2) % 3))
  kill -STOP "${pids[paused]}" && at "$old" put key value || return # only the successor has this entry
  at $successor member remove "$id" &
  removal=$!
  until leads $successor || [ $SECONDS -ge $deadline ]; do :; done
  sleep 0.2 # extends the pause into the successor's term
  kill -CONT "${pids[paused]}" && wait $removal
}

run() {
  start_cluster member || return
  sleep 6 # etcd rejects a removal until the members have been connected for five seconds
  check 'the leader is removed' remove_leader
}
