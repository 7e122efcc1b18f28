# Builds and runs the Go packages of testing/conformance.

# build_tests NAME PACKAGE [GO-FLAG ...]: compiles the tests of a package into $work/NAME.test.
build_tests() { (cd "$root/testing/conformance" && go test -vet=off -c -o "$work/$1.test" "${@:3}" "$2"); }

# run_matrix NAME [FLAG ...]: runs $work/NAME.test, and records the results that it prints.
run_matrix() {
  "$work/$1.test" -test.v -test.timeout 30m -test.run "${only:-.}" "${@:2}" >"$work/$1.log" 2>&1
  local code=$?
  sed -n 's/^RESULT //p' "$work/$1.log" >>"$work/results"
  [ $code = 0 ] || tail -n 40 "$work/$1.log"
  return $code
}
