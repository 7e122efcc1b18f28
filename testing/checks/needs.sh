# Provides what the column "needs" of table.txt names.

release=$PWD/target/release
unpacked=$logs/unpacked

provide() {
  local need
  for need in $1; do
    case $need in
      of:*) ;; # for bin/check changed
      built) (lock && { [ -e "$logs/built" ] || ./mvnw verify -Psystem,browser -DskipTests; } && touch "$logs/built") 9>"$logs/built.lock" ;;
      root) [ "$(id -u)" = 0 ] || missing root ;;
      /*) [ -e "$need" ] || missing "$need" ;;
      micromamba) command -v micromamba >/dev/null || missing micromamba ;;
      etcd) provide go && PATH=$(bin/install-etcd):$PATH ;;
      helm)
        PATH=$PATH:$logs/helm/bin
        command -v helm >/dev/null || { provide micromamba && micromamba create -q -y -p "$logs/helm" -c conda-forge kubernetes-helm=4.2.0; }
        ;;
      launcher) launcher/build.sh program && launcher/build.sh server ;;
      release:*) provide 'jq zip' && build_release "${need#*:}" ;;
      unpacked)
        provide release:archive && rm -rf "$unpacked" && mkdir "$unpacked" &&
          tar -xzf "$release"/balsa-*-linux-*.tar.gz -C "$unpacked" --strip-components 1
        ;;
      chromium) program chromium chromium chromium-browser google-chrome ;;
      # The tests prefer the headless shell, which not every distribution has.
      browser) provide 'chromium node' && { [ -z "${CHECK_INSTALL:-}" ] || program chromium-headless-shell chromium-headless-shell || :; } ;;
      firefox) program firefox-esr firefox-esr firefox ;;
      go) program golang-go go ;;
      ip) program iproute2 ip ;;
      node) program nodejs node ;;
      pdfinfo) program poppler-utils pdfinfo ;;
      systemd-nspawn) program systemd-container systemd-nspawn ;;
      *) program "$need" "$need" ;;
    esac || return
  done
}

# Locks file descriptor 9. macOS has no flock command.
lock() { if command -v flock >/dev/null; then flock 9; else perl -MFcntl=:flock -e 'open(F, ">&=9") && flock(F, LOCK_EX) or die $!'; fi; }

missing() { echo "This check needs $1." && return 1; }

# program DEBIAN-PACKAGE PROGRAM ...: succeeds if one of the programs is on the PATH, or if the package can be installed.
program() {
  local each apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300)
  for each in "${@:2}"; do command -v "$each" >/dev/null && return; done
  [ "${CHECK_INSTALL:-}" ] || missing "$2. Install the package $1, or add --install" || return
  [ "$(id -u)" = 0 ] || apt=(sudo -n "${apt[@]}")
  echo "Installing $1"
  { "${apt[@]}" update && "${apt[@]}" install -y --no-install-recommends "$1"; } >>"$logs/install.log" 2>&1 ||
    { echo "Cannot install $1; see $logs/install.log." && return 1; }
}

# build_release PART,...: runs bin/release for the parts that an earlier check has not built from the same sources.
build_release() {
  local sources part due=()
  sources=$(git ls-files -z -co --exclude-standard -- . ':!*/src/test/*' ':!testing/acceptance' ':!testing/checks' ':!testing/conformance' \
    ':!testing/integration/corpus' | xargs -0 cksum 2>&1 | cksum)
  if [ "$(head -n 1 "$logs/released" 2>/dev/null)" != "$sources" ] || ! cmp -s "$release/SHA256SUMS" "$logs/SHA256SUMS"; then
    echo "$sources" >"$logs/released"
  fi
  for part in ${1//,/ }; do grep -qx "$part" "$logs/released" || due+=("$part"); done
  [ ${#due[@]} -gt 0 ] || return 0
  bin/release "${due[@]}" && cp "$release/SHA256SUMS" "$logs" && printf '%s\n' "${due[@]}" >>"$logs/released"
}
