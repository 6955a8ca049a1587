# Restarts the containers of a working unit that have exited, and counts the restarts of its program
# (docs/design/containers.md#restarts).
#
# Reads: $run, which only a node with systemd has, $policies (restart-policies.sh), and $record (container-record.sh),
#   whose file `restarts` has the line "COUNT CODE STARTED FINISHED": how often the program was restarted in this run of
#   the unit, and its last exit.

# Sets $restarted to a line "ID 0 NAME" for each container that it has tried to start, and returns 1 if there is none.
# Sets $program_exit to the last exit if nothing else of the unit was running.
restart_containers() { # LISTED COMMANDS MAINPID
  local pids is_down=yes exited found id pid name policy ended
  restarted='' program_exit=''
  # A local host has no permits, so a stop may have ended while this waited for the record.
  [ "$3" = 0 ] || grep -qs ') [^Z] ' "$root/proc/$3/stat" || return 1
  { [ "$3" = 0 ] && ! unit_processes "${record##*/}"; } || is_down=no
  exited=$(list_exited "$1")
  [ -n "$exited" ] || return 1
  found=$(match_containers "$1
$exited" "$2" working "$3" | grep '^[^#]' | grep -v ' group-redis$') || return 1
  for id in $(printf '%s\n' "$found" | cut -d' ' -f1); do
    case $1 in *"$id@;@"*) is_down=no ;; esac
  done
  while read -r id pid name policy; do
    # A container that still has its policy is left to the engine. One that never had any may be a one-off job.
    { [ "$pid $policy" = '0 no' ] && read_policy "$id" "$name" && ended=$(last_exit_of "$id"); } || continue
    [ "${policy%:*} ${ended%% *}" != 'on-failure 0' ] || continue
    # systemd may have begun to stop the unit since it was asked, and that stop may be why the container has exited.
    [ -z "${run-}" ] || [ "$(active_state)" = active ] || break
    ask_engine 3 start "$id" >/dev/null
    [ $is_down = no ] || program_exit=$ended
    restarted="$restarted$id 0 $name
"
  done <<END
$found
END
  [ -n "$restarted" ]
}

# Prints, like list_containers, the exited containers whose policies the host has.
list_exited() { # LISTED
  local id ids=''
  for id in $(find "$policies" -type f -exec cut -d' ' -f1 {} + 2>/dev/null); do
    case $1 in *"$id@;@"*) ;; *) ids="$ids $id" ;; esac
  done
  # The engine describes the others even if one has been removed.
  [ -z "$ids" ] || inspect_containers 3 $ids
}

# Prints "CODE STARTED FINISHED". Returns 1 unless the container has run and is not running.
last_exit_of() { # ID
  ask_engine 3 container inspect \
    --format '{{.State.Status}} {{.State.ExitCode}} {{json .State.StartedAt}} {{json .State.FinishedAt}}' "$1" |
    tr -d '"' | sed -En 's/^(exited|stopped) //p' | grep .
}

# Call this once the new processes are recorded. Until then the program looks down, which would count as another exit.
count_restart() { # LAST_EXIT
  local count=0 _
  { read -r count _ <"$record/restarts"; } 2>/dev/null
  echo "$((count + 1)) $1" >"$record/restarts.new" && mv -f "$record/restarts.new" "$record/restarts"
}

# A restart that has timed out may still be under way, and the engine does not list such a container yet.
stop_restarted() {
  local ids
  ids=$(awk 'NF == 3 && $2 == 0 { print $1 }' "$record/containers" 2>/dev/null)
  [ -z "$ids" ] || ask_engine 4 stop -t 1 $ids >/dev/null
}
