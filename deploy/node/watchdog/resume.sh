# Starts the programs that the watchdog has stopped, once no other node can be running them (docs/design/fencing.md).
#
# $run/suspended: the end of the controller's last renewal, and the units that had a permit when the lease expired. Another
# renewal voids it, and so does a command that starts or stops units: the controller decides from then on.

# Without a process, since it comes before the stop.
note_suspended() { # UNIT...
  local unit permitted=''
  for unit; do [ ! -e "$run/permits/$unit" ] || permitted="$permitted $unit"; done
  [ -z "$permitted" ] || note suspended "$until$permitted"
}
forget_suspended() { [ ! -s "$run/suspended" ] || true >"$run/suspended"; }
find_suspended() { # $suspended; fails if there is none
  local lease_end
  { read -r lease_end suspended <"$run/suspended"; } 2>/dev/null || return 1
  read_lease
  [ "$lease_end" = "$until" ] && [ -n "$suspended" ]
}

# A watchdog has this connection only while a controller renews its lease (rest.sh).
is_unattended() { # HOST:PORT
  local clients
  clients=$(ask_peer "$1" client list type normal)
  case $clients in *' name=understudy-watchdog '*) return 1 ;; id=*) ;; *) return 1 ;; esac
  ! lists_controller "$clients"
}
# Every other node counts: one that is unreachable may have been promoted.
is_unchallenged() {
  local peer value
  read_fence && [ "$value" -lt $closed_by_watchdog ] && ! controller_asks || return 1
  for peer in $(IFS=,; echo $peers); do
    { is_behind "$peer" "$sampled_id" && is_unattended "$peer"; } || return 1
  done
}

start_suspended() {
  local suspended
  exec 9>"$run/lock"
  flock -n 9 && find_suspended || return 1
  read_epoch
  start_units $suspended
  finish 'done'
}

# For a check that has just extended the lease. No step takes more time than the lease has left.
resume_programs() {
  local suspended seconds reply
  find_suspended && [ $left -ge $slow_work_margin ] || return 0
  in_seconds $((left - 100))
  within "$seconds" is_unchallenged || { resume_at=0 && return; }
  find_end
  hundredths "$up"
  # A node that was promoted may be a replica again because its Redis started from an old file. Its own watchdog stops its
  # programs within a lease and 7 s (reconcilers/fencing/watchdog-times.ts).
  [ $resume_at != 0 ] || resume_at=$((hundredths + (${longest:-7} + 7) * 100))
  [ "$hundredths" -ge $resume_at ] && [ $left -ge $slow_work_margin ] || return 0
  in_seconds $((left - 100))
  reply=$(within "$seconds" start_suspended)
  # After an unknown outcome, as with programs that are still loading, the next check repeats the start.
  case $reply in
    done) log "Started $suspended again: every other node replicates from this one, so none has taken over." ;;
    refused*) log "Could not start $suspended again: ${reply#refused * }" ;;
    *) return 0 ;;
  esac
  forget_suspended
}
