#!/bin/sh
# Runs Maven for ./mvnw: .mvn/run-maven.sh MVN [ARGUMENT ...]
#
# A build prints a few lines per module, all warnings and errors, and the test totals. Maven cannot be configured to do
# that: its log levels do not separate these lines from the rest, and it has no totals across modules. The output is left
# unchanged for other goals, with -q or -X, and with MAVEN_VERBOSE=true.
set -eu
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
unset CDPATH

builds=
for argument; do
  case $argument in
    compile | test-compile | test | package | verify | install) builds=yes ;;
    -q | --quiet | -X | --debug) exec "$@" ;;
  esac
done
if [ -z "$builds" ] || [ "${MAVEN_VERBOSE:-}" = true ]; then exec "$@"; fi

condense() {
  while IFS= read -r line; do
    # With -T, only the name of the thread identifies the module that logged a line.
    module=
    case $line in
      '['*'] [INFO]'* | '['*'] [WARNING]'* | '['*'] [ERROR]'*)
        thread=${line%%\] *}
        case $thread in *mvn-builder-*) module="${thread#*mvn-builder-}: " ;; esac
        line=${line#*\] }
        ;;
    esac
    case $line in
      *'Tests run: '*'Time elapsed: '*'<<<'*) ;;
      *'Tests run: '*'Time elapsed: '* | *'Tests run: 0,'*) continue ;;
      '['*'] Tests run: '*) line="${line%%\] *}] $module${line#*\] }" ;;
      '[INFO] Building '*' ['*/*']' | '[INFO] BUILD '* | '[INFO] Total time: '*) ;;
      '[INFO]'*) continue ;;
    esac
    printf '%s\n' "$line"
  done
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
: >"$work/started"
mkfifo "$work/output"
condense <"$work/output" &
filter=$!
# In the background, because the shell runs a trap only after a foreground command has exited.
MAVEN_OPTS="-Dorg.slf4j.simpleLogger.showThreadName=true ${MAVEN_OPTS:-}" "$@" -B -ntp >"$work/output" &
maven=$!
trap 'kill "$maven"; wait "$maven" || :; exit 130' HUP INT TERM
status=0
wait "$maven" || status=$?
wait "$filter"

if summary=$("$(dirname -- "$0")/test-summary.sh" -newer "$work/started"); then
  printf '\n%s\n' "$summary"
  echo 'Test tiers: quick (the default), -Plint, -Psystem, -Pbrowser, -Pfaults and bin/campaign. See CONTRIBUTING.md.'
fi
if [ "$status" != 0 ] && "$(dirname -- "$0")/../launcher/find-jdk.sh" --replace-untested 25 >/dev/null; then
  echo 'Run the command again. It will use the new JDK.' >&2
fi
exit "$status"
