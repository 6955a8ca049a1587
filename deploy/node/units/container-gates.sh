# Keeps a warm program from starting on a standby if its container cannot wait at the gate: it would work there.
#
# The search of containers.sh is too slow for each probe. So it runs before a start on a standby, and
# $run/gateless-UNIT marks a unit that has failed it. The file holds the uptime at which a probe starts another search.

# Returns 0 if the unit starts no container, or only those that can wait. A unit that cannot be read stays marked.
check_container_gate() { # UNIT
  local faults
  if faults=$(service_faults "$1" 9>&-); then
    case $newline$faults in *"${newline}gateless"*) ;; *) rm -f "$run/gateless-$1"; return 0 ;; esac
  else
    [ -e "$run/gateless-$1" ] || unknown 'systemd does not answer'
  fi
  mark_gateless "$1"
  return 1
}
mark_gateless() { # UNIT
  local up hundredths
  uptime_now
  hundredths "$up"
  note "gateless-$1" $((hundredths + 1500))
}
check_beside_probes() { detach check_container_gate "$1" </dev/null >/dev/null 2>&1 9>&-; } # UNIT
is_gateless() { # UNIT
  local due left up hundredths
  [ -e "$run/gateless-$1" ] || return 1
  read -r due <"$run/gateless-$1"
  time_until "${due:-0}"
  [ "$left" -gt 0 ] || ! mark_gateless "$1" || check_beside_probes "$1"
  return 0
}
# systemd may restart a unit after an edit, without us. So each copy that does not wait yet is checked once.
check_copy() { # UNIT MAINPID
  local checked=''
  [ ! -r "$run/checked-copy-$1" ] || read -r checked <"$run/checked-copy-$1" || :
  [ "$2" != 0 ] && [ "$2" != "$checked" ] && note "checked-copy-$1" "$2" || return 0
  check_beside_probes "$1"
}
