# Installs a suite's dependencies. On failure, the last line of the output names the missing one.

# packages DEBIAN-PACKAGE ...
packages() {
  [ "$(dpkg-query -Wf '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" = installed ] && return
  apt-get -q update
  DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$@" ||
    { echo "Cannot install Debian packages: $*"; return 1; }
}

# sources NAME: unpacks the upstream archive of a Debian source package into $cache/NAME, without changing apt's lists.
sources() (
  [ -d "$cache/$1" ] && exit
  mkdir -p apt/lists/partial apt/unpacked && cd apt || exit
  # shellcheck disable=SC2016 # expanded by apt-get
  apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Label: Debian' | sort -u >sources.list
  options=(-q -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD")
  apt-get "${options[@]}" update
  apt-get "${options[@]}" source --download-only "$1" # may fail on Debian's patches, which the suites do not use
  # shellcheck disable=SC2015 # the last command handles a failure of any step
  tar -xf "$1"_*.orig.tar.?z -C unpacked --strip-components=1 && mv unpacked "$cache/$1" ||
    { echo "Cannot download Debian source package $1"; exit 1; }
)
