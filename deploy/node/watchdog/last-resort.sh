# Part of the watchdog: stops a Redis primary that may have been replaced, and cannot be made to refuse
# writes, as at maxclients (docs/design/fencing.md#a-redis-that-cannot-be-closed). stop_redis_unless does
# that. Its callers in writes.sh and dormant-fence.sh first check may_be_primary and is_unrivalled, so that
# Redis is stopped only if split brain is possible.
#
#   $run/redis-unit     the unit of Redis, from the last renewal
#   $run/stopped-redis  who has stopped Redis (or "full", for stop_full), and its PIDs: "watchdog 640". Emptied
#                       once another has started
#   $run/stopped-at     when, as an uptime in hundredths of a second
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $run, $group, $watch (the watchdog's unit), $newline, $cr, $units (the programs), $peers (the other
#   nodes' Redis, as HOST:PORT,…), $sampled_id (this primary's replication ID) and $stop_limit (11 s).
# Sets: $logged_stop, and the variables that a function names as its result.
# Borrows: read_record (start/record.sh) sets $primary, which is - on the primary itself. unit_processes sets
#   $pids, which signal_processes signals (units/cgroups.sh). uptime_now sets $up, hundredths $hundredths, and
#   time_until $left (clock.sh).

# Returns 0 if this node may be the primary, without asking Redis. That is so if the start record names it as
# the primary, if a program has a permit here and is not waiting at its gate, or if the watchdog has stopped
# one that it may restart (resume.sh). A standby must not be taken for a primary, since its lease expires
# whenever the controller is away.
may_be_primary() {
  local own_user primary='' fence redis_port named_peers unit suspended
  read_record
  [ "$primary" != - ] || return 0
  for unit in $units; do [ ! -e "$run/permits/$unit" ] || is_behind_gate "$unit" || return 0; done
  find_suspended
}

# Returns 0 if no other node can be promoted for now: judge_peer finds a follower, or no rival. The peers are
# asked in parallel, so that a dead one costs no more time.
is_unrivalled() {
  local peer peer_seconds=1
  case $(for peer in $(IFS=,; echo $peers); do judge_peer "$peer" & done) in
    *follower*) ;;
    '' | *rival*) return 1 ;;
  esac
}

# Prints what the peer's Redis is:
#   follower  a replica that has heard from this primary within 2 s
#   replica   one that hears a primary with another replication ID, or that no controller attends to
#   locked    it rejects our credentials
#   rival     anything else, an unreachable peer included: it may be promoted, or has been
judge_peer() { # HOST:PORT
  case $(ask_peer "$1" info replication) in
    *_io_seconds_ago:[0-2]"$cr"*"master_replid:$sampled_id$cr"*) echo follower ;;
    *_io_seconds_ago:[0-2]"$cr"*) echo replica ;;
    *role:slave*) if is_unattended "$1"; then echo replica; else echo rival; fi ;;
    # A controller with our credentials cannot promote it either.
    NOAUTH* | NOPERM*) echo locked ;;
    *) echo rival ;;
  esac
}

# Runs the function ATTEMPT as a last try to make Redis safe, and stops Redis if that fails. systemd is asked
# first, so a Redis that has only just started gets to answer the attempt. A stop that is under way goes to
# end_failed_stop instead. Returns 0 if Redis was made safe without a stop, and otherwise 1, also after a
# stop.
stop_redis_unless() { # ATTEMPT
  local unit shown pids
  { read -r unit <"$run/redis-unit"; } 2>/dev/null || return 1
  look_at_redis "$unit"
  case $shown in
    *=active*) ;;
    *=deactivating*) end_failed_stop; return ;;
    '') unit_processes "$unit" || return 1 ;;
    *) return 1 ;;
  esac
  ! "$1" || return 0
  stop_in_order "$unit" watchdog
  return 1
}
# Sets $shown to the unit's properties. Returns non-zero if systemd does not answer.
look_at_redis() { shown=$(systemd show --property=LoadState,ActiveState,MainPID -- "$1"); } # UNIT

# Records who stops Redis (BY is watchdog or controller), queues the stop and sends SIGTERM. The stop job
# keeps systemd from restarting Redis. It waits for the units that stop first, so the signal goes ahead of it.
# This does not wait for Redis to exit, and the status is unused.
stop_in_order() { # UNIT BY; after look_at_redis
  local pids="${shown#*MainPID=}" jobs='' aliases='' permit_patience=0.4
  pids=${pids%%"$newline"*}
  is_number "$pids" || unit_processes "$1"
  uptime_now
  hundredths "$up"
  note stopped-at "$hundredths"
  note stopped-redis "$2 $pids"
  within 1 request_stop "$1"
  signal_processes TERM
}

# The controller's command stop-full, for a primary that refuses writes and admits nobody, not even the waker
# (docs/design/fencing.md#a-primary-that-admits-nobody). It sends SIGTERM without a stop job, whose timeout
# would kill Redis: one that cannot save goes on, with its data. Exits with a verdict if it sends no signal.
stop_full() { # UNIT
  local shown by pids at left last_fence answer redis_host redis_port
  local terms deadline peers units longest peer peer_seconds=1
  look_at_redis "$1" || unknown 'systemd does not answer'
  find_stopped_redis
  [ "$by" != full ] || { read -r at <"$run/stopped-at" && time_until $((at + 6000)) && [ $left -le 0 ]; } ||
    unknown 'Redis was told to save and exit within the last minute. If it still runs, see its log'
  pids=${shown#*MainPID=}
  pids=${pids%%"$newline"*}
  { find_last_fence "$pids" && ask_here "$1"; } || unknown 'the watchdog does not know this Redis'
  case $answer in *role:*) refuse RedisAnswers 'Redis answers on its own machine, so it was not stopped' ;; esac
  read_terms || unknown 'no watchdog is armed'
  case $(for peer in $(IFS=,; echo $peers); do ask_peer "$peer" info replication & done) in
    *master_link_status:up*_io_seconds_ago:[0-4]"$cr"* | *'max number of clients'*)
      refuse RedisAnswers 'Redis may have a replica and accept writes, so it was not stopped'
      ;;
  esac
  uptime_now
  hundredths "$up"
  { note stopped-at "$hundredths" && note stopped-redis "full $pids"; } || unknown "cannot write to $run"
  signal_processes TERM || unknown 'Redis has exited'
}
# Returns 0 if Redis has answered the waker of the watchdog PID long after stop_full, so it will not exit.
has_outlived_stop() { # PID
  local answered stranded at
  has_waker "$1" && read -r at <"$run/stopped-at" && [ "$answered" -gt $((at + stop_limit)) ]
}

# Deals with a Redis that still runs $stop_limit after the watchdog stopped it: one that cannot save gives up
# its stop, and accepts writes again. It is closed if possible, and otherwise killed. One that times out or
# has its temporary RDB file is spared, since it may be saving the only copy of some writes. Returns 0 only if
# Redis was closed after all.
end_failed_stop() { # after look_at_redis
  local by pids at left
  find_stopped_redis && { read -r at <"$run/stopped-at"; } 2>/dev/null && is_number "$at" || return 1
  case $shown$newline in *"MainPID=$pids$newline"*) ;; *) return 1 ;; esac
  time_until $((at + stop_limit))
  [ $left -le 0 ] || return 1
  refuse_writes
  # 124 is a timeout.
  case $? in 0) return 0 ;; 124) return 1 ;; esac
  [ ! -d "/proc/$pids/cwd/." ] || [ -e "/proc/$pids/cwd/temp-$pids.rdb" ] || signal_processes KILL
  return 1
}

# Sets $by and $pids from $run/stopped-redis. Returns 0 if it was the watchdog that stopped Redis.
find_stopped_redis() {
  by=''
  { read -r by pids <"$run/stopped-redis"; } 2>/dev/null
  [ "$by" = watchdog ]
}
# Empties that file. Returns non-zero if it cannot.
forget_stopped_redis() { [ ! -s "$run/stopped-redis" ] || true >"$run/stopped-redis"; }

# Logs each stop of Redis by the watchdog once, and returns 0. The loop calls it, since the output of the
# waker's processes does not reach the journal.
log_stopped_redis() {
  local by pids unit
  find_stopped_redis && [ "$pids" != "$logged_stop" ] && read -r unit <"$run/redis-unit" || return 0
  logged_stop=$pids
  log "Stopped Redis: another node may have taken over, and Redis could not be told to refuse writes. It is at maxclients, rejects the credentials or hangs, or redis-cli is broken." \
    "The controller starts it again. If the controller is lost and no other node is primary, run: systemctl stop $watch; systemctl start $unit; sh $0 take-over $group"
}
