# Takes the restart policy from a unit's stopped containers, which the engine would start at its own next start, and
# gives it back to one that turns out to run without the unit (docs/design/containers.md#restart-policies).
#
# `setup` and the local host use this file too, with the parts that container-record.sh names.
#
# Reads: $record (container-record.sh), $policies (restart-policies.sh) and $group_redis (container-redis.sh).

# Runs ACTION ID NAME POLICY VERDICT for each line of container-stopped.awk. COMMAND notes the unit in a copy of its
# record, so that a hanging engine delays no stop, and leaves no doubt. Returns 1 if the engine does not answer. Sets
# $has_answer to yes if it has answered.
each_stopped_container() { # ACTION COMMAND...
  local action="$1" unit_record="$record" record records found line status=0
  shift
  has_answer=no
  records=$(mktemp -d) || return 1
  record=$records/${unit_record##*/}
  mkdir "$record"
  cp "$unit_record/client" "$unit_record/redis" "$record" 2>/dev/null
  "$@"
  if [ ! -e "$record/open" ]; then :
  elif found=$(match_stopped_containers); then
    has_answer=yes
    printf '%s\n' "$found" | grep '^[^#]' | while read -r line; do "$action" $line; done
  else status=1
  fi
  rm -rf "$records"
  return $status
}
match_stopped_containers() {
  local listed
  listed=$(list_containers 10 --all --filter status=created --filter status=exited --filter status=running) || return 1
  # A machine may have collected thousands of stopped containers without a policy.
  listed=$(printf '%s\n' "$listed" | awk -F '@;@' '$3 != "0" || ($4 != "" && $4 != "no")')
  # A new container in the place of one that has run as the unit's is the unit's too.
  grep -rLs ' stopped$' "${policies-}" | sed 's|.*/|#had |' >"$record/history"
  grep -rls ' unclear stopped$' "${policies-}" | sed 's|.*/|#doubted |' >>"$record/history"
  match_containers "$listed" "$(cat "$record/clients" 2>/dev/null)" stopped
}

# Prints the path of the file with the unit's lines "#independent NAME". It outlasts a reboot.
independent_file() { echo "${policies:+${policies%/*}}/independent-containers/${record##*/}"; }

# Prints what it has done, and returns 1 if the engine does not answer. COMMAND is as for each_stopped_container.
check_policies() { # COMMAND...
  local independent has_answer
  independent=$(independent_file)
  each_stopped_container follow_verdict "$@" || return 1
  [ $has_answer = no ] || create_independent_file
}
create_independent_file() { mkdir -p "${independent%/*}" && true >>"$independent"; }
follow_verdict() { # ID NAME POLICY VERDICT
  case $4 in own) take_stopped_policy "$@" ;; independent) leave_to_engine "$@" ;; esac
}
leave_to_engine() { # ID NAME
  local policy
  create_independent_file
  grep -Fqsx "#independent $2" "$independent" || echo "#independent $2" >>"$independent"
  ! return_policy "$1" "$2" || echo "restored the restart policy $policy of the container $2, which runs without its unit"
}
take_stopped_policy() { # ID NAME POLICY
  local proof=stopped
  ! grep -Fqx "#had $2" "$record/history" || proof=''
  # An uninstallation needs the client to name the container.
  [ -e "$unit_record/client" ] || { mkdir -p "$unit_record" && cp "$record/client" "$unit_record"; }
  if take_policy "$1" "$2" "$3" $proof; then
    echo "took the restart policy $3 from the stopped container $2, so that its engine cannot start it"
  else
    echo "warning: the engine has not dropped the restart policy $3 of the stopped container $2, and may start it beside another copy. Create the container again without a restart policy"
  fi
}

# An ACTION. Prints "stopped-container UNIT NAME VERDICT ENGINE OPTION...", or "started-container UNIT NAME".
tell_stopped_container() { # ID NAME POLICY VERDICT
  local call
  case $4 in
    own | doubt) read -r call <"$record/client" && echo "stopped-container ${record##*/} $2 $4 $call" ;;
    started) echo "started-container ${record##*/} $2" ;;
  esac
}
