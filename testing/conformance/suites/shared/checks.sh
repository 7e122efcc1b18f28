# Checks commands, and writes one line per test to $work/results.

# record passed|failed|skipped NAME
record() { echo "$1 $2" | tee -a "$work/results"; }

# check NAME COMMAND ...: passes if the command succeeds.
check() {
  if "${@:2}" >"$work/check.log" 2>&1; then
    record passed "$1"
  else
    record failed "$1"
    tail -n 20 "$work/check.log" | awk '{ print "    " $0 }'
  fi
}

# prints REGEX COMMAND ...: succeeds if the command succeeds and its output, joined with spaces, matches.
prints() {
  local output code
  output=$("${@:2}" 2>&1)
  code=$?
  [[ $code = 0 && ${output//$'\n'/ } =~ $1 ]] || { echo "${*:2}: expected /$1/, got code $code and: $output"; return 1; }
}

not() { ! "$@"; }

# fails_with REGEX COMMAND ...: succeeds if the command fails and its output matches.
fails_with() { prints "$1" not "${@:2}"; }

# within SECONDS COMMAND ...: retries a command until it succeeds.
within() {
  local deadline=$((SECONDS + $1))
  while [ $SECONDS -lt $deadline ]; do
    "${@:2}" >/dev/null 2>&1 && return
    sleep 0.5
  done
  "${@:2}"
}

# step NAME COMMAND ...: like check, but ends the suite on failure, for steps that need the previous ones.
step() { check "$@" && ! grep -q '^failed' "$work/results" || exit; }
