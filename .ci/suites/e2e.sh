# etcd's tests/e2e: flags, TLS, membership, restarts and the JSON gateway, driven by etcdctl, etcdutl and curl.

prepare() { build_etcd_tests e2e; }

omitted_variants() { :; }

run() { run_etcd_tests; }
