# Builds and runs a package of go.etcd.io/etcd/tests/v3, unchanged. Each test starts members from the file bin/etcd.

module_directory() { (cd "$root/testing/conformance" && go mod download "$1" && go list -m -f '{{.Dir}}' "$1"); }

# build_etcd_tests PACKAGE [GO-FLAG ...]: also links the files that the tests expect above their working directory.
build_etcd_tests() {
  build_tests etcd "go.etcd.io/etcd/tests/v3/$1" "${@:2}" && mkdir bin tests &&
    ln -s "$(command -v etcdctl)" "$(command -v etcdutl)" bin &&
    ln -s "$(module_directory go.etcd.io/etcd/tests/v3)/fixtures" tests &&
    ln -s "$(module_directory go.etcd.io/etcd/v3)/etcd.conf.yml.sample" .
}

# Writes bin/etcd. The tests start hundreds of members, ask for the version before each, and often allow 10 seconds including
# the start. The file therefore contains the output of --version and the command that the server's launcher ends in. The JVM
# uses the serial collector, with that collector's AOT cache, and compiles less, which lowers the cost of a start.
# Like the launcher, it selects a UTF-8 locale, which a duration such as 1µs needs.
# One test hashes 100 passwords, which needs the optimizing compiler, so its member gets the launcher's own options. The file
# recognizes that member by its name, because the tests filter the environment of their members.
write_etcd_wrapper() {
  local marker=--name=probe argument command=()
  local options='-XX:-UseG1GC -XX:+UseSerialGC -XX:-UseCompactObjectHeaders -Xms384m -Xmn128m'
  options+=' -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5 -XX:-UsePerfData'
  BALSA_JAVA_OPTS="$options ${BALSA_JAVA_OPTS:-}" "$server" $marker >probe.log 2>&1 &
  await_member 0 || return
  while IFS= read -rd '' argument && [ "$argument" != $marker ]; do
    command+=("${argument/%server\/balsa.aot/balsa.aot}")
  done </proc/$!/cmdline
  command[0]=$(readlink /proc/$!/exe)
  kill $! && wait $!
  "$server" --version >bin/version || return
  cat >bin/etcd <<EOF
#!/bin/bash
[ "\$*" != --version ] || exec /bin/cat ${work@Q}/bin/version
[[ \$* != *--name=TestCtlV3AuthCertCNWithWithConcurrentOperation* ]] || exec ${server@Q} "\$@"
LC_ALL=C.UTF-8 exec ${command[*]@Q} "\$@"
EOF
  chmod +x bin/etcd
}

# outcome LOG: a test that passed only because all of its subtests were skipped counts as skipped.
outcome() {
  awk '/^--- PASS: / { top = "passed" } /^--- SKIP: |^testing: warning: no tests to run/ { top = "skipped" }
    /^ +--- PASS: / { passed++ } /^ +--- SKIP: / { skipped++ }
    END { print (top == "" ? "failed" : skipped && !passed ? "skipped" : top) }' "$1"
}

# The first two tests must run etcdctl hundreds of times within 30 or 40 seconds, which keeps two cores busy even with etcd.
# In the third, a member must restart three times before etcdctl's third attempt to connect, which comes after about 2.6 seconds.
is_cpu_bound() {
  [[ $1 =~ ^Test(CtlV3AuthCertCNWithWithConcurrentOperation|EtcdHealthyWithTinySnapshotCatchupEntries|CtlV3ConsistentMemberList)$ ]]
}

# run_etcd_test TEST: the tests use fixed ports and may leave members behind, so each has its own namespaces.
run_etcd_test() {
  local directory=$work/tests/$1
  # One test looks for the address of the default route, and another needs a short path for a socket.
  local setup='ip link set lo up && ip address add 192.0.2.1 dev lo && ip route add default dev lo && mount -t tmpfs tmpfs /dev/shm'
  mkdir -p "$directory" &&
    TMPDIR=/dev/shm EXPECT_DEBUG=1 E2E_TEST_MINIMAL=true env -C "$directory" \
      unshare --net --pid --fork --mount-proc --kill-child sh -c "$setup"' && "$@"' sh \
      "$work/etcd.test" -bin-dir "$work/bin" -test.v -test.timeout 120s -test.run "^$1$" -test.skip "$(omitted_variants "$1")" \
      >"$work/$1.log" 2>&1
  record "$(outcome "$work/$1.log")" "$1"
  rm -rf "$directory"
}

# Runs the tests. A test that takes long is usually waiting, so the next one starts after 15 seconds, with at most four at a time.
# A CPU-bound test runs alone. The suite defines omitted_variants TEST, which prints a pattern for go test -skip.
run_etcd_tests() {
  local test deadline
  write_etcd_wrapper || return
  for test in $(./etcd.test -test.list "${only:-.}"); do
    if is_cpu_bound "$test"; then
      wait
      run_etcd_test "$test"
      continue
    fi
    run_etcd_test "$test" &
    deadline=$((SECONDS + 15))
    while kill -0 $! 2>/dev/null && [ $SECONDS -lt $deadline ]; do sleep 0.1; done
    while [ "$(jobs -rp | wc -l)" -ge 4 ]; do sleep 1; done
  done
  wait
}
