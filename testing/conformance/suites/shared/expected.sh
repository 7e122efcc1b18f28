# Compares a suite's results with its file of expected failures. testing/conformance/README.md describes the format.

# judge RESULTS EXPECTED: prints the results, with "expected" for each listed failure, and "failed" for each listed test
# that passed or, unless tests were selected, did not run.
judge() {
  awk -v only="$only" -v file="$2" '
    BEGIN { while ((getline line <file) > 0) if (sub(/^  +/, "", line)) listed[line] }
    { outcome = $1; name = substr($0, length($1) + 2) }
    name in listed && outcome != "skipped" {
      seen[name]
      print (outcome == "failed" ? "expected " name : "failed " name " (listed as an expected failure, but passed)")
      next
    }
    { print }
    END { if (only == "") for (name in listed) if (!(name in seen)) print "failed " name " (listed as an expected failure, but did not occur)" }
  ' "$1"
}
