#!/bin/sh
{ exec 3>&2 2> /dev/null; trap 'echo "error: the download of the installer was cut off. Run the command again" >&3; exit 1' EXIT; }
# Installs or upgrades Wherry from the files of a release. See get-wherry.sh --help.
#
# The shell runs nothing between these braces before it has read the last one. If the download ends earlier, the line above
# replaces the shell's syntax error with a message.
{
exec 2>&3 3>&-
trap - EXIT
set -eu

# scripts/installer fills in these values. Each line of `files` has a name, a SHA-256 checksum and a build.
version='@VERSION@'
release_url='@URL@'
files='@FILES@'

usage() {
  cat <<END
usage: get-wherry.sh [OPTIONS]                      install Wherry $version and the programs that it needs
       get-wherry.sh [OPTIONS] init [FLAGS]         also create a cluster, with the flags of "wherry init"
       get-wherry.sh [OPTIONS] join HOST [FLAGS]    also join a cluster, with the flags of "wherry join"
       get-wherry.sh [OPTIONS] upgrade [FLAGS]      also upgrade the daemons of this host

  --from URL|FOLDER   where the files of the release are (default: next to this script${release_url:+, or $release_url})
  --tarball           use the tarball, even on a host with apt
  --dry-run           only check the host and show the steps

You can repeat a command. If the host already belongs to the cluster, init and join only upgrade it.
END
}

main() {
  from='' wants_tarball=no dry_run=no
  while [ $# -gt 0 ]; do
    case $1 in
      --from) [ $# -gt 1 ] || fail '--from requires a URL or a folder'; from=$2; shift ;;
      --from=*) from=${1#--from=} ;;
      --tarball) wants_tarball=yes ;;
      --dry-run) dry_run=yes ;;
      -h | --help) usage; return ;;
      init | join | upgrade) break ;;
      *) fail "unknown argument \"$1\". Give init, join or upgrade before their flags, or see --help" ;;
    esac
    shift
  done
  verb=${1:-}
  check_arguments "$@"
  check_host
  choose_file
  show_steps
  [ "$dry_run" = no ] || return 0
  [ "$(id -u)" = 0 ] || fail 'the installer needs root. Run it with sudo'
  is_installed || install_wherry
  run_wherry "$@"
}

check_arguments() {
  case $version in @*) fail 'this is only the template of the installer. Run scripts/release, and use the file that it builds' ;; esac
  lock_wait_seconds=${WHERRY_LOCK_WAIT_SECONDS:-600}
  case $lock_wait_seconds in *[!0-9]*) fail 'WHERRY_LOCK_WAIT_SECONDS must be a whole number' ;; esac
  # Wherry would reject these options only after the installation.
  for argument; do
    case $argument in
      --from | --from=* | --tarball | --dry-run | -h | --help) fail "${argument%%=*} is an option of the installer. Put it before $verb" ;;
    esac
  done
}

check_host() {
  [ "$(uname -s)" = Linux ] || fail "a node needs Linux, but this host runs $(uname -s). Use a virtual machine"
  case $(uname -m) in
    x86_64) arch=amd64 ;;
    aarch64) arch=arm64 ;;
    armv*) fail "Wherry needs a 64-bit system, but this host is $(uname -m). On a Raspberry Pi 3 or newer, install one" ;;
    *) fail "Wherry runs on amd64 and arm64, but this host is $(uname -m)" ;;
  esac
  if ldd --version 2>&1 | grep -q musl; then fail 'Wherry needs glibc, but this host has musl. Use a distribution such as Debian'; fi
  libc=$(getconf GNU_LIBC_VERSION 2> /dev/null) || fail 'Wherry needs glibc, but getconf does not find it on this host'
  if is_newer 2.28 "${libc#* }"; then fail "Wherry needs glibc 2.28 or newer, but this host has $libc. Upgrade its distribution"; fi
  # The 32-bit Raspberry Pi OS has a 64-bit kernel.
  [ "$(getconf LONG_BIT)" = 64 ] || fail 'Wherry needs a 64-bit system, but the programs of this host are 32-bit. Install a 64-bit system'
  [ -d /run/systemd/system ] ||
    fail 'systemd does not run on this host, so nothing would start the cluster after a reboot. Turn it on, or install the tarball by hand'
  if has_daemons; then return; fi
  [ "$verb" != upgrade ] || fail 'this host has no daemons of "wherry init" or "wherry join" to upgrade'
  refuse_other_kubernetes
}

# Two of them would compete for ports, routes and rules, at the latest after a reboot.
refuse_other_kubernetes() {
  for unit in k3s k3s-agent rke2-server rke2-agent k0scontroller k0sworker snap.microk8s.daemon-kubelite kubelet; do
    if systemctl is-active --quiet "$unit" 2> /dev/null || systemctl is-enabled --quiet "$unit" 2> /dev/null; then
      fail "this host already has another Kubernetes, the service $unit. Run \"systemctl disable $unit\" and reboot. Do not uninstall it yet: that can delete its store and the data of its volumes. See docs/install.md#a-host-with-k3s"
    fi
  done
}

# A host keeps the kind of installation that it has.
choose_file() {
  if [ "$wants_tarball" = no ] && has apt-get && has dpkg && [ ! -d /usr/local/lib/wherry/current ]; then
    kind='Debian package' prefix=/usr file=wherry_${version}_$arch.deb
  else
    kind=tarball prefix=/usr/local file=wherry-$version-linux-$arch.tar.gz
  fi
  row=$(echo "$files" | grep -F "$file ") || fail "this release has no file $file"
  checksum=$(echo "$row" | cut -d ' ' -f 2)
  name=$version-${row##* }
  current=$(readlink "$prefix/lib/wherry/current" || true)
  for other in $(readlink /usr/lib/wherry/current /usr/local/lib/wherry/current || true) $(versions_of_daemons); do
    if is_newer "${other%-*}" "$version"; then fail "this host has Wherry ${other%-*}, which is newer than $version. Use a newer installer"; fi
  done
  if is_installed; then return; fi
  has tar || fail 'tar is missing. Install it, and run the command again'
  if [ -z "$from" ] && [ -f "$0" ] && [ -f "$(dirname -- "$0")/$file" ]; then from=$(dirname -- "$0"); fi
  from=${from:-$release_url}
  [ -n "$from" ] || fail "this installer was built without a download address. Name the place of $file with --from"
  origin=${from%/}/$file
}

show_steps() {
  if is_installed; then
    echo "Wherry $version is already installed."
    if has_daemons && [ -z "$verb" ]; then return; fi
    echo 'The installer will:'
  else
    echo 'The installer will:'
    echo "  - fetch $origin, and verify its checksum"
    echo "  - install this $kind in $prefix"
  fi
  if ! has_daemons; then
    echo "  - install missing programs from this host's distribution, and a container runtime if there is none (by default Docker)"
    echo "  - run \"wherry ${verb:-doctor}\""
  elif [ -n "$verb" ]; then
    [ "$verb" = upgrade ] || echo "  - run \"wherry $verb\", unless this host already belongs to the cluster"
    if [ "$verb" = upgrade ] || has_old_daemons; then echo '  - run "wherry upgrade", which restarts the daemons; pods keep running'; fi
  fi
  echo
}

install_wherry() {
  # /tmp may be a small file system in memory.
  work=$(mktemp -d "${TMPDIR:-/var/tmp}/get-wherry.XXXXXX")
  log=$work/log
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
  fetch > "$log" 2>&1 || fail "cannot fetch $origin: $(tail -n 1 "$log"). Nothing was changed"
  [ "$(sha256sum < "$work/$file")" = "$checksum  -" ] ||
    fail "$origin has a wrong checksum: it is damaged, incomplete, or from another build than this installer. Nothing was changed"
  if [ "$kind" = tarball ]; then install_tarball; else install_package; fi
  # Shows each warning with the indented lines after it.
  awk '!/^  / { is_shown = /^warning: / } is_shown' "$log" >&2
  echo "Installed Wherry $version as $prefix/bin/wherry."
  rm -rf "$work"
}

fetch() {
  case $origin in
    *://*) ;;
    *) cp -- "$origin" "$work/$file"; return ;;
  esac
  if has curl; then
    curl -fsSL --globoff --retry 3 --connect-timeout 30 --speed-limit 1000 --speed-time 60 -o "$work/$file" -- "$origin"
  elif has wget; then
    wget -nv -t 3 -T 60 -O "$work/$file" -- "$origin"
  else
    echo 'this host has neither curl nor wget'
    return 1
  fi
}

install_tarball() {
  # Wherry installs the runtime afterwards. If the package manager stays busy, the host must be left as it was.
  has_daemons || retry_while_busy probe_package_manager || fail_with_log 'the package manager does not work'
  tar -xzOf "$work/$file" "${file%.tar.gz}/install.sh" > "$work/install.sh" 2> "$log" || fail_with_log "cannot unpack $file"
  sh "$work/install.sh" --prefix "$prefix" "$work/$file" > "$log" 2>&1 || fail_with_log "cannot install $file"
}

install_package() {
  retry_while_busy probe_package_manager || fail_with_log 'apt does not work'
  set -- install -y --reinstall --no-remove --no-install-recommends "$work/$file"
  # A host that has all dependencies needs no package source. One broken source does not stop the others from working.
  if [ "$(apt_get --simulate "$@" 2> /dev/null | grep -c '^Inst ')" != 1 ]; then
    retry_while_busy apt_get update || echo "warning: apt-get update has failed: $(grep -m 1 '^E: ' "$log")" >&2
  fi
  retry_while_busy apt_get "$@" || fail_with_log "apt-get did not install $file"
}

# Without NEEDRESTART_SUSPEND, Ubuntu restarts other services after an installation.
apt_get() { LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -q "$@"; }

probe_package_manager() {
  if has apt-get; then
    apt_get check
  elif [ -e /var/lib/pacman/db.lck ]; then
    echo 'Could not get lock /var/lib/pacman/db.lck'
    return 1
  elif grep -qsxE 'dnf|dnf5|dnf-3|dnf-automatic|yum' /proc/[0-9]*/comm; then
    echo 'Could not get lock of dnf'
    return 1
  fi
}

# Runs a command with its output in the log, and repeats it while another program holds a lock.
retry_while_busy() {
  waited_seconds=0
  until "$@" > "$log" 2>&1; do
    lock=$(grep -m 1 -oE 'Could not get lock .*|dpkg .* locked by another process.*' "$log") || return 1
    [ "$waited_seconds" -lt "$lock_wait_seconds" ] ||
      fail "the package manager is still busy after $lock_wait_seconds s: $lock. Run the command again when that program has ended"
    [ "$waited_seconds" != 0 ] || echo "Waiting up to $lock_wait_seconds s for the package manager: $lock"
    sleep 2
    waited_seconds=$((waited_seconds + 2))
  done
}

run_wherry() {
  wherry=$prefix/bin/wherry
  if [ "$verb" = upgrade ]; then
    "$wherry" "$@"
  elif [ -n "$verb" ]; then
    shift
    "$wherry" "$verb" --install-missing --skip-if-joined "$@"
    if has_old_daemons; then "$wherry" upgrade; fi
  elif has_old_daemons; then
    echo 'The daemons of this host still run the old version. To upgrade them, run "wherry upgrade".'
  elif ! has_daemons; then
    "$wherry" doctor --install-missing || fail 'Wherry is installed, but this host is not ready for a cluster. Fix the problems above'
    printf '\nThis host is ready for "wherry init" or "wherry join".\n'
  fi
}

is_installed() {
  [ "$current" = "$name" ] && [ -x "$prefix/bin/wherry" ] || return 1
  # dpkg may have been interrupted after it had copied the files.
  [ "$kind" = tarball ] || [ -z "$(dpkg --audit wherry 2> /dev/null)" ]
}

has_daemons() { [ -e /etc/systemd/system/wherry-kubelet.service ]; }

has_old_daemons() { versions_of_daemons | grep -qvxF "$name"; }

# Prints VERSION-BUILD for each installation that a unit starts.
versions_of_daemons() {
  grep -ohsE '/usr(/local)?/lib/wherry/[0-9][^/]*' /etc/systemd/system/wherry-*.service | sed 's,.*/,,' | sort -u
}

# A tilde sorts 1.0.0-rc.1 before 1.0.0.
is_newer() { ! printf '%s\n' "$1" "$2" | tr - '~' | sort -c -V 2> /dev/null; }

has() { command -v "$1" > /dev/null; }

fail() {
  printf 'error: %s\n' "$1" >&2
  exit 1
}

fail_with_log() { fail "$1:$(echo && tail -n 12 "$log" | sed 's/^/  /')"; }

umask 022
# After `su` without a dash, PATH lacks the programs that dpkg needs.
PATH=$PATH:/usr/sbin:/sbin
# The standard input may be the pipe from curl.
main "$@" < /dev/null
}
