# etcd's tests/e2e: flags, TLS, membership, restarts and the JSON gateway, driven by etcdctl, etcdutl and curl.

prepare() { build_etcd_tests e2e; }

# All variants of a test run, except where they repeat one procedure on several clusters. A test without variants left is skipped.
omitted_variants() {
  case $1 in
    TestCtlV3MemberAddAsLearnerWithOneMemberDown) echo '/of_[145]' ;;
    TestCtlV3MoveLeaderScenarios) echo '/Insecure|/with_env' ;;
    TestForceNewCluster | TestForceNewCluster_AddLearner_MemberCount) echo '/^no_snapshot' ;;
    TestGracefulShutdown | TestLeaseRevoke_* | TestRuntimeReconfig*Size) echo '/5' ;;
    TestNoErrorLogsDuringNormalOperations) echo '/peers|/client' ;;
    TestNoMetricsMissing) echo '/of_3' ;;
    TestWatchDelay*) echo . ;; # they require a latency of 150 ms, which depends on the machine's load
  esac
}

run() { run_etcd_tests; }
