#!/bin/sh
# Watches the gate of a unit of the local host, as a node does (node/units/gate-watch.sh).
#   local-gate.sh watch|keep GATE MARKER RECORD
# watch begins anew. keep only replaces a watcher that has died. MARKER is the variable in the environment of the
# unit's processes, and RECORD the file of its supervisor.
# shellcheck shell=dash source-path=SCRIPTDIR
set -uf
# shellcheck source=node/units/gate-watch.sh
. "${0%/*}/node/units/gate-watch.sh"

# The main process may have overwritten its environment with a title.
find_processes() { # MARKER RECORD: $pids
  pids="$(set +f && grep -Flsxz -- "$1" /proc/[0-9]*/environ | cut -d/ -f3) $(sed -n 's/^main=\([0-9]*\).*/\1/p' "$2")"
}

[ "$1" != watch ] || watch_gate "$2" || exit 1
keep_watcher "$2" find_processes "$3" "$4"
