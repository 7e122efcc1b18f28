# The variables and functions that the commands of table.txt share.

work=$logs/$name
optimized=-Dsurefire.jvm.args=-XX:TieredStopAtLevel=4
# Affects only classes with @Execution(CONCURRENT).
concurrent='-Djunit.jupiter.execution.parallel.enabled=true -Djunit.jupiter.execution.parallel.config.dynamic.factor=2'
hour=-Djunit.jupiter.execution.timeout.default=3600

# tests COMMAND ...: runs Maven, which would also succeed if its selection matched no test.
tests() { "$@" && { grep -aq ' passed, .* skipped$' "$log" || { echo 'FAIL No test ran.' && return 1; }; }; }

# tier NAME COMMAND ...: runs Maven on the test classes of those modules that use the tier's annotation, so that the others start no
# JVM. Under "bin/check changed", it runs only the selected classes, which may have no test of the tier.
tier() {
  local directory
  for directory in */src/test */*/src/test; do
    if grep -rqiw "@${1#quick}Test" "$directory"; then find "$directory" -name '*Test.java'; fi
  done | if [ "$selection" ]; then grep -Fxf "$selection"; else cat; fi | sed 's,.*/src/test/java/,,' >"$work.classes"
  if [ -z "$selection" ]; then
    tests "${@:2}" "-Dsurefire.includesFile=$work.classes"
  elif [ -s "$work.classes" ]; then
    "${@:2}" "-Dsurefire.includesFile=$work.classes"
  fi
}

# built_tier NAME [OPTION ...]: runs a tier without writing any class, so that it can run beside another one.
built_tier() {
  tier "$1" nice -n "${niceness:-0}" ./mvnw test -fae "-P$1,built" "-DtempDir=surefire-$1" "-Dsurefire.reportNameSuffix=$1" "${@:2}"
}

# yielding built_tier ...: leaves most of the CPU time to the tests that have real timers. A test may then take very long.
yielding() { niceness=10 "$@" "$hour"; }

# Runs the lint tier with one copy of Error Prone, which would otherwise be loaded and compiled again for each module. Under
# "bin/check changed", only the affected modules are compiled again, but the rules apply to all.
lint_tier() {
  local module
  if [ "$selection" ]; then
    for module in $affected; do rm -rf "$module/target/classes"; done
    set -- -Dmaven.clean.skip "$@"
  fi
  "$(launcher/find-jdk.sh 25)/bin/javac" -d "$work" testing/style/SharedClassLoader.java || return
  selection='' MAVEN_OPTS="$(sed -n 's,.*<jvm.optimizing>\(.*\)</.*,\1,p' pom.xml) -Xmx2500m -Xms2500m -Xbootclasspath/a:$work ${MAVEN_OPTS:-}" \
    tier lint ./mvnw verify -fae -Plint -Dmaven.compiler.forceLegacyJavacApi -Derrorprone.loader=-XDprocloader=SharedClassLoader "$@"
}

# long_tests MODULES CLASSES [OPTION ...]: runs tests with the long effort and the seed of this run.
long_tests() {
  set -- ./mvnw -pl "$1" -am test "-Dtest=$2" -Dbalsa.effort=long "-Dbalsa.seeds.from=$seed" "${@:3}"
  echo "$*" && tests "$@"
}

# tests_with PATTERN [OPTION ...]: runs the test classes whose source matches, as long tests.
tests_with() {
  local files
  files=$(grep -rls --include='*Test.java' "$1" ./*/src/test ./*/*/src/test | sort)
  long_tests "$(sed 's,^\./,,;s,/src/test/.*,,' <<<"$files" | uniq | paste -sd , -)" \
    "$(sed 's,.*/src/test/java/,,;s/\.java$//;y,/,.,' <<<"$files" | paste -sd , -)" "${@:2}"
}

# campaign PART [OPTION ...]
campaign() { tests_with "^@CampaignPart(\"$1\")" "${@:2}"; }

suite() { testing/conformance/suite "$@"; }
server_guide() { BALSA_DIRECTORY=$unpacked timeout --foreground 1200 testing/acceptance/server-guides "$@"; }
copy_sources() { rm -rf "$1" && mkdir -p "$1" && git ls-files -z | xargs -0 cp -P --preserve=mode --parents -t "$1"; }

# debian: unpacks a minimal Debian system, with systemd and without Java, into $work.
debian() {
  if [ ! -f "$logs/debian.tar" ]; then
    mmdebstrap --quiet --variant=essential --include=systemd,systemd-sysv,adduser bookworm "$logs/part.tar" || return
    mv "$logs/part.tar" "$logs/debian.tar"
  fi
  rm -rf "$work" && mkdir -p "$work" && tar -xf "$logs/debian.tar" -C "$work"
}

# in_debian ARGUMENT ...: runs that system, with only a loopback interface.
in_debian() { systemd-nspawn --quiet --register=no --keep-unit --private-network -D "$work" "$@"; }
