#!/bin/sh
# The life cycle of a Redis pod: start, ready and stop.
set -eu
# shellcheck source-path=SCRIPTDIR
. "${0%/*}/common.sh"

start() { exec sh "${0%/*}/start.sh"; }

# The controller takes a subscriber for the sign that a pod is missing from spec.nodes. The sidecar repeats this.
announce() {
  is_guarded || ask 12 $transport "$(other_pod)" subscribe __understudy__:unlisted
}

# A primary that accepts writes, or a replica in sync.
ready() {
  case $(replication) in
    *master_link_status:up*) ;;
    *min_slaves_good_slaves:0*)
      is_guarded || echo 'No controller has set this pod up. Is it in spec.nodes of its FailoverGroup?'
      return 1
      ;;
    *role:master*) ;;
    # tls-change.sh waits for the rollout to reach the primary.
    '') [ -e /data/awaits-primary ] ;;
    *) return 1 ;;
  esac
}

# A rollout goes from the last pod to the first. No pod that has turned TLS on or off can take over from this one.
is_tls_changing() { has_other_transport "$(pod_at $(($(ordinal) + 1)))" 6380; }

# This pod is the primary, or the primary refuses writes without a replica.
is_needed() {
  state=$(replication)
  case $state in
    *master_link_status:up*)
      replication "$(echo "$state" | sed -n 's/^master_host://p')" | grep -qx 'min_slaves_good_slaves:1'
      ;;
    *role:master*connected_slaves:0*) is_guarded && was_primary=yes && ! is_tls_changing ;;
    *role:master*) is_guarded && was_primary=yes ;;
    *master_sync_in_progress:1*) return 1 ;;
    # Redis may have a new password that the controller is about to save.
    '') [ -n "$(transport_of 127.0.0.1 6379)" ] ;;
    # Until its successor is promoted, the handover may have to be taken back.
    *) [ -n "${was_primary-}" ] ;;
  esac
}

stop() {
  # The controller takes a subscriber for the sign that Redis is about to stop. A handover disconnects it.
  while :; do
    ask 600 $transport 127.0.0.1 subscribe __understudy__:stopping && continue
    # A Redis 8 that is out of memory refuses subscribers. A rising count of this error is the same sign.
    ask 2 $transport 127.0.0.1 eval "return {err='UNDERSTUDYSTOPPING by the stop hook'}" 0 || sleep 0.1
  done </dev/null >/dev/null 2>&1 &
  end=$(($(uptime_seconds) + 60))
  while is_needed; do
    if [ "$(uptime_seconds)" -ge $end ]; then
      echo 'The other pods were not ready within 60 s, so Redis stops now. To see why, run: kubectl understudy status -A' >&2
      return 1
    fi
    sleep 0.2
  done
  # The controller saves the new role, and the Services follow it.
  sleep 2
}

"$1"
