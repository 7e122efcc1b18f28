#!/bin/sh
# Adds up Surefire's reports: prints each skipped test with its reason, then "N passed, N failed, N skipped". Errors count
# as failures. Arguments are further conditions for find, such as -newer FILE. Exits with 1 if no test ran.
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
unset CDPATH
cd -- "$(dirname -- "$0")/.." || exit 1
set +f
find ./*/target/surefire-reports ./*/*/target/surefire-reports -name 'TEST-*.xml' "$@" -exec grep -h -E '^ *<(testsuite|testcase|skipped)[ />]' {} + 2>/dev/null |
  awk '
    function attribute(name) {
      return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    }
    $1 == "<testsuite" {
      tests += attribute("tests")
      failed += attribute("failures") + attribute("errors")
      skipped += attribute("skipped")
    }
    $1 == "<testcase" { test = attribute("classname") " " attribute("name") }
    $1 ~ /^<skipped/ {
      reason = attribute("message")
      if (reason == "") {
        reason = $0
        sub(/.*(Assumption failed|Exception): /, "", reason)
      }
      print "Skipped " test ": " reason
    }
    END {
      if (tests == 0) exit 1
      printf "%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
    }'
