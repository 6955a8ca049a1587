# Asks systemd for what a probe reports of Redis, the programs and the watchdog.
#
# Two things are called a job. A timer's job is the service that it triggers (units/timers.sh), as in
# $job_blocks and look_at_jobs. A systemd job is a queued start or stop, as in Job=, $job and $has_job.
#
# Reads: $run, $watch (the watchdog's unit), $gate_properties (units/loaded-gate.sh), $newline.
# Sets: $shown_properties, $left_lines, and these:
#   $blocks        for the reply: a line "unit INDEX" for each unit, then lines like "ActiveState=active".
#                  Redis is unit 0
#   $job_blocks    the same with "job INDEX" for the timers' jobs, then perhaps "queued-stops 812 815"
#   $mains         the main PID of each unit, or 0 without one: " 640 702 0"
#   $environments  each unit's Environment lines, for look_at_gates (units/gates.sh). An empty line separates
#                  two units, and each begins with a line "-" so that none is empty
#   $watches       yes if the watchdog is active
#   $watch_pid     its PID, 0 without a process, or "unknown" if systemd shows none
# Borrows: `nth N WORD...` (systemd.sh) sets $word to the Nth word, unit_processes (units/cgroups.sh) sets
#   $pids to a unit's processes, and add_last_exit (units/exits.sh) adds to $blocks.

shown_properties=Id,LoadState,ActiveState,SubState,Result,Job,NRestarts,UnitFileState,Restart,MainPID,TasksCurrent,ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic,InactiveEnterTimestampMonotonic,TimeoutStopUSec,Type,RemainAfterExit,ExecMainCode,ExecMainStatus,WantedBy

# Sets the variables listed above. Exits with the verdict "unknown" if systemd does not answer.
ask_for_states() { # REDISUNIT UNIT...
  local names="$*" count=$# properties shown line word n=0 main=0 timers='' real='' active='' left_lines
  local job='' has_job=no
  properties=$shown_properties
  ! has_warm_units || properties=$properties,$gate_properties
  case "$names " in *'.timer '*) properties=$properties,Unit ;; esac
  shown=$(systemd show --property=$properties -- $names "$watch") || unknown 'systemd does not answer'
  watches=no watch_pid=unknown mains='' environments=-$newline
  blocks="unit 0$newline"
  # An empty line ends the properties of unit $n. The watchdog comes last.
  while IFS= read -r line; do
    if [ -z "$line" ]; then
      if [ $n != 0 ]; then
        nth $((n + 1)) $names
        add_last_exit "$word"
        look_for_leftovers "$word" "$real" "$active"
        blocks=$blocks$left_lines
        case $job in [1-9]*) ! is_ended "$active" || has_job=yes ;; esac
      fi
      # A timer has no MainPID.
      mains="$mains $main" main=0
      n=$((n + 1)) environments=$environments$newline-$newline
      [ $n -ge $count ] || blocks="${blocks}unit $n$newline"
    elif [ $n -lt $count ]; then
      case $line in
        # These may hold secrets, and stay on the node.
        Environment* | UnsetEnvironment=*) environments=$environments$line$newline ;;
        *) blocks=$blocks$line$newline ;;
      esac
      case $line in
        Id=*) real=${line#*=} ;;
        ActiveState=*) active=${line#*=} ;;
        Job=*) job=${line#*=} ;;
        MainPID=?*) main=${line#*=} ;;
        Unit=*) nth $((n + 1)) $names && is_timer "$word" && timers="$timers $n/$word/${line#*=}" ;;
      esac
    else
      # One that is being started again and again watches nothing.
      case $line in ActiveState=active) watches=yes ;; MainPID=*) watch_pid=${line#*=} ;; esac
    fi
  done <<END
$shown
END
  look_at_jobs $timers
  # A systemd job decides only whether a stopped program counts as starting. A crash of Redis must not wait
  # for this call.
  case $has_job$job_blocks in yes* | *"${newline}Job="[1-9]*) list_queued_stops ;; esac
}

# Adds "queued-stops" and the numbers of systemd's stop jobs to $job_blocks. A unit's Job= has only the
# number, which may be that of a start or a stop.
list_queued_stops() {
  local id type stops=''
  while read -r id _ type _; do
    [ "$type" != stop ] || stops="$stops $id"
  done <<END
$(systemd list-jobs --no-legend --full)
END
  job_blocks="${job_blocks}queued-stops$stops$newline"
}

# Sets $left_lines to more properties for a stopped unit that still has processes, and otherwise empties it.
# systemd counts tasks only where there is a pids controller. The later of two lines counts.
look_for_leftovers() { # UNIT REAL_NAME ACTIVESTATE
  local pids
  left_lines=''
  { is_ended "$3" && unit_processes "${2:-$1}"; } || return 0
  # If UNIT is an alias, its control group has the real name. $run/real-name-UNIT keeps that for real_name
  # (units/cgroups.sh), so that a stop finds these processes. An existing file is kept up to date.
  [ "$1" = "$2" ] && [ ! -e "$run/real-name-$1" ] || echo "$2" 2>/dev/null >"$run/real-name-$1"
  set -- $pids
  left_lines="TasksCurrent=$#${newline}Leftovers=yes$newline"
}
