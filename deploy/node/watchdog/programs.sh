# Stops the programs of a node whose lease has expired. Finding and killing their processes takes shell builtins only.

# The cgroup of a unit that the spec names by an alias has the unit's real name.
learn_aliases() { # UNIT...: $aliases, as ALIAS/NAME
  local ids id
  [ $# -gt 0 ] || return 0
  ids=$(systemd show --property=Id -- "$@") || return 1
  aliases=''
  for id in $ids; do
    case $#$id in [1-9]*Id=?*) ;; *) return 0 ;; esac
    [ "$1" = "${id#Id=}" ] || aliases="$aliases $1/${id#Id=}"
    shift
  done
}
program_processes() { # UNIT...: $pids
  local pair
  for pair in $aliases; do
    case " $* " in *" ${pair%/*} "*) set -- "$@" "${pair#*/}" ;; esac
  done
  unit_processes "$@"
}

# systemd is asked only if no process is left, so it cannot delay a kill.
find_running() { # UNIT...: $running; fails if there is none
  local unit pids line
  running=''
  for unit; do ! program_processes "$unit" || running="$running $unit"; done
  [ -n "$running" ] || for line in $(systemd show --property=ActiveState -- "$@"); do
    case $#$line in [1-9]*ActiveState=*) ;; *) continue ;; esac
    is_ended "${line#*=}" || running="$running $1"
    shift
  done
  [ -n "$running" ]
}

# Fails if systemd has not accepted the stop.
request_stop() { # UNIT...
  local pids
  within "$permit_patience" withdraw "$@"
  systemd stop --no-block -- "$@"
  # 5: one of them is not loaded.
  case $? in 0 | 5) return 0 ;; esac
  forbid_restarts "$@"
  ! program_processes "$@" || signal_processes TERM
  return 1
}
kill_programs() { # UNIT...
  local pids _
  # A process may fork between the listing and the signal.
  for _ in 1 2 3 4 5; do ! program_processes "$@" || signal_processes KILL; done
  systemd kill -s KILL -- "$@"
}

# A unit's stop commands may go on long after its program was killed. Only a unit that the last call has not killed is
# news, since the controller takes a late stop for an overlap.
has_new_run() { # UNIT...
  local unit
  for unit; do case "$killed " in *" $unit "*) ;; *) return 0 ;; esac; done
  return 1
}

stop_programs() { # KILL_AT UNIT...; KILL_AT in hundredths of a second. Sets $stop_accepted and $killed.
  local kill_at="$1" unit running jobs
  shift
  # It may have been installed again since the watchdog started.
  read_conf
  for unit; do
    shift
    is_behind_gate "$unit" || set -- "$@" "$unit"
  done
  [ $# -gt 0 ] || return 0
  has_time 1 || note_suspended "$@"
  [ "$stop_accepted" != no ] || track_in_background "$@"
  recall_jobs "$@"
  set -- "$@" $jobs
  # Units that are down are stopped once, too: a start may be queued.
  find_running "$@" || [ "$stop_accepted" = no ] || { killed='' && return 0; }
  ! has_time 1 || return 0
  if has_new_run $running; then
    note ended "$up$running"
    log "Stopped$running: this node's lease has expired and no replica is connected to its Redis, so another node may have taken over." \
      "They start again when the controller is back, or when every other node replicates from this one. If the controller is lost and no other node runs them, run: sh $0 take-over $group"
  fi
  stop_accepted=yes
  within "$stop_patience" request_stop "$@" || stop_accepted=no
  while find_running "$@" && ! has_time 1; do
    hundredths "$up"
    [ "$hundredths" -lt "$kill_at" ] || { kill_programs "$@"; break; }
    pause 0.2
  done
  killed=$running
}
