# etcd's tests/common in end-to-end mode: the API, driven by etcdctl.

prepare() { build_etcd_tests common -tags e2e; }

# Many tests have two variants: one member without TLS, and three members with TLS. The tests of membership, watches and lease
# expiration run the second, and the others the first. Tests that start many clusters also omit the variants that add the least.
omitted_variants() {
  case $1 in
    TestMemberAdd | TestMemberRemove) echo '/^Learner|/^Disable|//^Disable|//^Wait|///^(Wait|NoTLS)|////^NoTLS' ;;
    TestMemberList | TestWaitLeader | TestWatch | TestLeaseGrantTimeToLiveExpired) echo '/^NoTLS' ;;
    TestVerifyHashKVAfterTwoCompactsOnTombstone) echo '/^NoTLS' ;; # it skips a single member
    TestAuthority) echo '/Size:_3|/unix|/https|///address' ;;
    *) echo '/^PeerTLS|//^PeerTLS|///^PeerTLS' ;;
  esac
}

run() { run_etcd_tests; }
