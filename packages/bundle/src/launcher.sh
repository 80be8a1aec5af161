#!/bin/sh
# Runs the command line, from wherever this file is linked, on the Node beside it, or on the one on PATH.
set -eu
here=$(dirname -- "$(readlink -f -- "$0")")
node=$here/node
[ -x "$node" ] || node=node
: "${NODE_COMPILE_CACHE:=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/wherry/compile}"
export NODE_COMPILE_CACHE
exec "$node" "$here/../lib/wherry.mjs" "$@"
