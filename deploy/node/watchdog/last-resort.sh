# Stops a primary that may have been replaced and cannot be made to refuse writes (docs/design/fencing.md#the-watchdog).
#
#   $run/redis-unit     the unit of Redis, from the last renewal
#   $run/stopped-redis  who has stopped Redis, and its processes. Emptied once another Redis has started
#   $run/stopped-at     when

# Redis cannot be asked, and a standby must stay up: its lease expires whenever the controller is away. Needs $units.
may_be_primary() {
  local own_user primary='' fence redis_port named_peers unit suspended
  read_record
  [ "$primary" != - ] || return 0
  for unit in $units; do [ ! -e "$run/permits/$unit" ] || is_behind_gate "$unit" || return 0; done
  find_suspended
}

# Whether no other node can be promoted for now: a replica still hears this primary, or no controller could promote one.
# The peers are asked side by side, so that a dead one costs no more time.
is_unrivalled() {
  local peer peer_seconds=1
  case $(for peer in $(IFS=,; echo $peers); do judge_peer "$peer" & done) in
    *follower*) ;;
    '' | *rival*) return 1 ;;
  esac
}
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

# systemd is asked before the last attempt, which a Redis that has only just started will then answer. Fails if that does.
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
look_at_redis() { shown=$(systemd show --property=LoadState,ActiveState,MainPID -- "$1"); } # UNIT: $shown

# The stop job keeps systemd from restarting Redis. It waits for the units that stop first, so the signal goes ahead of it.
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

# A Redis that cannot save gives up its stop, and accepts writes again. One that is silent or has its temporary file may
# still be saving the only copy of some writes. Fails unless Redis has been closed after all.
end_failed_stop() { # after look_at_redis
  local by pids at left
  find_stopped_redis && { read -r at <"$run/stopped-at"; } 2>/dev/null && is_number "$at" || return 1
  case $shown$newline in *"MainPID=$pids$newline"*) ;; *) return 1 ;; esac
  time_until $((at + stop_limit))
  [ $left -le 0 ] || return 1
  refuse_writes
  case $? in 0) return 0 ;; 124) return 1 ;; esac
  [ ! -d "/proc/$pids/cwd/." ] || [ -e "/proc/$pids/cwd/temp-$pids.rdb" ] || signal_processes KILL
  return 1
}

# Fails unless the watchdog has stopped Redis.
find_stopped_redis() { # $by and $pids
  by=''
  { read -r by pids <"$run/stopped-redis"; } 2>/dev/null
  [ "$by" = watchdog ]
}
forget_stopped_redis() { [ ! -s "$run/stopped-redis" ] || true >"$run/stopped-redis"; }
# For the loop, since the waker's processes have no journal.
log_stopped_redis() {
  local by pids unit
  find_stopped_redis && [ "$pids" != "$logged_stop" ] && read -r unit <"$run/redis-unit" || return 0
  logged_stop=$pids
  log "Stopped Redis: another node may have taken over, and Redis could not be told to refuse writes. It is at maxclients, rejects the credentials or hangs, or redis-cli is broken." \
    "The controller starts it again. If the controller is lost and no other node is primary, run: systemctl stop $watch; systemctl start $unit; sh $0 take-over $group"
}
