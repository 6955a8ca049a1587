#!/bin/sh
# The main process of the Redis container. It runs tls-change.sh, config.sh and password.sh, and then Redis.
# If Redis fails and damaged.sh repairs its files, Redis runs once more. This shell stays PID 1, because Redis
# would not reap the processes that probes and hooks leave behind.
#
# Reads: $config, $transport and $saved_name.
# Sets: $status (run), $address (follows_stranger), and $child, $is_stopping and $was_interrupted, which `run`
#   shares with the signal trap.
# Borrows: from common.sh, which also explains the terms: is_copy returns 0 if a pod of another name has
#   written this volume, is_guarded if a controller has set this pod up, asks_for_aof if the config file has
#   "appendonly yes", and starts_from_aof if Redis has also finished one.
set -eu
# shellcheck source-path=SCRIPTDIR
. "${0%/*}/common.sh"

# Sends SIGTERM to $child until it has exited. Redis ignores that signal while an AOF that was off is not
# complete. If the next start would not load that AOF, it is turned off, so that Redis saves a snapshot at once.
# shellcheck disable=SC2317 # the trap calls it
stop_child() {
  while kill "$child"; do
    sleep 1
    asks_for_aof || ask 2 "$transport" 127.0.0.1 config set appendonly no || :
  done
} >/dev/null 2>&1

is_stopping='' child=''
# The subshell leaves $! to `run`.
trap 'is_stopping=yes was_interrupted=yes; (stop_child &)' TERM INT

# Runs COMMAND as a child that gets a SIGTERM when this shell is told to stop, and sets $status to its exit
# status. After a request to stop, it exits with that status instead.
run() { # COMMAND...
  [ -z "$is_stopping" ] || exit 0
  was_interrupted=yes
  "$@" &
  child=$!
  [ -z "$is_stopping" ] || kill "$child"
  # A signal ends `wait` before the child has exited, so wait again after each.
  while [ -n "$was_interrupted" ]; do
    was_interrupted='' status=0
    wait "$child" || status=$?
  done
  child=''
  [ -z "$is_stopping" ] || exit "$status"
}

# Returns 0 if a Redis answers at the address of the saved primary, and no pod of this group has that address.
# The volume may have been copied into another cluster under the same name, or another pod has the address now.
follows_stranger() {
  address=$(sed -n 's/^replicaof \([0-9a-f.:]*\) 6379$/\1/p' "$config")
  [ -n "$address" ] || return 1
  if [ $transport = tls ]; then set -- --tls --insecure; fi
  timeout 1 redis-cli -h "$address" "$@" ping >/dev/null 2>&1 || return 1
  # CLIENT INFO shows the address that a name has led to, and the image may have no other tool for that.
  ! { for host in $(possible_pods); do ask 2 $transport "$host" client info & done; wait; } 2>/dev/null |
    grep -qF -e " laddr=$address:" -e " laddr=[$address]:"
}

# Runs Redis until it exits, and sets $status.
#
# In three cases Redis starts as a replica of its own address (docs/design/pods.md#a-former-primary). It then
# keeps its data unchanged, and copies nobody's, until the controller gives it a role.
run_redis() {
  # With the write fence on, no pod accepts writes before the controller has compared its data.
  set -- --dir /data/ --replica-announce-ip "$(hostname -f)" --min-replicas-to-write 1
  # The controller turns an unfinished AOF on again.
  starts_from_aof || set -- "$@" --appendonly no
  if is_copy; then
    # A copied volume. Its replicaof and masterauth belong to the group of the original, which may still run.
    # The wrong masterauth ends each attempt to sync at once. Without any, Redis would go on, drop its
    # replication history and try a full resync.
    echo "This volume was saved by $saved_name. Redis keeps its data, and follows no primary of that pod." >&2
    set -- "$@" --replicaof "$(hostname -f)" 6379 --masterauth not-set
  elif follows_stranger; then
    echo "The saved primary, $address, was not found among this group's pods. Redis keeps its data, and waits for the controller." >&2
    set -- "$@" --replicaof "$(hostname -f)" 6379
  # A former primary, since its file has no replicaof. As a primary it would expire keys while it loads, and
  # so diverge from its successor. It follows no other pod, because that may be an old primary which was cut
  # off in a failover. During a change to or from TLS it has no successor, so it starts as the primary.
  elif is_guarded && ! grep -q '^replicaof ' "$config" && ! has_other_transport "$(other_pod)" 6379; then
    set -- "$@" --replicaof "$(hostname -f)" 6379
  fi
  run redis-server "$config" "$@"
}

# A container that was killed in tls-change.sh has left this, and would count as ready.
rm -f /data/awaits-primary
# Files may have a wider mode than the umask gives. Those of another user cannot be changed, only replaced.
chmod -R go= /data/redis.conf* /data/*.rdb /data/*.aof /data/appendonlydir 2>/dev/null || :
for step in tls-change config password; do
  run sh "${0%/*}/$step.sh"
  [ "$status" = 0 ] || exit "$status"
done
run_redis
# 137 is SIGKILL, as for lack of memory. Damaged files may make Redis exit or crash.
case $status in 0 | 137) exit "$status" ;; esac
failure=$status
run sh "${0%/*}/damaged.sh"
[ "$status" = 0 ] || exit "$failure"
run_redis
exit "$status"
