# etcd's tests/common in end-to-end mode: the API, driven by etcdctl.

prepare() { build_etcd_tests common -tags e2e; }

# Many tests have two variants: one member without TLS, and three members with TLS. The tests of membership, watches and lease
# expiry run the second, and all others the first.
omitted_variants() {
  local variant=PeerTLS
  case $1 in TestMember* | TestWaitLeader | TestWatch | TestLeaseGrantTimeToLiveExpired) variant=NoTLS ;; esac
  echo "./^$variant|././^$variant|./././^$variant"
}

run() { run_etcd_tests; }
