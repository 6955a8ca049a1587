# Starts and stops units.

permit() { # UNIT
  forget_exit "$1" && forget_restarts "$1" && { [ -d "$run/permits" ] || mkdir -p "$run/permits"; } || return 1
  true >"$run/permits/$1" || mv "$run/spare-$1" "$run/permits/$1"
} 2>/dev/null
withdraw() { # UNIT...
  local unit
  for unit; do
    shift
    [ ! -e "$run/permits/$unit" ] || set -- "$@" "$run/permits/$unit"
  done
  [ $# = 0 ] || rm -f "$@"
}

try_start() { # UNIT...
  said=$(systemd start -- "$@" 2>&1)
  code=$?
  look_at "$@"
}

# Kills what the units that are down have left behind. systemd is asked only about one that has processes and lacks the link of
# a running unit, so a usual start waits for no command.
clear_ended() { # UNIT...
  local unit real pids jobs loads actives results groups
  recall_jobs "$@"
  for unit in "$@" $jobs; do
    real_name "$unit"
    { [ ! -L "$root/run/systemd/units/invocation:$real" ] && unit_processes "$real"; } || continue
    look_at "$real"
    ! is_ended "${actives# }" || end_leftovers "$real"
  done
}

start_units() { clear_ended "$@"; start_as_found "$@"; } # UNIT...
# Redis starts this way: a process that its unit has lost track of may still have clients.
start_as_found() { # UNIT...
  local missing n unit word loads actives results groups said code jobs why unfit=''
  are_known "$@" || { look_at "$@" && need_loaded "$@"; }
  # A unit that must not start does not hold up the other programs.
  for unit; do
    shift
    if ! is_down_in_doubt "$unit" && { ! is_timer "$unit" || prepare_timer "$unit"; }; then set -- "$@" "$unit"; else unfit="$unit: $why"; fi
  done
  [ $# -gt 0 ] || refuse UnitNotStarted "$unfit"
  for unit; do permit "$unit" || unknown "cannot write to $run"; done
  recall_jobs "$@"
  allow_restarts "$@" $jobs
  # A gate that was left shut would hold a program for good.
  open_gates "$@"
  # What holds the clients' address need not wait for Redis any more.
  [ ! -e "$run/expects-address" ] || rm -f "$run/expects-address"
  case "$# $1" in '1 understudy-address-'*) ! start_address "$1" || return 0 ;; esac
  try_start "$@"
  missing=''
  note_loaded "$@"
  # One that has gone since: what was started beside it ends again.
  if [ -n "$missing" ]; then
    withdraw "$@"
    rm -f "$run/loaded/$missing"
    systemd stop -- "$@" $jobs >/dev/null 2>&1
    refuse UnknownUnit "$missing is not known to systemd here"
  fi
  # systemd counts starts, 5 in 10 s by default, and those that went well too.
  case "$results " in
    *' start-limit-hit '*)
      systemd reset-failed -- "$@"
      try_start "$@"
      ;;
  esac
  n=0
  for unit; do
    n=$((n + 1))
    nth $n $results
    # It has run, and exited without an error. The controller judges whether it does so too soon.
    [ "$word" != success ] || ! has_exited "$unit" || continue
    nth $n $actives
    case $word in
      active | reloading | refreshing) ;;
      inactive | failed)
        # 125 is from the timeout of uutils.
        case $code in 124 | 125) unknown "$unit is still starting" ;; esac
        withdraw "$unit"
        nth $n $results
        refuse UnitNotStarted "$unit: ${said:-it ended at once ($word), or one of its conditions is not met}"
        ;;
      *)
        # Between two starts by systemd itself (Restart=) the result of the last one stands.
        nth $n $results
        [ "$word" = success ] || refuse UnitNotStarted "$unit: it ended at once ($word), and systemd starts it again"
        unknown "$unit is still starting"
        ;;
    esac
  done
  [ -z "$unfit" ] || refuse UnitNotStarted "$unfit"
}

# Not those that wait behind their gates: they have done nothing yet, and go on waiting.
stop_units() { # UNIT...
  local kept='' has_containers=no n groups unit word loads actives results jobs pids
  for unit; do
    shift
    # systemd would stop the address only after the handover, which may be waiting for this command.
    case $unit in understudy-address-*) [ -e "$run/leaving" ] && release_address "$unit" && continue ;; esac
    is_behind_gate "$unit" || set -- "$@" "$unit"
  done
  [ $# -gt 0 ] || return 0
  case "$# $1" in '1 understudy-address-'*) ! release_address "$1" || return 0 ;; esac
  withdraw "$@"
  # Timers come before their jobs, so that no run begins in between.
  find_jobs "$@"
  set -- "$@" $jobs
  ! note_containers "$@" || has_containers=yes
  # The next copies wait for this, and a question to systemd takes as long as the stop. Units that run under their own names
  # need none: they have stopped when systemd has done the job and their control groups are empty.
  if each_has_processes "$@"; then
    systemd stop -- "$@" >/dev/null 2>&1 && [ $has_containers = no ] && ! unit_processes "$@" && return
  else
    look_at "$@"
    note_loaded "$@"
    kept=$groups
    # Also what is down already: a start of it may be queued.
    systemd stop -- "$@" >/dev/null 2>&1
  fi
  look_at "$@"
  n=0
  for unit; do
    n=$((n + 1))
    nth $n $actives
    is_ended "$word" || unknown "$unit is still stopping"
  done
  groups=$kept$groups
  [ $has_containers = no ] || stop_containers "$@"
  end_leftovers "$@"
  forget_jobs "$@"
}

# For whom nothing waits: a look shows how it ends. Its permit goes first, so that systemd does not start it again.
begin_stop() { # UNIT...
  local jobs
  withdraw "$@"
  find_jobs "$@"
  note_containers "$@" $jobs
  systemd stop --no-block -- "$@" $jobs 2>/dev/null || unknown 'systemd does not answer'
}
