#!/bin/sh
# Installs or upgrades Wherry on this host. See install.sh --help.
set -eu

usage() {
  cat <<'END'
usage: install.sh [--prefix DIR] [TARBALL]     install or upgrade Wherry
       install.sh [--prefix DIR] --uninstall   remove all installed versions

  --prefix DIR   installation folder (default: $PREFIX, or /usr/local). Each version is installed in
                 DIR/lib/wherry/<version>, and DIR/bin/wherry is a link to the current one.
  --keep-newer   change nothing if the current version is newer
  --uninstall    remove all versions; fails while daemons of this host use one
  TARBALL        wherry-<version>-linux-<arch>.tar.gz (default: the unpacked files next to this script)

An upgrade does not stop running daemons. They switch to the new version with "wherry upgrade".
END
}

fail() {
  echo "error: $*" >&2
  exit 1
}

prefix=${PREFIX:-/usr/local}
tarball=
uninstall=no
keep_newer=no
while [ $# -gt 0 ]; do
  case $1 in
    --prefix) [ $# -gt 1 ] || fail "--prefix requires a folder"; prefix=$2; shift ;;
    --prefix=*) prefix=${1#--prefix=} ;;
    --keep-newer) keep_newer=yes ;;
    --uninstall) uninstall=yes ;;
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; fail "unknown option $1" ;;
    *) [ -z "$tarball" ] || fail "only one tarball can be installed"; tarball=$1 ;;
  esac
  shift
done
case $prefix in /*) ;; *) fail "--prefix must begin with /: $prefix" ;; esac
prefix=${prefix%/}
lib=$prefix/lib/wherry

# Returns whether a process runs a program in the folder, or a stopped daemon would start one.
is_used() {
  if grep -q -s -F -e "$1/" /etc/systemd/system/wherry-*.service /var/lib/wherry/services/*.json; then return 0; fi
  for file in /proc/[0-9]*/cmdline; do
    # The process may have ended in the meantime.
    if tr '\0' '\n' 2>/dev/null < "$file" | grep -q -F -e "$1/"; then return 0; fi
  done
  return 1
}

has_daemons() { grep -q -s . /etc/systemd/system/wherry-*.service /var/lib/wherry/services/*.json; }

# Returns whether the first VERSION-BUILD has a higher version than the second. A tilde sorts 1.0.0-rc.1 before 1.0.0.
is_newer() {
  ! printf '%s\n' "${1%-*}" "${2%-*}" | tr - '~' | sort -C -V
}

has_selinux() { [ -e /sys/fs/selinux/enforce ]; }

# Loads the SELinux module of the version in the folder, unless it is loaded. Older versions have none.
load_selinux_module() {
  module=$1/deploy/selinux/wherry.cil
  has_selinux && [ -f "$module" ] || return 0
  checksum=$(sha256sum < "$module")
  # Before version 3.4, semodule has no checksums, and the module is loaded each time.
  if run_semodule --list-modules --checksum 2>/dev/null | grep -q -F "${checksum%% *}"; then return 0; fi
  echo "loading the SELinux module wherry"
  run_semodule --install "$module" || echo "warning: the SELinux module was not loaded, so the daemons may be unable to start" >&2
}

# Removes the SELinux module, unless an installation with another prefix needs it.
remove_selinux_module() {
  has_selinux || return 0
  for other in /usr/lib/wherry /usr/local/lib/wherry /opt/lib/wherry /opt/*/lib/wherry /etc/systemd/system/wherry-*.service; do
    if [ -e "$other" ]; then return 0; fi
  done
  if run_semodule --list-modules | grep -q -x wherry; then run_semodule --remove wherry; fi
}

run_semodule() { PATH=$PATH:/usr/sbin:/sbin semodule "$@"; }

# Gives Node the type that the SELinux module names. A new file inherits the type of its folder, whatever the policy says.
label_node() {
  has_selinux || return 0
  chcon -t unconfined_execmem_exec_t "$1/bin/node" || echo "warning: Node has no SELinux label, so the daemons may be unable to start" >&2
}

[ "$(uname -s)" = Linux ] || fail "Wherry requires Linux, but this host runs $(uname -s)"
[ "$(id -u)" = 0 ] || fail "run it as root: sudo $0"

if [ $uninstall = yes ]; then
  [ -d "$lib" ] || fail "Wherry is not installed in $prefix"
  if is_used "$lib"; then fail "daemons of this host use $lib; run \"wherry reset\" (or \"wherry down\") first"; fi
  if [ "$(readlink "$prefix/bin/wherry" 2>/dev/null)" = ../lib/wherry/current/bin/wherry ]; then rm "$prefix/bin/wherry"; fi
  rm -rf "$lib"
  remove_selinux_module
  echo "removed $lib and $prefix/bin/wherry"
  exit 0
fi

work=
# Remove the temporary folder after a failure, and all else if this was the first installation.
trap 'if [ -n "$work" ]; then rm -rf "$work"; fi; if rmdir "$lib" 2>/dev/null; then remove_selinux_module; fi' EXIT
mkdir -p "$lib"
# A power failure leaves the temporary folder behind. A newer one may belong to an installation that still runs.
find "$lib" -maxdepth 1 -name '.new.*' -cmin +60 -exec rm -rf {} +
# The temporary folder is on the same file system as the target, so that it can be moved in one step.
work=$(mktemp -d "$lib/.new.XXXXXX")
if [ -n "$tarball" ]; then
  [ -f "$tarball" ] || fail "there is no file $tarball"
  tar -xzf "$tarball" -C "$work" --strip-components=1 --warning=no-timestamp || fail "$tarball cannot be unpacked"
else
  here=$(dirname -- "$(readlink -f -- "$0")")
  [ -f "$here/lib/wherry.mjs" ] || fail "there are no files to install next to this script; specify a tarball"
  cp -R "$here/." "$work/"
fi
for file in version build arch bin/node bin/wherry lib/wherry.mjs; do
  [ -f "$work/$file" ] || fail "${tarball:-$here} is not a tarball of Wherry: $file is missing"
done
chown -R 0:0 "$work"
chmod 755 "$work"

case $(uname -m) in
  x86_64) arch=amd64 ;;
  aarch64) arch=arm64 ;;
  *) arch=$(uname -m) ;;
esac
[ "$(cat "$work/arch")" = "$arch" ] || fail "this version is for $(cat "$work/arch"), but this host is $arch"
if command -v dnf > /dev/null; then
  install='dnf install' library=libstdc++ packages='moby-engine iptables-nft iproute conntrack-tools'
elif command -v pacman > /dev/null; then
  install='pacman -S --needed' library=gcc-libs packages='docker iptables iproute2 conntrack-tools'
else
  install='apt-get install -o DPkg::Lock::Timeout=600' library=libstdc++6 packages='docker.io iptables iproute2 conntrack'
fi
load_selinux_module "$work"
label_node "$work"
if ! output=$(KUBERC=off "$work/bin/wherry" version --client 2>&1); then
  fail "Wherry does not run on this host (it requires glibc 2.28 and libstdc++: $install $library): $output"
fi

name=$(cat "$work/version")-$(cat "$work/build")
before=$(readlink "$lib/current" 2>/dev/null || true)
if [ $keep_newer = yes ] && [ -d "$lib/current" ] && is_newer "$before" "$name"; then
  load_selinux_module "$lib/current"
  echo "Wherry $before stays the current version, because it is newer. To go back to $name, run:"
  echo "  $0 --prefix ${prefix:-/}${tarball:+ $tarball}"
  exit 0
fi
if [ -d "$lib/$name" ]; then
  rm -rf "$work"
  label_node "$lib/$name"
else
  # A power failure must not leave an incomplete version, which a second installation would keep.
  find "$work" -exec sync {} +
  mv "$work" "$lib/$name"
fi
work=
# Replaces a link by renaming, so that it always exists.
link() {
  ln -s "$1" "$2.$$"
  mv -T "$2.$$" "$2"
}
mkdir -p "$prefix/bin"
link "$name" "$lib/current"
link ../lib/wherry/current/bin/wherry "$prefix/bin/wherry"
sync "$lib" "$prefix/bin"
# Keep the previous version for a downgrade, and all versions that daemons use.
running=
for old in "$lib"/*/; do
  old=${old%/}
  case ${old##*/} in "$name" | current) continue ;; esac
  if is_used "$old"; then
    # After an interrupted upgrade, daemons run several versions. The newest one counts.
    is_newer "$running" "${old##*/}" || running=${old##*/}
  elif [ "$old" != "$lib/$before" ]; then
    # A version that is only partly removed must not keep its name, because an installation would use it again.
    work=$(mktemp -d "$lib/.new.XXXXXX")
    mv "$old" "$work"
    rm -rf "$work"
  fi
done

echo "installed Wherry $name in $prefix"
case ":$PATH:" in *":$prefix/bin:"*) ;; *) echo "add $prefix/bin to PATH" ;; esac
if is_newer "$running" "$name"; then
  if [ -f "$lib/$name/formats" ] && [ "$(cat "$lib/$name/formats")" != "$(cat "$lib/$running/formats")" ]; then
    echo "warning: the daemons of this host run the newer version $running, whose store has other formats; only a backup leads back"
  else
    echo "warning: the daemons of this host run the newer version $running; \"wherry upgrade\" would downgrade them"
  fi
  echo "To stay with the newer version, run:"
  echo "  $lib/$running/install.sh --prefix ${prefix:-/}"
elif [ -n "$running" ]; then
  echo "the daemons of this host still run $running; run \"wherry upgrade\" to upgrade them"
  command -v rsync > /dev/null ||
    echo 'warning: rsync is missing, so volumes cannot move to or from this host; run "wherry doctor --install-missing"'
elif ! has_daemons; then
  for program in dockerd iptables-restore ip conntrack; do
    if PATH=$PATH:/usr/sbin:/sbin command -v $program > /dev/null; then continue; fi
    if [ $program = dockerd ] && command -v containerd > /dev/null; then continue; fi
    echo "$program is missing; a node needs these packages: $install $packages"
    break
  done
  echo "next steps: check this host with \"wherry doctor\", then run \"wherry init\" or \"wherry join\""
fi
