# Runs the commands of Debian's etcdctl against three members, except "migrate" (v2 only) and "check" (minutes of load).

prepare() { :; }

# says REGEX ARGUMENT ...     fails REGEX ARGUMENT ...
says() { check "${*:2}" prints "$1" timeout 60 etcdctl "${@:2}"; }
fails() { check "${*:2} is refused" refuses "$1" timeout 60 etcdctl "${@:2}"; }

# streams REGEX ARGUMENT ...: checks a command that never exits.
streams() {
  etcdctl "${@:2}" <&0 >stream.log 2>&1 &
  check "${*:2}" within 30 prints "$1" cat stream.log
  kill $! && wait $!
} 2>/dev/null

keys() {
  says '^OK$' put b 3
  says '^OK$' put c 1
  says '^OK$' put a 0
  says '^OK a 0$' put a 2 --prev-kv
  says '^OK$' put b --ignore-value
  fails 'key not found' put none --ignore-value
  fails 'key is not provided' put '' value
  fails 'request is too large' put large < <(head -c 1700000 /dev/zero | tr '\0' x)
  says '^a 2$' get a
  says '^$' get none
  says '^a 2 b 3$' get a c
  says '^b 3 c 1$' get b --from-key
  says '^a  b  c$' get '' --prefix --keys-only
  says '"more":true,"count":3' get a z --limit 1 -w json
  says '^a 0$' get a --rev 4
  says '^a 2$' get a --consistency s
  says '^c 1 b 3 a 2$' get a z --sort-by KEY --order DESCEND
  says '^b 3 c 1 a 2$' get a z --sort-by CREATE
  says '^c 1 a 2 b 3$' get a z --sort-by MODIFY
  says '^b 3 a 2 c 1$' get a z --sort-by VALUE --order DESCEND
  says '^c 1$' get a z --sort-by VERSION --order ASCEND --limit 1
  fails 'future revision' get a --rev 1000
  says '^SUCCESS  OK  d 4$' txn <<<$'value("a") = "2"\nversion("a") = "2"\ncreate("a") = "4"\nmod("a") > "4"\n\nput d 4\nget d\n\n\n'
  says '^FAILURE  1$' txn <<<$'value("a") != "2"\n\n\ndel d\n\n'
  fails 'duplicate key' txn <<<$'\nput d 1\nput d 2\n\n\n'
  says '^1 c 1$' del c --prev-kv
  says '^0$' del c --prefix
}

history_and_watches() {
  streams '^PUT a 0 PUT a 2$' watch a --rev 1
  streams '^PUT d 4 DELETE d 4 d  DELETE c 1 c$' watch '' --prefix --rev 7 --prev-kv
  streams 'progress notify: 9' watch -i < <(echo watch a; while echo progress; do sleep 0.5; done)
  says '^compacted revision 4$' compaction 4
  says '^compacted revision 5$' compaction 5 --physical
  says '^a 2$' get a --rev 5
  fails 'has been compacted' compaction 5
  fails 'has been compacted' get a --rev 4
  fails 'has been compacted' watch a --rev 4
}

grant() { etcdctl lease grant "$1" | cut -d ' ' -f 2; }

leases_and_locks() {
  local lease
  lease=$(grant 600)
  says '^OK$' put leased 1 --lease "$lease"
  says '^OK$' put leased 2 --ignore-lease
  says 'TTL\(600s\), remaining\((5..|600)s\), attached keys\(\[leased\]\)' lease timetolive "$lease" --keys
  says "^found 1 leases $lease$" lease list
  says 'keepalived with TTL\(600\)' lease keep-alive --once "$lease"
  says revoked lease revoke "$lease"
  says '^$' get leased
  says 'already expired' lease timetolive "$lease"
  fails 'lease not found' lease revoke "$lease"
  fails 'lease not found' put leased 1 --lease "$lease"
  lease=$(grant 5)
  says '^OK$' put leased 3 --lease "$lease"
  streams '(keepalived.*){2}' lease keep-alive "$lease"
  check 'a lease expires' within 30 prints '^$' etcdctl get leased
  check 'lock admits one of four at a time' prints '^ok ok ok ok$' \
    xargs -P 4 -I @ timeout 60 etcdctl lock l -- sh -c 'mkdir held && sleep 0.2 && rmdir held && echo ok' < <(seq 4)
  streams '^e/[0-9a-f]+ first$' elect e first
  etcdctl elect e second >/dev/null &
  local candidate=$!
  streams 'e/[0-9a-f]+ second$' elect --listen e
  kill $candidate && wait $candidate
}

member_id() { etcdctl member list | awk -F ', ' -v url="$(peer_url "$1")" '$4 == url { print $1 }'; }
distinct_hashes() { etcdctl endpoint hashkv --cluster -w json | jq '[.[].HashKV.hash] | unique | length'; }

maintenance() {
  local from to
  says '(is healthy.*){3}' endpoint health --cluster
  says ', true, false, ' endpoint status --cluster
  check 'endpoint hashkv is equal on all members' within 10 prints '^1$' distinct_hashes
  says '(Finished defragmenting.*){3}' defrag --cluster
  says '^$' alarm list
  says '^$' alarm disarm
  says 'Snapshot saved' snapshot save snapshot.db
  says "\"revision\":$(revision)," snapshot status snapshot.db -w json
  says 'restored snapshot' snapshot restore snapshot.db --data-dir restored.etcd
  from=$(leader)
  to=$(((from + 1) % 3))
  says 'Leadership transferred' --endpoints "$(client_url "$from")" move-leader "$(member_id $to)"
  check 'the chosen member is the leader' within 10 prints "^$to$" leader
  etcdctl make-mirror --prefix a --dest-prefix copy/a "$(client_url 1)" >/dev/null &
  check 'make-mirror copies a key' within 30 prints '^copy/a 2$' etcdctl get copy/a
  etcdctl put a2 5 >/dev/null
  check 'make-mirror follows a change' within 30 prints '^copy/a2 5$' etcdctl get copy/a2
  kill $!
}

ends_well() { within 30 not kill -0 "$1" && wait "$1"; }

members() {
  local id
  says '(started, member[012], .*){3}' member list
  fails 'Peer URLs already exists' member add again --peer-urls "$(peer_url 0)"
  says 'added to cluster' member add member3 --learner --peer-urls "$(peer_url 3)"
  id=$(member_id 3)
  says "$id, unstarted, , $(peer_url 3), , true" member list
  fails 'in sync with leader' member promote "$id"
  start_member member 3 --initial-cluster "$initial_cluster,member3=$(peer_url 3)" --initial-cluster-state existing
  check 'the learner receives the keys' within 90 prints '^a 2$' etcdctl --endpoints "$(client_url 3)" get a --consistency s
  check 'member promote' within 20 prints 'promoted in cluster' etcdctl member promote "$id"
  fails 'can only promote a learner member' member promote "$id"
  says 'updated in cluster' member update "$id" --peer-urls http://localhost:2386
  says "$id, started, member3, http://localhost:2386, $(client_url 3), false" member list
  says 'removed from cluster' member remove "$id"
  check 'the removed member exits with code 0' ends_well "${pids[3]}"
  fails 'member not found' member remove "$id"
}

users_and_roles() {
  fails 'root user does not exist' auth enable
  says created user add root:secret
  says created user add ann:old
  fails 'user name already exists' user add ann:other
  says 'Password updated' user passwd ann --interactive=false <<<new
  says created role add reader
  says updated role grant-permission reader read a --prefix
  says granted user grant-role ann reader
  says 'KV Read:.*prefix a.*KV Write:$' role get reader
  says 'Roles: reader' user get ann
  says '^ann root$' user list
  says '^reader$' role list
  says 'Authentication Enabled' auth enable
  fails 'user name is empty' get a
  fails 'authentication failed' --user ann:old get a
  says '^a 2$' --user ann:new get a
  fails 'permission denied' --user ann:new get b
  fails 'permission denied' --user ann:new put a 3
  fails 'permission denied' --user ann:new user list
  says revoked --user root:secret role revoke-permission reader a --prefix
  fails 'permission denied' --user ann:new get a
  says revoked --user root:secret user revoke-role ann reader
  says deleted --user root:secret role delete reader
  says deleted --user root:secret user delete ann
  says 'Authentication Disabled' --user root:secret auth disable
  says '^a 2$' get a
}

run() {
  local part
  start_cluster member || return
  for part in keys history_and_watches leases_and_locks maintenance members users_and_roles; do $part; done
}
