#!/bin/sh
# Records an AOT cache, with which a JVM starts Balsa faster, unless the cache exists and the JVM accepts it. A JVM rejects
# a cache that was recorded for another JDK or another jar.
#
#   record-cache.sh JAVA JAR DIRECTORY JVM_OPTION
#
# Writes DIRECTORY/balsa.aot, and shows its progress on standard error. Balsa only starts more slowly without a cache, so
# neither a read-only directory nor a failed recording is an error. After a failure, DIRECTORY/cache.failed names the JDK,
# which gets no further attempt until that file is deleted.
set -euf +C
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
java=$1
jar=$2
cache=$3/balsa.aot
part=$cache.$$
log=$3/cache.log
failure=$3/cache.failed
# The cache must not contain machine code, because its directory may move to an older processor (JDK-8388703).
set -- "$4" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
  -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=deny \
  -XX:+IgnoreUnrecognizedVMOptions -cp "$jar"

# is_accepted CACHE JVM_OPTION...
is_accepted() {
  file=$1 && shift
  [ -f "$file" ] && "$java" "$@" -XX:AOTMode=on "-XX:AOTCache=$file" -version >/dev/null 2>&1
}

if is_accepted "$cache" "$@"; then exit; fi
jdk=$(printf '%s\n' "$java" && cat "${java%/bin/java}/release" 2>/dev/null) || :
if [ -f "$failure" ] && [ "$(cat "$failure")" = "$jdk" ]; then exit; fi
{ true >"$log"; } 2>/dev/null || exit 0

title='Recording the startup cache'
counter=
erase=$(printf '\r\033[K')
finish() {
  rm -f "$part" "$part.config"
  if [ "$counter" ]; then kill "$counter" && printf '%s' "$erase" >&2; fi
}
trap finish EXIT
trap 'exit 130' HUP INT TERM
if [ -t 2 ] && [ "${TERM:-}" != dumb ]; then
  seconds=0
  while kill -0 $$ 2>/dev/null; do
    printf '%s%s: %d s' "$erase" "$title" $seconds >&2
    sleep 1
    seconds=$((seconds + 1))
  done &
  counter=$!
else
  echo "$title" >&2
fi
if "$java" "$@" "-XX:AOTCacheOutput=$part" dev.balsa.cli.TrainingRun </dev/null >"$log" 2>&1 &&
  is_accepted "$part" "$@" && mv -f "$part" "$cache" 2>/dev/null; then
  rm -f "$failure"
else
  rm -f "$part" "$part.config" # they may have filled the disk
  { printf '%s\n' "$jdk" >"$failure"; } 2>/dev/null || :
fi
