#!/bin/sh
# Prints the home directory of a JDK that can run Balsa. If there is none, offers to download one; if that is declined or
# fails, explains why on standard error and exits with 2.
#
#   find-jdk.sh [minimum feature release, default 25]
#   find-jdk.sh --is-untested HOME            exits with 0 if that JDK is newer than the last tested one, otherwise with 1
#   find-jdk.sh --replace-untested MINIMUM    after a failed build: exits with 1 if the JDK that is found has been tested;
#                                             otherwise says so, and offers to download one that has
#
# BALSA_JAVA_HOME overrides the search. Otherwise the oldest release that is new enough wins, because it is the best
# tested. Every launch runs this script, so it reads each JDK's "release" file instead of starting a JVM.
# docs/faq.md#which-java describes the variables that control the download.

set +f # the search uses patterns, even if the caller exported noglob
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
tested=27 # the newest feature release on which the tests have passed; see also docs/faq.md#which-java
mode=
case ${1:-} in --is-untested | --replace-untested) mode=$1 && shift ;; esac
wanted=${1:-25}
best=
best_release=
newest=

# Sets $release to the feature release of the JDK in $1, or to nothing.
read_release() {
  release=
  [ -r "$1/release" ] && [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] || return 0
  while IFS='=' read -r key value; do
    if [ "$key" = JAVA_VERSION ]; then
      value=${value#\"}
      value=${value#1.}
      release=${value%%[!0-9]*}
      return 0
    fi
  done <"$1/release"
}

consider() {
  read_release "$1"
  [ -n "$release" ] || return 0
  if [ -z "$newest" ] || [ "$release" -gt "$newest" ]; then newest=$release; fi
  if [ "$release" -ge "$wanted" ] && { [ -z "$best" ] || [ "$release" -lt "$best_release" ]; }; then
    best=$1
    best_release=$release
  fi
}

exit_if_found() {
  [ -n "$best" ] || return 0
  [ -z "$mode" ] || exit 1
  printf '%s\n' "$best"
  exit 0
}

is_untested() { [ -n "$1" ] && [ "$1" -gt $tested ]; }

# report_untested RELEASE
report_untested() {
  printf 'The cause may be JDK %s: the newest on which Balsa has been tested is JDK %s.\n' "$1" $tested >&2
}

if [ "$mode" = --is-untested ]; then
  read_release "$1"
  is_untested "$release"
  exit
fi

# Checked even if a JDK exists, so that a script with a typo fails on its author's machine too.
case ${BALSA_JDK_DOWNLOAD:-} in
  '' | yes | no) ;;
  *)
    printf 'BALSA_JDK_DOWNLOAD must be "yes" or "no", but is "%s". More: docs/faq.md#which-java\n' "$BALSA_JDK_DOWNLOAD" >&2
    exit 2
    ;;
esac

if [ -n "${BALSA_JAVA_HOME:-}" ]; then
  read_release "$BALSA_JAVA_HOME"
  if [ -n "$release" ] && [ "$release" -ge "$wanted" ]; then
    if [ "$mode" ] && is_untested "$release"; then
      report_untested "$release"
      echo "Set BALSA_JAVA_HOME to a JDK $wanted, or unset it to let Balsa find or download one. More: docs/faq.md#which-java" >&2
    fi
    best=$BALSA_JAVA_HOME
    exit_if_found
  fi
  printf 'Balsa needs JDK %s or newer, but BALSA_JAVA_HOME (%s) holds %s. More: docs/faq.md#which-java\n' \
    "$wanted" "$BALSA_JAVA_HOME" "${release:+JDK }${release:-no JDK}" >&2
  exit 2
fi

[ -n "${JAVA_HOME:-}" ] && consider "$JAVA_HOME"
[ -n "${CONDA_PREFIX:-}" ] && consider "$CONDA_PREFIX/lib/jvm"
on_path=$(command -v java 2>/dev/null)
if [ -n "$on_path" ]; then
  resolved=$(readlink -f "$on_path" 2>/dev/null || printf '%s' "$on_path")
  consider "${resolved%/bin/java}"
fi
for home in \
  /usr/lib/jvm/* \
  /usr/java/* \
  /opt/java/* \
  /opt/jdk* \
  /opt/*jdk* \
  "${HOME:-}"/.sdkman/candidates/java/* \
  "${HOME:-}"/.jdks/* \
  "${HOME:-}"/.local/share/mise/installs/java/* \
  "${HOME:-}"/.asdf/installs/java/* \
  /Library/Java/JavaVirtualMachines/*/Contents/Home \
  "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
  "${HOMEBREW_PREFIX:-/usr/local}"/opt/openjdk*/libexec \
  /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
  /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
  [ -e "$home/release" ] && consider "$home"
done
is_untested "$best_release" || exit_if_found

# Downloads are kept per platform, because different machines can share a home directory.
system=$(uname -s)
case $system in
  Linux) case $(ldd --version 2>&1) in *musl*) system=linux-musl ;; *) system=linux ;; esac ;;
  Darwin) system=macos ;;
esac
processor=$(uname -m)
case $processor in
  x86_64) processor=x64 ;;
  aarch64) processor=arm64 ;;
esac
platform=$system-$processor

cache=
if [ -n "${HOME:-}" ]; then
  if [ "$system" = macos ]; then cache=$HOME/Library/Caches; else cache=$HOME/.cache; fi
fi
default_cache=$cache
case ${XDG_CACHE_HOME:-} in /*) cache=$XDG_CACHE_HOME ;; esac # the XDG specification says to ignore relative paths
for each in "$cache" "$default_cache"; do
  [ -n "$each" ] || continue
  for home in "$each/balsa/jdks/$platform"/*; do
    consider "$home"
    consider "$home/Contents/Home"
  done
done
if [ "$mode" ] && is_untested "$best_release"; then
  report_untested "$best_release"
else
  exit_if_found
  found="none was found"
  if [ -n "$newest" ]; then found="the newest found is JDK $newest"; fi
  printf 'Balsa needs JDK %s or newer, but %s.\n' "$wanted" "$found" >&2
fi
exec "$(dirname -- "$0")/install-jdk.sh" "$wanted" "$platform" "${cache:+$cache/balsa/jdks/$platform}"
