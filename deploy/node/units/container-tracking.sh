# Keeps the record of each unit's containers (container-record.sh) on a node with systemd: for probes, stops and the
# watchdog. Nothing here starts a process on a machine without a container engine. With one, a unit's commands are read
# in the background: for each of its starts, and for each check of its stopped containers.
#
# Reads: $root, $run, $lib, and $mains (probe/states.sh).
# Sets: $container_lines for the reply to a probe, as "container INDEX DOUBT [NAME]", "gateless-container INDEX" and
#   "restarted-container INDEX up|down COUNT CODE STARTED FINISHED" (container-restarts.sh).

enter_record() { # UNIT: $real, $record, $policies and $engine_path
  real_name "$1"
  record=$run/containers/$real policies=$lib/restart-policies
  find_engine_path
}
# Sets $group_redis. The lease's port comes first, since an edit of the spec changes it without a new installation.
expect_own_redis() {
  local unit='' port reach=network
  find_redis_unit
  if { read -r _ _ port _ <"$run/terms"; } 2>/dev/null; then
    has_remote_peer || reach=loopback
  else
    port=$(sed -n 's/^port //p' "$root/etc/understudy/$group.conf" 2>/dev/null)
  fi
  expect_redis "$unit" "${port:--}" $reach
}

# The engine is asked when a unit's processes change. Since a container may come later, as after a download of its
# image, that is repeated with a backoff of up to 30 s.
look_at_containers() { # REDISUNIT UNIT...
  local n=0 unchecked='' unit service jobs word doubt real record policies engine_path
  container_lines=''
  has_engine || return 0
  shift
  for unit; do
    n=$((n + 1))
    case $unit in understudy-address-*) continue ;; esac
    allowed unit "$unit" || continue
    nth $((n + 1)) $mains 0
    jobs=$unit
    ! is_timer "$unit" || recall_jobs "$unit"
    for service in $jobs; do
      enter_record "$service"
      ! is_tracking_due "$unit" "$word" || detach beside_probes track_unless_busy "$service" "$unit"
      ! is_policy_check_due "$unit" || unchecked="$unchecked $unit"
      ! read_doubt || container_lines="${container_lines}container $n $doubt$newline"
      [ ! -e "$record/gateless" ] || container_lines="${container_lines}gateless-container $n$newline"
      [ "$service" != "$unit" ] || report_restarts $n
    done
  done
  # One after the other: all units are due at the same time, and their clients would fill every core.
  [ -z "$unchecked" ] || detach beside_probes take_stopped_policies $unchecked
}
# The processes show at once whether the program is down again, while the engine is asked with a backoff.
report_restarts() { # INDEX
  local restarts pids state=down
  { read -r restarts <"$record/restarts"; } 2>/dev/null || return 0
  # A container in doubt may run without a process on this machine.
  if [ -e "$record/doubt" ] || unit_processes "$real"; then state=up; fi
  container_lines="${container_lines}restarted-container $1 $state $restarts$newline"
}
# A start resets the count, as it does systemd's own.
forget_restarts() { # UNIT
  local real
  real_name "$1"
  [ ! -e "$run/containers/$real/restarts" ] || rm -f "$run/containers/$real/restarts" "$run/tracked-$real"
}
is_tracking_due() { # UNIT MAINPID
  local pids clients state seen='' changed=0 due=0 now="${up%.*}"
  unit_processes "$real"
  find_clients $pids
  pids=''
  recorded_processes "$record"
  state="$2,$clients,$pids,"
  [ ! -e "$run/permits/$1" ] || state=${state}permitted
  # The next answer may already remove a new doubt.
  [ ! -e "$record/doubt" ] || state=$state,doubt
  { read -r changed due seen <"$run/tracked-$real"; } 2>/dev/null
  if [ "$state" != "$seen" ]; then changed=$now; elif [ ! -e "$record/open" ] || [ "$now" -lt "$due" ]; then return 1; fi
  due=$((now - changed < 30 ? 2 * now - changed + 1 : now + 30))
  { [ -d "$run" ] || mkdir -p "$run"; } && note "tracked-$real" "$changed $due $state"
}

# Probes have a raised priority, at which the engine's clients would compete with them and with Redis.
beside_probes() { # COMMAND...
  local self _
  # By exec: otherwise the shell keeps a copy of stdout, and the reply does not end.
  exec </dev/null >/dev/null 2>&1 9>&-
  read -r self _ </proc/self/stat && renice 0 -p "$self"
  "$@"
}
# A stop waits for the record behind every question that is queued. So a later probe asks instead.
track_unless_busy() { # SERVICE UNIT
  if flock -n 7; then track_service "$@"; else rm -f "$run/tracked-$real"; fi
} 7>>"$run/tracking-$real"
# UNIT is the service itself, or its timer.
track_service() { # SERVICE UNIT
  local pids state=down id active main_pid began folder text variables ids real record policies engine_path group_redis
  local unclear_file
  enter_record "$1"
  ! unit_processes "$real" || note_clients $pids
  read_commands "$1" || return 1
  [ "$real" = "$id" ] || { note "real-name-$1" "$id" && enter_record "$1"; }
  # A timer's job may restart containers that are not its own, so only its clients count.
  [ "$1" != "$2" ] || update_declared
  [ -e "$record/open" ] || { forget_unclear; return 0; }
  is_ended "$active" || state=busy
  [ "$active" != active ] || state=working
  expect_own_redis
  with_record track_if_permitted $state "$2" "$main_pid"
}
# After read_commands. systemd forgets the start of a stopped unit, while the record still needs it. So a stopped unit's
# commands are noted again only if an edit may have named the container that was unclear.
update_declared() {
  if [ "$began" = 0 ] && [ -e "$record/declared" ]; then
    has_had_unclear || return 0
    began=$(awk '$1 == "#unit" { print $2 }' "$record/declared")
  fi
  note_declared "${began:-0}" "$folder" "$text" "$variables" "$ids"
}
# A stop withdraws the permit before it waits for the record, so no container is restarted after it.
track_if_permitted() { # STATE UNIT MAINPID
  [ "$1" != working ] || [ -e "$run/permits/$2" ] || set -- busy "$2" "$3"
  track_containers "$1" "$3" || return 1
  [ "$1" != working ] || ! is_behind_gate "$2" || note_missing_gate
}

# No process shows that somebody has created or stopped a container. A unit that uses no engine may be changed to use one.
is_policy_check_due() { # UNIT
  local last='' seconds=300 now="${up%.*}"
  ! is_timer "$1" || return 1
  [ ! -e "$record/client" ] || seconds=30
  { read -r last <"$run/policies-checked-$real"; } 2>/dev/null
  [ -z "$last" ] || [ "$now" -ge $((last + seconds)) ] || return 1
  { [ -d "$run" ] || mkdir -p "$run"; } && note "policies-checked-$real" "$now"
}
# Prints a line for each container. A timer's job may start containers that are not its own.
take_stopped_policies() { # UNIT...
  local unit real record policies engine_path group_redis
  has_engine || return 0
  expect_own_redis
  for unit; do
    ! is_timer "$unit" || continue
    enter_record "$unit"
    check_policies note_service "$unit" ||
      echo "warning: the container engine of $unit does not answer. When it starts, it may start the unit's containers by their restart policies"
  done
}

# At a shutdown, no probe may follow the stop of a unit, which shows which of its unclear containers is the program.
await_unclear_stops() { # UNIT...
  local unit real record policies engine_path unclear_file tries=40
  for unit; do
    enter_record "$unit"
    has_had_unclear || continue
    while [ $((tries -= 1)) -gt 0 ] && ! is_ended "$(active_state)" && systemd list-jobs --no-legend -- "$real" | grep -q .; do
      sleep 0.5
    done
    track_service "$unit" "$unit"
  done
}

installed_units() { printf '%s' "$conf" | sed -n '/^unit understudy-address-/d; s/^unit //p'; }
# Does the probes' check while no controller runs. The unit of install/policies.sh runs this.
watch_policies() {
  local unit up real record policies engine_path
  while sleep 30; do
    read_conf
    uptime_now
    for unit in $(installed_units); do
      enter_record "$unit"
      ! is_policy_check_due "$unit" || take_stopped_policies "$unit"
    done
  done
}

# True, with $why, if the unit is down while its program may still run in a container.
is_down_in_doubt() { # UNIT
  local real record policies engine_path doubt loads actives results groups
  enter_record "$1"
  read_doubt || return 1
  look_at "$real"
  is_ended "${actives# }" && why='its earlier copy may still be running in a container'
}

# For the watchdog: a unit may have restarted since the last probe.
track_in_background() { # UNIT...
  local unit service jobs
  has_engine || return 0
  for unit; do
    jobs=$unit
    ! is_timer "$unit" || recall_jobs "$unit"
    for service in $jobs; do detach track_service "$service" "$unit" </dev/null >/dev/null 2>&1; done
  done
}

# Call this before the units stop. Returns 0 if one of them may have a container.
note_containers() { # UNIT...
  local unit pids real record policies engine_path doubt status=1
  has_engine || return 1
  for unit; do
    enter_record "$unit"
    # A reboot clears the record, but not the doubt about an unclear container.
    if [ ! -e "$record/open" ] && read_doubt; then
      track_service "$unit" "$unit" >/dev/null 2>&1 || [ -e "$record/open" ] || unknown 'systemd does not answer'
    fi
    ! unit_processes "$real" || note_clients $pids || unknown "cannot write to $run"
    [ ! -e "$record/open" ] || status=0
  done
  return $status
}
# Exits with "unknown" unless the containers of these units, which are down, have ended. Several stop side by side.
stop_containers() { # UNIT...
  local unit real record policies engine_path group_redis reasons
  expect_own_redis
  reasons=$(
    for unit; do
      enter_record "$unit"
      [ -e "$record/open" ] || continue
      { with_record end_containers || echo "$unit has stopped, but $why"; } 9>&- &
    done
    wait
  )
  [ -z "$reasons" ] || unknown "${reasons%%"$newline"*}"
}
