#!/bin/sh
# Offers to install the JDK that is pinned in jdk-archives.txt, and prints its home directory. Everything else goes to
# standard error. Exits with 2 if the offer is declined or the installation fails. Called by find-jdk.sh.
#
#   install-jdk.sh MINIMUM-FEATURE-RELEASE PLATFORM DIRECTORY
#
# DIRECTORY is empty if the user has no cache directory.

set -u +f +C
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
unset TAR_OPTIONS
wanted=$1
platform=$2
directory=$3
archives=$(dirname -- "$0")/jdk-archives.txt

fail() {
  printf '%s\n' "$@" 'More: docs/faq.md#which-java' >&2
  exit 2
}

fail_with_alternatives() {
  fail "$@" \
    'To install a JDK yourself, run one of these commands, or see https://adoptium.net:' \
    "  SDKMAN:    sdk install java $(echo "${version%+*}" | cut -d . -f 1-3)-tem" \
    "  Homebrew:  brew install openjdk@$wanted" \
    "  conda:     conda install -c conda-forge openjdk=$wanted" \
    'To use a JDK that was not found, set BALSA_JAVA_HOME to its directory.'
}

has() { command -v "$1" >/dev/null 2>&1; }

# Prints the home directory of the JDK unpacked in $1, or fails. On macOS the archive contains a bundle.
home_of() {
  for home in "$1" "$1/Contents/Home"; do
    if [ -r "$home/release" ] && [ -x "$home/bin/java" ] && [ -x "$home/bin/javac" ]; then
      printf '%s\n' "$home"
      return 0
    fi
  done
  return 1
}

require_consent() {
  case ${BALSA_JDK_DOWNLOAD:-} in
    yes) return ;;
    no) fail_with_alternatives 'No JDK was downloaded, because BALSA_JDK_DOWNLOAD is "no".' ;;
  esac
  # Callers capture standard output, so it cannot indicate a terminal. Piped input belongs to the application.
  if [ ! -t 0 ] || [ ! -t 2 ]; then
    fail_with_alternatives "To let Balsa download Temurin $version into $directory, set BALSA_JDK_DOWNLOAD=yes."
  fi
  printf '%s\n' "Balsa can install Eclipse Temurin $version (about 140 MB) for its own use." \
    "  from: $source" "  into: $directory" >&2
  printf 'Install it? [Y/n] ' >&2
  read -r reply || { reply=no && echo >&2; }
  case $reply in
    '' | [Yy] | [Yy][Ee][Ss]) ;;
    *) fail_with_alternatives 'No JDK was downloaded.' ;;
  esac
}

# Downloads $source to $1. A connection that stalls for a minute fails; a slow one does not.
download() {
  if has curl; then
    if [ -t 2 ]; then progress=--progress-bar; else progress=--silent; fi
    curl "$progress" --show-error --fail --location --connect-timeout 30 --speed-limit 1 --speed-time 60 \
      --output "$1" --url "$source"
  elif ! has wget; then
    fail_with_alternatives 'Cannot download a JDK: neither curl nor wget is installed.'
  elif [ -t 2 ]; then
    wget -T 60 -t 1 -O "$1" -- "$source"
  else
    # BusyBox's wget cannot hide the progress without also hiding the errors.
    output=$(wget -T 60 -t 1 -O "$1" -- "$source" 2>&1) && return
    printf '%s\n' "$output" | tail -n 4 >&2
    return 1
  fi
}

fetch() {
  printf 'Installing Temurin %s from %s\n' "$version" "$source" >&2
  case $source in
    *://*)
      download "$1" || fail "Cannot download $source into $directory." \
        'Check the network connection and the free disk space, then try again.' \
        'To use a mirror or a file that you downloaded elsewhere, set BALSA_JDK_SOURCE to its URL or path.'
      ;;
    *)
      cp -- "$source" "$1" || fail "Cannot copy $source into $directory." \
        'Check BALSA_JDK_SOURCE and the free disk space, then try again.'
      ;;
  esac
}

verify() {
  if has sha256sum; then actual=$(sha256sum <"$1"); else actual=$(shasum -a 256 <"$1"); fi
  actual=${actual%% *}
  [ "$actual" = "$checksum" ] || fail "The SHA-256 checksum of $source is wrong, so it was not installed." \
    "  expected: $checksum" "  actual:   $actual" \
    "Try again, or set BALSA_JDK_SOURCE to an intact copy of ${url##*/}."
}

# Unpacks the archive $1 into the new directory $2 and checks that the JDK runs.
unpack() {
  output=$(mkdir "$2" 2>&1 && tar -xzof "$1" -C "$2" --strip-components 1 2>&1) || {
    printf '%s\n' "$output" | head -n 3 >&2 # on a full disk, tar reports every remaining file
    fail "Cannot unpack the JDK into $directory." \
      'It needs about 500 MB. Free some disk space, or set XDG_CACHE_HOME to another directory.'
  }
  output=$(home=$(home_of "$2") && "$home/bin/java" -version 2>&1) ||
    fail_with_alternatives "Temurin $version for $platform does not run in $directory, so it was not installed." \
      ${output:+"$output"} 'If that file system is mounted with noexec, set XDG_CACHE_HOME to another directory.'
}

version='' checksum='' url=''
while read -r key first second; do
  case $key in
    version) version=$first ;;
    "$platform") checksum=$first url=$second ;;
  esac
done <"$archives"
if [ -z "$url" ] || [ "${version%%[!0-9]*}" -lt "$wanted" ]; then
  fail_with_alternatives "Balsa cannot download JDK $wanted for this platform ($platform)."
fi
[ -n "$directory" ] || fail_with_alternatives 'To let Balsa download a JDK, set HOME or XDG_CACHE_HOME.'
has sha256sum || has shasum || fail_with_alternatives 'Cannot verify a download: neither sha256sum nor shasum is installed.'

source=${BALSA_JDK_SOURCE:-$url}
case $source in
  *://*.tar.gz) ;;
  *://*) source=${source%/}/${url##*/} ;;
  *) if [ -d "$source" ]; then source=${source%/}/${url##*/}; fi ;;
esac

require_consent

name=temurin-$version
if [ ! -e "$directory/$name" ]; then
  # The work directory is hidden from find-jdk.sh, and is on the target's file system so that one rename installs the JDK.
  work=
  trap '[ -z "$work" ] || rm -rf "$work"' EXIT
  trap 'fail "" "The installation of the JDK was interrupted. Run the command again to retry."' HUP INT TERM
  { mkdir -p "$directory" && work=$(mktemp -d "$directory/.partial.XXXXXX"); } ||
    fail "Cannot write to $directory." 'Make it writable, or set XDG_CACHE_HOME to another directory.'
  # SIGKILL and power failures bypass the traps. A recent work directory may belong to a running launcher.
  find "$directory"/.partial.* -prune -mtime +1 -exec rm -rf {} + 2>/dev/null

  fetch "$work/archive" >&2
  verify "$work/archive"
  unpack "$work/archive" "$work/$name"
  # Naming the parent makes mv fail if another launcher finished first, instead of nesting this JDK inside that one.
  output=$(mv -f "$work/$name" "$directory/" 2>&1) || [ -e "$directory/$name" ] ||
    fail "$output" "Cannot install the JDK in $directory. Set XDG_CACHE_HOME to another directory."
  printf 'Installed the JDK in %s\n' "$directory/$name" >&2
fi
home_of "$directory/$name" || fail "The JDK in $directory/$name is incomplete. Delete that directory and try again."
