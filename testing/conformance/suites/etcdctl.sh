# A short run of etcdctl against three members. It checks what etcd's common and e2e suites do not: rejections, contended locks,
# progress requests, and the life of a member from learner to removal.

prepare() { :; }

# says REGEX ARGUMENT ...     fails REGEX ARGUMENT ...
says() { check "${*:2}" prints "$1" timeout 60 etcdctl "${@:2}"; }
fails() { check "${*:2} is rejected" fails_with "$1" timeout 60 etcdctl "${@:2}"; }

# streams REGEX ARGUMENT ...: checks a command that never exits.
streams() {
  etcdctl "${@:2}" <&0 >stream.log 2>&1 &
  check "${*:2}" within 30 prints "$1" cat stream.log
  kill $! && wait $!
} 2>/dev/null

keys() {
  local first
  first=$(revision)
  says '^OK$' put a 1
  says '^OK a 1$' put a 2 --prev-kv
  fails 'key not found' put none --ignore-value
  fails 'key is not provided' put '' value
  fails 'request is too large' put large < <(head -c 1700000 /dev/zero | tr '\0' x)
  fails 'future revision' get a --rev $((first + 1000))
  fails 'duplicate key' txn <<<$'\nput d 1\nput d 2\n\n\n'
  fails 'lease not found' put a 3 --lease 1
  fails 'lease not found' lease revoke 1
  streams '^PUT a 1 PUT a 1 a 2$' watch a --rev "$first" --prev-kv
  streams "progress notify: $((first + 2))" watch -i < <(echo watch a; while echo progress; do sleep 0.5; done)
  says "^compacted revision $((first + 2))$" compaction $((first + 2))
  fails 'has been compacted' watch a --rev $((first + 1))
  check 'lock admits one of four at a time' prints '^ok ok ok ok$' \
    xargs -P 4 -I @ timeout 60 etcdctl lock l -- sh -c 'mkdir held && sleep 0.2 && rmdir held && echo ok' < <(seq 4)
}

member_id() { etcdctl member list | awk -F ', ' -v url="$(peer_url "$1")" '$4 == url { print $1 }'; }
ends_well() { within 30 not kill -0 "$1" && wait "$1"; }

maintenance() {
  local from to
  says '(is healthy.*){3}' endpoint health --cluster
  says 'Snapshot saved' snapshot save snapshot.db
  check 'the snapshot has the current revision' prints "\"revision\":$(revision)," etcdutl snapshot status snapshot.db -w json
  from=$(leader)
  to=$(((from + 1) % 3))
  says 'Leadership transferred' --endpoints "$(client_url "$from")" move-leader "$(member_id $to)"
  check 'the chosen member is the leader' within 10 prints "^$to$" leader
}

members() {
  local id
  # etcd rejects membership changes until the members have been connected for five seconds.
  check 'member add --learner' within 20 prints 'added as learner' etcdctl member add member3 --learner --peer-urls "$(peer_url 3)"
  fails 'Peer URLs already exists' member add again --peer-urls "$(peer_url 0)"
  id=$(member_id 3)
  says "$id, unstarted, , $(peer_url 3), , true" member list
  fails 'in sync with leader' member promote "$id"
  start_member member 3 --initial-cluster "$initial_cluster,member3=$(peer_url 3)" --initial-cluster-state existing
  check 'the learner receives the keys' within 90 prints '^a 2$' etcdctl --endpoints "$(client_url 3)" get a --consistency s
  check 'member promote' within 20 prints 'promoted in cluster' etcdctl member promote "$id"
  fails 'can only promote a learner member' member promote "$id"
  says 'updated in cluster' member update "$id" --peer-urls http://localhost:2386
  says "$id, started, member3, http://localhost:2386, $(client_url 3), false" member list
  check 'member remove' within 20 prints 'removed from cluster' etcdctl member remove "$id"
  check 'the removed member exits with code 0' ends_well "${pids[3]}"
  fails 'member not found' member remove "$id"
}

run() {
  local part
  start_cluster member || return
  for part in keys maintenance members; do $part; done
}
