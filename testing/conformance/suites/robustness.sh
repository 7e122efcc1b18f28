# etcd's robustness traffic and validators, on clusters with faults. testing/conformance/README.md describes a run.
#
#   ROBUSTNESS_RUNS=50  the number of runs (default 9); --only '7 12' selects runs by number instead
#   ROBUSTNESS_JOBS=2   the number of runs at a time (default 1)

prepare() { build_tests robustness ./robustness; }

# one_run NUMBER: uses its own namespaces, which also end the members if the test's timeout expires.
one_run() {
  local outcome=passed log=$work/run-$1.log
  # shellcheck disable=SC2016 # expanded by the inner shell
  unshare --net --pid --fork --mount-proc --kill-child sh -c 'mkdir -p /run/netns && mount -t tmpfs none /run/netns && "$@"' sh \
    "$work/robustness.test" -test.v -test.run '^TestRun$' -test.timeout 20m -number "$1" -directory "$work/run-$1" >"$log" 2>&1 &&
    grep -q '^SUMMARY ' "$log" || outcome=failed
  record $outcome "run $1: $(sed -n 's/^NAME //p' "$log")"
  sed -n 's/^SUMMARY /    /p' "$log"
  if [ $outcome = passed ]; then rm -rf "$work/run-$1"; else echo "    See $log and $work/run-$1"; fi
}

run() {
  local number
  mkdir bin && write_etcd_wrapper || return
  export CONFORMANCE_SERVER=$work/bin/etcd
  check 'the driver rejects corrupted histories' "$work/robustness.test" -test.run '^TestCheck'
  for number in ${only:-$(seq "${ROBUSTNESS_RUNS:-9}")}; do
    while [ "$(jobs -rp | wc -l)" -ge "${ROBUSTNESS_JOBS:-1}" ]; do wait -n; done
    one_run "$number" &
  done
  wait
}
