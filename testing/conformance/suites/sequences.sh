# Drawn sequences of backups and recoveries on Balsa's processes. testing/conformance/README.md describes the test.
#
#   SEQUENCES=20       the number of sequences (default 10)
#   SEQUENCES_FROM=11  the first seed (default 1)

prepare() {
  [ "$server" != "$CONFORMANCE_ORACLE" ] || { echo 'the suite tests only Balsa'; return 1; }
  build_tests sequences ./sequences
}

run() {
  local count=${SEQUENCES:-10}
  # The test runs the balsa command of the same checkout as the server, launcher/balsa-etcd.
  run_matrix sequences -from "${SEQUENCES_FROM:-1}" -count "$count" -balsa "$(dirname "$server")/../balsa" -test.timeout "$((10 + 10 * count))m"
}
