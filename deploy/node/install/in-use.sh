# Coordinates the installer with a controller that is running.

# The lock of the node script: no command of the controller runs while it is held.
lock_group() {
  (umask 077 && mkdir -p "$run" && : >>"$run/lock")
  exec 9>"$run/lock"
  flock -w 20 9 || die "a command of the controller has held $run/lock for 20 s. Run this again"
}
unlock_group() { exec 9>&-; }

has_working_unit() {
  local unit units
  units=$(in_conf unit)
  for unit in $units $(jobs_of $units); do
    ! is_shut "$gates/$unit" || continue
    case $(property ActiveState "$unit") in inactive | failed) ;; *) return 0 ;; esac
  done
  return 1
}
# The watchdog has no programs, and the start record names this node as the primary.
is_primary_without_programs() {
  local units primary
  { read -r _ _ _ _ units <"$run/terms" && read -r _ primary _ <"$root/var/lib/understudy/$group/start/record"; } 2>/dev/null &&
    [ -z "$units" ] && [ "$primary" = - ]
}
# Waits until the lease is renewed or expires, for 30 s at most. If the controller was stopped for this removal, 3 s must
# do: the watchdog has to go before the lease expires.
is_lease_renewed() {
  local first until up tries=0 most=150
  [ -z "$resets" ] || most=15
  read -r first <"$run/lease" || return 1
  while read -r until <"$run/lease" && read -r up _ <"$root/proc/uptime" && [ $tries -lt $most ]; do
    [ "$until" = "$first" ] || return 0
    [ "${up%.*}" -le "${until%.*}" ] || break
    tries=$((tries + 1))
    sleep 0.2
  done
  return 1
}
# A controller that loses access to a node relies on its watchdog, and replaces the node when the lease expires.
refuse_while_leased() {
  [ -e "$run/lease" ] && { has_working_unit || is_primary_without_programs; } || return 0
  ! is_lease_renewed ||
    die "nothing was removed: a controller relies on this node's lease, and could replace it while its Redis and programs still work. Switch over to another node or set spec.failover.leaseSeconds: 0, then run this again"
  [ -z "$resets" ] || return 0
  say 'warning: Redis and the programs keep running here without a watchdog. Before a controller manages this group again, stop them or install this node again'
}
