# etcd 3.4's end-to-end tests for the v3 API. Each starts its own members and drives them with etcdctl or curl.

etcd_sources=/usr/share/gocode/src/go.etcd.io/etcd

prepare() {
  [ -x "$cache/e2e" ] && return
  local tests=$cache/go/src/go.etcd.io/etcd/tests
  packages golang-go golang-etcd-server-dev golang-github-{creack-pty,stretchr-testify}-dev && mkdir -p "$tests" &&
    cp -r $etcd_sources/tests/e2e "$tests" || return
  # The only patch: wait for the same log line as the tests of later versions. etcd 3.4 also writes it.
  sed -i 's/\(etcdServerReadyLines = \).*/\1[]string{"ready to serve client requests"}/' "$tests/e2e/etcd_process.go" &&
    debian_go test -vet=off -c -o "$cache/e2e" go.etcd.io/etcd/tests/e2e
}

# The tests share ports, so members left behind by a failed test must be stopped.
run_test() {
  TMPDIR=$work/data EXPECT_DEBUG=1 unshare --pid --fork --mount-proc --kill-child \
    "$cache/e2e" -bin-dir "$work/bin" -test.v -test.timeout 120s -test.run "^$1$" >"$work/$1.log" 2>&1
}

run() {
  local test
  mkdir -p bin tests/e2e && ln -s $etcd_sources/integration . && ln -s "$(command -v etcdctl)" bin &&
    printf '#!/bin/sh\nexec "%s" "$@"\n' "$server" >bin/etcd && chmod +x bin/etcd && cd tests/e2e || return
  for test in $("$cache/e2e" -test.list "${only:-^Test(CtlV3|V3Curl)}"); do
    mkdir "$work/data" && run_test "$test"
    case $(grep -aoE -- "--- [A-Z]+: $test " "$work/$test.log") in
      *PASS*) record passed "$test" ;;
      *SKIP*) record skipped "$test" ;;
      *) record failed "$test" ;;
    esac
    rm -rf "$work/data"
  done
}
