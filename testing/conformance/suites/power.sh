# Power failures and read errors under Balsa's processes, on a FUSE file system. testing/conformance/README.md describes the tests.
#
#   POWER_CUTS=20  the number of cuts (default 100)

prepare() {
  [ -c /dev/fuse ] || { echo '/dev/fuse is missing'; return 1; }
  [ "$server" != "$CONFORMANCE_ORACLE" ] || { echo 'the suite tests only Balsa'; return 1; }
  build_tests power ./power
}

run() {
  local cuts=${POWER_CUTS:-100} code
  # The tests run the balsa command of the same checkout as the server, launcher/balsa-etcd.
  run_matrix power -cuts "$cuts" -balsa "$(dirname "$server")/../balsa" -test.timeout "$((15 + cuts))m"
  code=$?
  sed -n 's/^SUMMARY /    /p' "$work/power.log"
  return $code
}
