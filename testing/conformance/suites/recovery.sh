# The procedures of etcd's guides "Disaster recovery" and "Transport security model", and of Kubernetes' "Operating etcd clusters".
# The host of member N is 127.0.0.N. testing/acceptance/server-guides covers the other versions of etcd.

prepare() { packages openssl; }

peer() { echo "${scheme:-http}://127.0.0.$1:2380"; }
at() { timeout 90 etcdctl --command-timeout 60s --endpoints "127.0.0.$1:2379" "${@:2}"; }
cluster=m1=$(peer 1),m2=$(peer 2),m3=$(peer 3)

# launch N FLAG ...: starts member mN with the flags that the guide uses after a restore.
launch() {
  "$server" --name "m$1" --listen-client-urls "http://127.0.0.$1:2379" --advertise-client-urls "http://127.0.0.$1:2379" \
    --listen-peer-urls "$(peer "$1")" "${@:2}" >"m$1.log" 2>&1 &
  pids[$1]=$!
}

# halt N ...: stops members, and keeps their logs.
halt() {
  local n
  for n; do kill "${pids[n]}" 2>/dev/null; done
  for n; do wait "${pids[n]}"; cat "m$n.log" >>members.log && rm "m$n.log"; done
}

# restore FILE N TOKEN
restore() {
  rm -rf "m$2.etcd"
  etcdutl snapshot restore "$1" --name "m$2" --initial-cluster "$cluster" --initial-cluster-token "$3" \
    --initial-advertise-peer-urls "$(peer "$2")" 2>>etcdutl.log
}

healthy() { within 120 prints '"health":"true"' curl -sS -m 10 "http://127.0.0.$1:2379/health"; }
has() { healthy "$1" && prints "^$3\$" at "$1" get "$2" --print-value-only; }
is_empty() (unset ETCDCTL_USER && has "$1" key '')

# has_snapshot N: the member has the keys, the lease and the users of snapshot.db, and not the later write.
has_snapshot() {
  has "$1" key saved && prints 'TTL\(3000s\).*leased' at "$1" lease timetolive --keys "$lease" &&
    ETCDCTL_USER=reader:pw has "$1" leased yes && ETCDCTL_USER=reader:pw fails_with 'permission denied' at "$1" put leased no
}

save() {
  launch 1 --bcrypt-cost 4 --initial-advertise-peer-urls "$(peer 1)" --initial-cluster "m1=$(peer 1)"
  healthy 1 || return
  lease=$(at 1 lease grant 3000 | cut -d' ' -f2)
  xargs -L 1 etcdctl <<EOT >fill.log 2>&1 || return
put key saved
put leased yes --lease $lease
user add root:pw
user add reader:pw
role add readers
role grant-permission readers read leased
user grant-role reader readers
auth enable
EOT
  export ETCDCTL_USER=root:pw
  check 'snapshot save' etcdctl snapshot save snapshot.db
  check 'snapshot status' prints ' 3 [^0-9]+ 2 ' etcdutl snapshot status snapshot.db -w table
  cp snapshot.db hashed.db
  check 'etcdutl hashkv agrees with the member' prints "(^| )$(at 1 endpoint hashkv | cut -d' ' -f2) 3," etcdutl hashkv hashed.db
  at 1 put key later >/dev/null && etcdctl snapshot save later.db >>fill.log 2>&1
  halt 1
  check 'restore from a copy of member/snap/db' etcdutl snapshot restore m1.etcd/member/snap/db --skip-hash-check --data-dir copied
}

one_member() {
  etcdutl snapshot restore snapshot.db --data-dir output-dir 2>>etcdutl.log
  launch 1 --data-dir output-dir
  check 'a simple restore' has_snapshot 1
  check "a simple restore continues at the snapshot's revision" prints '^3$' revision
  at 1 put key new >/dev/null
  halt 1
  launch 1 --data-dir output-dir
  check 'a second start keeps later writes' has 1 key new
  halt 1

  rm -r output-dir/member
  launch 1 --data-dir output-dir --initial-advertise-peer-urls "$(peer 1)" --initial-cluster "m1=$(peer 1)"
  check 'deleting the directory member deletes the data' is_empty 1
  halt 1

  etcdutl snapshot restore snapshot.db --data-dir other-dir 2>>etcdutl.log
  check 'replace only the directory member' bash -c 'mv output-dir/member member.old && mv other-dir/member output-dir'
  launch 1 --data-dir output-dir --force-new-cluster
  check 'a restore into a used directory, with --force-new-cluster' has_snapshot 1
  halt 1

  rm -r output-dir
  etcdutl snapshot restore snapshot.db --bump-revision 1000000000 --mark-compacted --data-dir output-dir --wal-dir wal 2>>etcdutl.log
  launch 1 --data-dir output-dir --wal-dir wal
  check 'a restore to the same path, with --wal-dir' has_snapshot 1
  local bumped
  bumped=$(revision)
  check 'the revision is bumped' [ "$bumped" -ge 1000000003 ]
  check 'a watcher must list again' fails_with compacted at 1 watch key --rev 5
  etcdctl snapshot save bumped.db >>fill.log 2>&1
  check 'a snapshot has the bumped revision' prints ", $bumped, " etcdutl snapshot status bumped.db
  halt 1

  # Kubernetes' procedure restores with the default name and URL, and keeps the flags of the static pod.
  etcdutl --data-dir kubernetes snapshot restore snapshot.db 2>>etcdutl.log
  launch 2 --data-dir kubernetes --initial-advertise-peer-urls "$(peer 2)" --initial-cluster "m2=$(peer 2)"
  check "Kubernetes' restore" has_snapshot 2
  halt 2
}

used_directory() (
  unset ETCDCTL_USER
  server=$CONFORMANCE_ORACLE launch 1 --data-dir used
  healthy 1 && at 1 put key acknowledged >/dev/null
  kill -KILL "${pids[1]}"
  halt 1 2>/dev/null
  launch 1 --data-dir used
  within 120 grep -q 'ready to serve\|was not modified' m1.log
  check 'start on a directory that etcd has used' grep -q 'ready to serve' m1.log
  halt 1
  server=$CONFORMANCE_ORACLE launch 1 --data-dir used
  check 'etcd can still use that directory' has 1 key acknowledged
  halt 1
)

# excluded NAME: starts member 3, which the others must reject.
excluded() {
  launch 3
  check "$1 is rejected" within 120 grep -Eq 'cluster ID mismatch|another cluster|bootstrap id|another restore' m3.log
  check "$1 serves no read" not at 3 get key --dial-timeout 3s --command-timeout 3s
  halt 3
}

three_members() {
  local n
  for n in 1 2 3; do restore snapshot.db $n etcd-cluster-1; done
  launch 1
  launch 2
  launch 3 --initial-advertise-peer-urls "$(peer 3)" --initial-cluster "$cluster" --initial-cluster-token other
  for n in 1 2 3; do check "member $n of three is restored" has_snapshot $n; done
  check 'the members form one cluster' prints '^OK$' at 1 put key shared
  check 'the members replicate' has 3 key shared
  halt 1 2 3

  for n in 1 2; do restore snapshot.db $n etcd-cluster-1 && launch $n; done
  check 'a majority is restored again' has_snapshot 1
  # etcd relies on the operator to choose a new token for each restore.
  if [ "$server" != "$CONFORMANCE_ORACLE" ]; then
    excluded 'a member of an earlier restore'
    restore later.db 3 etcd-cluster-1
    excluded 'a member with another snapshot'
  fi
  restore snapshot.db 3 etcd-cluster-2
  excluded 'a member with another token'
}

id_of() { at 1 member list | grep "//127.0.0.$1:2380" | cut -d, -f1; }

replace_member() {
  check 'remove the failed member' within 60 at 1 member remove "$(id_of 3)"
  check 'add a member' within 60 at 1 member add m4 --peer-urls="$(peer 4)"
  ETCD_INITIAL_CLUSTER="m1=$(peer 1),m2=$(peer 2),m4=$(peer 4)" ETCD_INITIAL_CLUSTER_STATE=existing \
    launch 4 --initial-advertise-peer-urls "$(peer 4)"
  check 'the new member has the data' has_snapshot 4
}

# replicates VALUE N: every member sees a write through member N.
replicates() { healthy "$2" && within 60 at "$2" put key "$1" && has 1 key "$1" && has 2 key "$1" && has 4 key "$1"; }

# The steps of docs/server/security.md.
peer_tls() {
  local n
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ca.key -out ca.crt -subj /CN=ca 2>>openssl.log
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout peer.key -out peer.crt -subj /CN=peer \
    -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.4 2>>openssl.log
  tls=(--peer-cert-file peer.crt --peer-key-file peer.key --peer-trusted-ca-file ca.crt --peer-client-cert-auth)
  for n in 1 2 4; do
    halt $n
    launch $n "${tls[@]}"
    check "member $n restarts with certificates" replicates "certificates-$n" $n
  done
  for n in 1 2 4; do
    check "member $n gets an https URL" at $n member update "$(id_of $n)" --peer-urls "$(scheme=https peer $n)"
    halt $n
    scheme=https launch $n "${tls[@]}"
    check "member $n restarts with TLS" replicates "tls-$n" $n
  done
  check 'all peer URLs are https' prints '(https://127.0.0.[124]:2380.*){3}' at 1 member list
}

force_new_cluster() {
  halt 1 2 4
  scheme=https launch 2 "${tls[@]}" --force-new-cluster
  check '--force-new-cluster keeps the data' has 2 key tls-4
  check '--force-new-cluster leaves one member at its URL' prints '^[0-9a-f]+, started, m2, https://127.0.0.2:2380, [^ ]+ false$' at 2 member list
  at 2 member add m4 --learner --peer-urls "$(scheme=https peer 4)" >/dev/null
  halt 2
  scheme=https launch 2 "${tls[@]}" --force-new-cluster
  check 'a second start with --force-new-cluster keeps the data' has 2 key tls-4
  check 'a second start with --force-new-cluster drops a new member' not prints 127.0.0.4 at 2 member list
  halt 2
}

run() {
  export ETCDCTL_DIAL_TIMEOUT=60s # also limits a login
  save || return
  for procedure in one_member used_directory three_members replace_member peer_tls force_new_cluster; do $procedure; done
}
