# Records the containers that a unit has started, and stops them. A container is a child of its engine, so the end of
# a unit's processes says nothing about it (docs/design/containers.md).
#
# The local host runs this file with only cgroups.sh, engine.sh, container-redis.sh, restart-policies.sh,
# container-restarts.sh, unclear-containers.sh, stopped-containers.sh and containers.sh. The caller must have turned off
# globbing with `set -f`.
#
# Reads: $root, and $record, the unit's folder, with these files:
#   clients     the commands of the clients that were seen since the engine's last answer
#   declared    the unit's own commands and scripts
#   asked       the commands whose containers are known
#   containers  a line "ID PID NAME [DOUBT [EXEC_IDS]]" for each of its running containers
#   history     the lines "#had", "#download" and "#ended" for container-owner.awk
#   redis       the lines "#group-redis" for container-redis.awk
#   found       the lines "#found" for container-owner.awk
#   programs    the IDs of the containers that its main process runs
#   gateless    exists if those cannot find the unit's gate
#   restarts    the restarts of its program (container-restarts.sh)
#   seen        the containers that may be its program (unclear-containers.sh)
#   doubt       "KIND [NAME]", if a kill of the recorded processes may not end the program
#   open        exists until the engine has confirmed that the stopped unit has no container

container_owner() {
  cat "$parts/units/container-redis.awk"
  cat "$parts/units/container-variables.awk"
  cat "$parts/units/container-calls.awk"
  cat "$parts/units/container-named.awk"
  cat "$parts/units/container-older.awk"
  cat "$parts/units/container-stopped.awk"
  cat "$parts/units/container-owner.awk"
}
open_record() { { [ -d "$record" ] || mkdir -p "$record"; } && true >"$record/open"; }

find_clients() { # PID...: $clients, those that are an engine's client
  local pid name engine
  clients=''
  for pid; do
    ! { read -r name <"$root/proc/$pid/comm"; } 2>/dev/null || ! engine_of "$name" || clients="$clients $pid"
  done
}

# A stop ends the clients, so this comes before it. Returns 1 if there is no room for the record.
note_clients() { # PID...
  local pid clients name engine stat command environment ids folder project
  find_clients "$@"
  for pid in $clients; do
    { read -r name <"$root/proc/$pid/comm" && read -r stat <"$root/proc/$pid/stat"; } || continue
    environment=$(tr '\0' '\n' <"$root/proc/$pid/environ")
    ids=$(ids_of "$pid")
    folder=$(readlink "$root/proc/$pid/cwd" | tr ' ' '?')
    # This comes last. A client that has exited meanwhile has no command, and its environment would lack the socket.
    command=$(tr '\0\n' '  ' <"$root/proc/$pid/cmdline")
    { [ -n "$command" ] && engine_of "$name"; } || continue
    open_record || return 1
    project=$(printf '%s\n' "$environment" | sed -n 's/^COMPOSE_PROJECT_NAME=//p')
    set -- ${stat##*) }
    printf '#client %s %s %s\n' "${20}" "${project:--}" "$folder/ $name ${command#* }" >>"$record/clients" || return 1
    set -- ${command#* }
    # conmon has other options, and less of the environment.
    [ "$name" != conmon ] || { set -- && ! grep -qs '^podman' "$record/client"; } || continue
    printf '%s\n' "$environment" | save_client "$engine" "$ids" "$@"
  done
  return 0
} 2>/dev/null

# A client that starts a detached container exits too soon to be seen. So the unit's commands and scripts supply names
# to ask the engine about. BEGAN is the uptime of the unit's start in hundredths of a second, or 0. TEXT is from
# unit_text, and ENVIRONMENT has a variable to a line. IDS are as in `client`, if the unit has a user of its own.
note_declared() { # BEGAN FOLDER TEXT ENVIRONMENT [IDS]
  local text call
  text="#unit $1 $(printf '%s' "$2" | tr ' ' '?')/
$3"
  call=$(first_call "$text")
  [ -n "$call" ] || { rm -f "$record/declared"; return 0; }
  open_record && printf '%s\n' "$text" >"$record/declared" || return 1
  [ -e "$record/client" ] || printf '%s\n' "$4" | save_client "${call%% *}" "${5-}" ${call#* }
}
# Prints "ENGINE ARGUMENT..." of the first command in the text that runs something in a container.
first_call() { # TEXT
  printf '%s\n' "$1" | grep -Eiq 'docker|podman|nerdctl' || return 0
  printf '%s\n' "$1" | awk -v task=first_call "$(container_owner)"
}

# Runs the command while no other changes the record.
with_record() { # COMMAND...; if it fails, $why may have the reason
  why='its container engine has not answered yet'
  { flock -w 7 8 && "$@"; } 8>>"$record/lock"
}

# Updates the record from the engine's answer, and returns 1 without one. STATE is that of the unit: "working" if it
# should run its containers, "down" if it has no process, and otherwise "busy".
track_containers() { # STATE [MAINPID]
  local commands listed found up restarted='' program_exit=''
  [ "$1" = working ] || rm -f "$record/gateless" "$record/restarts"
  # A stop may add to `clients` meanwhile.
  [ ! -e "$record/clients" ] || { mv -f "$record/clients" "$record/taken" && cat "$record/taken" >>"$record/pending"; }
  commands=$(sort -u "$record/pending" 2>/dev/null)
  listed=$(list_containers) || { note_no_answer $? "$commands"; return 1; }
  if [ "$1" = working ] && restart_containers "$listed" "$commands" "${2:-0}"; then
    listed=$(list_containers) || { note_no_answer $? "$commands"; return 1; }
  fi
  [ "$1" != down ] || settle_unclear "$listed" || return 1
  found=$(match_containers "$listed" "$commands" "$@") || return 1
  printf '%s\n' "$found" | grep '^#group-redis ' >"$record/redis"
  printf '%s\n' "$found" | grep '^#found ' >"$record/found"
  printf '%s\n' "$found" | sed -n 's/^#program //p' >"$record/programs"
  found=$(printf '%s\n' "$found" | grep '^[^#]' | while read -r line; do adopt_container $line; done)
  found=$(keep_containers "$found" "$restarted" | sed '/^#/d')
  read -r up _ <"$root/proc/uptime"
  note_history "$found" "$commands" "${up%.*}"
  note_unclear "$found" "$1" "${up%.*}"
  printf '%s' "${found:+$found
}" >"$record/containers.new" && mv -f "$record/containers.new" "$record/containers" || return 1
  [ -z "$program_exit" ] || count_restart "$program_exit"
  # A client without a container may still be downloading its image.
  if [ -n "$found" ] || [ -z "$commands" ]; then
    { printf '%s\n' "$commands" && cat "$record/declared"; } 2>/dev/null >"$record/asked"
  fi
  rm -f "$record/pending" "$record/taken"
  [ -n "$found" ] || [ "$1" != down ] || close_record
  note_doubt "$(printf '%s\n' "$found" | awk 'NF > 3 { print $4, $3; exit }')"
}
# A question from before the stop may still open the record again, for the run that has ended.
close_record() {
  sed -n 's/^#unit /#ended /p' "$record/declared" >"$record/history" 2>/dev/null
  rm -f "$record/open"
}
# Prints the output of container-owner.awk, and changes nothing. The STATE "stopped" selects that task.
match_containers() { # LISTED COMMANDS STATE [MAINPID]
  local up main_began unclear_file task=''
  find_unclear_file
  [ "$3" != stopped ] || task=stopped
  read -r up _ <"$root/proc/uptime"
  main_began=$(sed 's/.*) //' "$root/proc/${4:-0}/stat" 2>/dev/null | cut -d' ' -f20)
  {
    printf '%s\n' "$1" | sed -n 's/^./#container &/p'
    describe_processes "$1"
    describe_redis
    list_recorded
    cat "$(independent_file)" || echo '#first-check'
    sed 's/^/#/' "$unclear_file"
    cat "$record/redis" "$record/found" "$record/history" "$record/declared"
    printf '%s\n' "$2"
  } 2>/dev/null | awk -v boot="$(($(date +%s) - ${up%.*}))" -v state="$3" -v main_began="$main_began" \
    -v uptime="${up%.*}" -v task="$task" "$(container_owner)"
}
# The number of names is limited, since each container without a name gets a new one.
note_history() { # FOUND COMMANDS UPTIME
  { cat "$record/history"; head -n 1 "$record/declared"; printf '%s\n' "$1" "$2"; } 2>/dev/null | awk -v now="$3" '
    $1 == "#unit" { run = $2 }
    $1 == "#had" { line[$2] = $0; names++ }
    $1 == "#download" || $1 == "#ended" { line[$1] = $0 }
    $1 == "#client" && / (pull|build|run|up)( |$)/ { line["#download"] = "#download " $2 " " now }
    /^[0-9a-f]/ && $4 != "shared" && $4 != "unclear" && (names < 100 || $3 in line) { line[$3] = "#had " $3 " " run }
    END { for (key in line) print line[key] }' >"$record/history.new" && mv -f "$record/history.new" "$record/history"
}
# For a unit behind its shut gate, after track_containers. Only the containers of the main process are evidence: beside
# any other process, they may be the helpers of a program that is still loading.
note_missing_gate() {
  local ids
  ids=$(cat "$record/programs")
  if [ -n "$ids" ] && lack_gate_variable $ids; then true >"$record/gateless"; else rm -f "$record/gateless"; fi
}
note_doubt() { if [ -n "$1" ]; then echo "$1" >"$record/doubt"; else rm -f "$record/doubt"; fi; } # TEXT

# Prints "#own LINE" for each container of this unit, and "#taken LINE" for those of the group's other units.
list_recorded() {
  local file kind
  set +f
  set -- "${record%/*}"/*/containers
  set -f
  for file; do
    kind=taken
    [ "$file" != "$record/containers" ] || kind=own
    [ ! -e "$file" ] || sed "s/^/#$kind /" "$file"
  done
}

# Without an answer, only the containers of a command that the engine was never asked about are in doubt.
note_no_answer() { # STATUS COMMANDS
  local doubt
  printf '%s' "${2:+$2
}" >"$record/pending"
  doubt=$(awk 'NF > 3 { print $4, $3; exit }' "$record/containers" 2>/dev/null)
  : >>"$record/asked"
  # The line "#unit 0" belongs to a unit that has not run.
  if { printf '%s\n' "$2" && grep -s '^#unit [1-9]' "$record/declared"; } | grep . | grep -vxFqf "$record/asked"; then
    doubt=engine
  fi
  [ "$1" = 137 ] || ! has_no_containers || doubt=''
  note_doubt "$doubt"
}

# Prints the container's line for the record. An engine applies a restart policy after a kill and after a reboot, when
# the program may run elsewhere. So the policy moves from the engine to $policies.
adopt_container() { # ID PID NAME POLICY [EXEC_IDS]
  local doubt='' policy
  if [ $# = 5 ]; then
    echo "$1 0 $3 shared $5"
    return
  elif [ "$4" = unclear ]; then
    echo "$1 0 $3 unclear"
    return
  elif [ "$4" = group-redis ] || [ "$4" = unknown-redis ]; then
    # It may have been recorded while its entry point ran.
    return_policy "$1" "$3"
    # The first line tells keep_containers to drop it. The second has no process for the watchdog to kill.
    if [ "$4" = group-redis ]; then echo "#$1 $2 $3"; else echo "$1 0 $3 redis"; fi
    return
  elif [ "$4" = replaced ]; then
    rm -f "$policies/$3"
    ask_engine 4 stop -t 1 "$1" >/dev/null && echo "#$1 $2 $3" && return
  elif [ "$4" != no ]; then
    take_policy "$1" "$3" "$4" || doubt=' restarts'
  else
    confirm_policy "$1" "$3"
  fi
  is_container_process "$2" "$1" || was_local "$1" "$2" || has_just_exited "$1" || doubt=' remote'
  echo "$1 $2 $3$doubt"
}
# Podman goes on listing a container whose monitor was killed with it.
was_local() { grep -Eqsx "$1 $2 [^ ]+( restarts)?" "$record/containers"; } # ID PID
# An engine lists a container for a moment after its process has exited.
has_just_exited() { # ID
  sleep 0.3
  [ "$(ask_engine 3 container inspect --format '{{.State.Running}}' "$1")" = false ]
}

# Prints FOUND, and the containers that the engine has not listed but that must stay: those that were just restarted, and
# the recorded ones whose process lives.
keep_containers() { # FOUND RESTARTED
  local id pid name _
  [ -z "$1" ] || printf '%s\n' "$1"
  printf '%s' "$2" | while read -r id pid name; do
    case $1 in *"$id "*) ;; *) echo "$id $pid $name" ;; esac
  done
  [ ! -e "$record/containers" ] || while read -r id pid name _; do
    case $1$2 in *"$id "*) continue ;; esac
    ! is_container_process "$pid" "$id" || echo "$id $pid $name"
  done <"$record/containers"
}

# Stops the containers of a unit that is down. Returns 1, with the reason in $why, if its program may still run.
end_containers() {
  local ids pids='' doubt='' name='' _
  why=''
  [ -e "$record/open" ] || return 0
  stop_restarted
  if track_containers down && ids=$(awk '$4 !~ /^(shared|redis|unclear)$/ { print $1 }' "$record/containers") && [ -n "$ids" ]; then
    ask_engine 4 stop -t 1 $ids >/dev/null
    # An engine may refuse this only while the container runs.
    ! grep -q ' restarts$' "$record/containers" || ask_engine 3 update --restart=no $ids >/dev/null
    track_containers down
  fi
  # The engine may hang.
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    pids=''
    recorded_processes "$record"
    [ -n "$pids" ] || break
    signal_processes KILL
    sleep 0.05
  done
  ! read_doubt || { set -- $doubt && doubt=$1 name=${2-}; }
  case $doubt:$pids in
    :) return 0 ;;
    engine:*) why='its container engine does not answer, so its container may still run' ;;
    shared:*) why="its command still runs in the container $name, which is not its own" ;;
    redis:*) why="its container $name runs a Redis that may be the group's, so it was left running" ;;
    unclear:*) why=$(tell_unclear) ;;
    *) why="its container${name:+ $name} has not stopped" ;;
  esac
  return 1
}
