# Resets systemd's watchdog (WatchdogSec=) for programs that wait at their gates, where they cannot do it themselves.
# A program that is still loading, or has passed its gate, gets no help: systemd ends it if it hangs.

keep_alive() {
  local unit kind interval
  while :; do
    interval=''
    read_conf
    while read -r kind unit; do
      [ "$kind" = warm ] || continue
      # Without a controller, no probe replaces a watcher that has died.
      keep_gate_watcher "$unit"
      ! is_behind_gate "$unit" || keep_unit_alive "$unit" </dev/null
    done <<END_OF_CONF
$conf
END_OF_CONF
    sleep "${interval:-1}"
  done
}

# Lowers $interval to at most a quarter of the timeout, so that the program has most of it left when its gate opens.
keep_unit_alive() { # UNIT
  local line pid=0 limit=''
  for line in $(systemd show --property=MainPID,WatchdogUSec -- "$1"); do
    case $line in MainPID=*) pid=${line#*=} ;; WatchdogUSec=*) limit=${line#*=} ;; esac
  done
  case $limit in
    *[mu]s | [1-3]s | [1-3].*s) interval=0.2 ;;
    ?s | ?.*s | 1?s | 1?.*s) [ "$interval" = 0.2 ] || interval=1 ;;
    *) interval=${interval:-5} ;;
  esac
  if ! asks_to_pass "$pid"; then
    [ "$interval" = 0.2 ] || interval=1
  elif [ "$limit" != 0 ] && [ "$limit" != infinity ]; then
    # Root may send in the name of the main process, so the unit's NotifyAccess= stays as it is.
    NOTIFY_SOCKET=$root/run/systemd/notify $limiter "$patience" systemd-notify --pid="$pid" WATCHDOG=1
  fi
}
