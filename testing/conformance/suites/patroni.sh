# Runs Patroni with two PostgreSQL servers. It uses the JSON gateway of three members.

data=/var/lib/postgresql

prepare() { packages patroni python3-etcd postgresql; }

# start_patroni N: starts a server and sets patronis[N].
start_patroni() {
  cat >"$data/pg$1.yaml" <<YAML
scope: suite
name: pg$1
restapi: {listen: "127.0.0.1:800$1", connect_address: "127.0.0.1:800$1"}
etcd3: {hosts: "${endpoints//http:\/\//}"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 9, postgresql: {use_pg_rewind: true}}
  initdb: [data-checksums, no-sync, {auth: trust}, {locale: C}]
postgresql:
  listen: 127.0.0.1:543$1
  connect_address: 127.0.0.1:543$1
  data_dir: $data/pg$1
  pgpass: $data/pgpass$1
  bin_dir: $(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: secret}}
  parameters: {unix_socket_directories: $data, shared_buffers: 16MB, dynamic_shared_memory_type: mmap}
watchdog: {mode: "off"}
YAML
  env -C $data setpriv --reuid postgres --regid postgres --init-groups --reset-env patroni "$data/pg$1.yaml" >>"pg$1.log" 2>&1 &
  patronis[$1]=$!
  disown
}

control() { patronictl -c $data/pg1.yaml "$@"; }
sql() { psql -h 127.0.0.1 -p "543$1" -U postgres -Atc "$2"; }
has_role() { curl -fsS -m 5 "http://127.0.0.1:800$1/$2"; }

# replicates FROM TO ROW
replicates() { sql "$1" "insert into numbers values ($3)" && within 60 prints "^$3$" sql "$2" 'select count(*) from numbers'; }

# member_of N: prints the member to which a server is connected.
member_of() { ss -Htnp | awk -v pid="pid=${patronis[$1]}," 'index($0, pid) && sub(/.*:/, "", $5) && $5 < 2400 { print ($5 - 2379) / 2; exit }'; }

# stall N: writes through another member, and succeeds once member N has no room left in its log, so that its reads fail.
stall() {
  printf %01000000d 0 | etcdctl --endpoints "$(client_url $((($1 + 1) % 3)))" put /ballast/last >/dev/null &&
    ! etcdctl --endpoints "$(client_url "$1")" --command-timeout 3s get key
}

run() {
  local full
  # The postgres user may not have access to the checkout. The mount is private to this suite.
  mount -t tmpfs tmpfs $data && small_disks member && start_cluster member || return
  start_patroni 1
  check 'the first server becomes the primary' within 90 has_role 1 primary
  start_patroni 2
  check 'the second server becomes a replica' within 90 has_role 2 replica
  sql 1 'create table numbers (n int)' >/dev/null || return
  check 'a row reaches the replica' replicates 1 2 1
  check 'list' within 30 prints 'pg1.*Leader.*running.*pg2.*Replica.*running' control list
  check 'edit-config' control edit-config --force --pg work_mem=7MB
  check 'the replica applies the new setting' within 30 prints '^7MB$' sql 2 'show work_mem'
  check 'pause' prints Success control pause --wait
  check 'resume' prints Success control resume --wait
  check 'switchover' prints 'Successfully switched over' control switchover --master pg1 --candidate pg2 --force
  check 'the former primary becomes a replica' within 90 has_role 1 replica
  check 'a row reaches it' replicates 2 1 2
  kill -KILL "${patronis[2]}"
  kill -QUIT "$(head -n 1 $data/pg2/postmaster.pid)"
  check 'no failover while the lease of the killed primary lasts' not within 10 has_role 1 primary
  check 'failover when the lease expires' within 60 has_role 1 primary
  start_patroni 2
  check 'the killed primary returns as a replica' within 90 has_role 2 replica
  check 'a row reaches it' replicates 1 2 3
  full=$(member_of 1)
  check "the disk of the primary's member fills up" fill_disk member "$full"
  within 120 stall "$full" >stall.log 2>&1 || return
  check 'the primary survives that for longer than a lease' not within 25 not has_role 1 primary
  check 'the member resumes when it has space' free_disk member "$full"
  kill -KILL "${pids[$(leader)]}"
  check 'the primary survives the loss of the Raft leader for longer than a lease' not within 25 not has_role 1 primary
  check 'history has two primary changes' prints '^2$' jq length < <(control history -f json 2>history.log)
}
