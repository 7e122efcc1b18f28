# run_pytest PYTHON ARGUMENT ...: runs pytest, and records its results.
run_pytest() {
  timeout 1800 "$1" -m pytest -v --tb=short -p no:cacheprovider -k "$only" "${@:2}" 2>&1 | tee pytest.log |
    sed -unE 's/^[^ :]*::(.*) (PASSED|FAILED|ERROR|SKIPPED) .*/\L\2\E \1/;T;s/ <- .*//;s/^error/failed/;p' | tee -a results
  [ "${PIPESTATUS[0]}" -le 1 ]
}
