# Runs the tests of Kubernetes' storage layer, from the unchanged module k8s.io/apiserver. Each test that needs etcd gets a new member.

# All packages whose tests start etcd. After an update, search for those that depend on go.etcd.io/etcd/server/v3/embed with "go list -test".
tested=(
  storage/etcd3 storage/etcd3/testserver storage/cacher storage/cacher/consistency storage/cacher/delegator
  storage/storagebackend/factory registry/generic/registry reconcilers util/peerproxy
)

# Exists if $server is the launcher of a checkout. For any other server, each member is a process.
jar=${server%/launcher/balsa-etcd}/target/launcher/balsa.jar

prepare() { build_kubernetes_tests "${tested[@]/#/k8s.io/apiserver/pkg/}"; }

start_host() {
  export CONFORMANCE_HOST=host.socket # relative, because the path of a socket is limited to 107 bytes
  "$("$root/launcher/find-jdk.sh" 25)/bin/java" "@$root/launcher/server.options" -Xmx2g -cp "$1" \
    "$root/testing/conformance/kubernetes/MemberHost.java" $CONFORMANCE_HOST >host.log 2>&1 &
  # TestCompact allows 100 ms for its first write, and a new JVM needs longer to load the classes. Another test loads them.
  within 120 test -S $CONFORMANCE_HOST && ./etcd3.test -test.run '^TestCompactConflict$' -test.count 10 >warm-up.log 2>&1
}

run() {
  local package
  # The tests turn off etcd's syncs, and their timeouts assume that. Balsa always syncs, so the data is kept in memory.
  export TMPDIR=$work/tmp
  mkdir "$TMPDIR" && mount -t tmpfs tmpfs "$TMPDIR" || return
  [ ! -f "$jar" ] || start_host "$jar" || return
  for package in "${tested[@]##*/}"; do run_kubernetes_tests "$package" "${only:-.}"; done
}
