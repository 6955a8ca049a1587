# Takes the restart policy from a unit's stopped containers, which the engine would start at its own next start
# (docs/design/containers.md#restart-policies).
#
# `setup` and the local host use this file too, with the parts that container-record.sh names.
#
# Reads: $record (container-record.sh), $policies (restart-policies.sh) and $group_redis (container-redis.sh).

# Runs ACTION ID NAME POLICY VERDICT for each line of container-stopped.awk. COMMAND notes the unit in a copy of its
# record, so that a hanging engine delays no stop, and leaves no doubt. Returns 1 if the engine does not answer.
each_stopped_container() { # ACTION COMMAND...
  local action="$1" unit_record="$record" record records found line status=0
  shift
  records=$(mktemp -d) || return 1
  record=$records/${unit_record##*/}
  mkdir "$record"
  cp "$unit_record/client" "$unit_record/redis" "$record" 2>/dev/null
  "$@"
  if [ ! -e "$record/open" ]; then :
  elif found=$(match_stopped_containers); then
    printf '%s\n' "$found" | grep '^[^#]' | while read -r line; do "$action" $line; done
  else status=1
  fi
  rm -rf "$records"
  return $status
}
match_stopped_containers() {
  local stopped running
  # A machine may have collected thousands.
  stopped=$(list_containers 10 --all --filter status=created --filter status=exited) || return 1
  stopped=$(printf '%s\n' "$stopped" | awk -F '@;@' '$3 == "0" && $4 != "" && $4 != "no"')
  [ -n "$stopped" ] || return 0
  # One of these may be the group's Redis.
  running=$(list_containers) || return 1
  running=$(printf '%s\n' "$running" | awk -F '@;@' '$3 != "0"')
  # A new container in the place of one whose policy was taken is the unit's too.
  [ ! -d "${policies-}" ] || find "$policies" -type f | sed 's|.*/|#had |' >"$record/history"
  match_containers "$running
$stopped" "$(cat "$record/clients" 2>/dev/null)" stopped
}

# An ACTION. Prints what it has done.
take_stopped_policy() { # ID NAME POLICY VERDICT
  [ "$4" = own ] || return 0
  # An uninstallation needs the client to name the container.
  [ -e "$unit_record/client" ] || { mkdir -p "$unit_record" && cp "$record/client" "$unit_record"; }
  if take_policy "$1" "$2" "$3"; then
    echo "took the restart policy $3 from the stopped container $2, so that its engine cannot start it"
  else
    echo "warning: the engine has not dropped the restart policy $3 of the stopped container $2, and may start it beside another copy. Create the container again without a restart policy"
  fi
}

# An ACTION. Prints "stopped-container UNIT NAME VERDICT ENGINE OPTION...".
tell_stopped_container() { # ID NAME POLICY VERDICT
  local call
  read -r call <"$record/client"
  echo "stopped-container ${record##*/} $2 $4 $call"
}
