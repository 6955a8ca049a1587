# Stores the lease, and starts and stops its watchdog.

# Probes and the watchdog need little CPU, but need it in time. Every child inherits this, so no caller may start heavy
# work; programs and Redis are children of systemd. An unprivileged container does not permit it.
raise_priority() { renice -15 -p $$ >/dev/null 2>&1; }

# A renewal overwrites the file, which needs no process. A shell reads byte by byte, so a value counts once it is read twice.
read_lease() {
  local first=''
  until=0
  while [ "$until" != "$first" ] && [ -r "$run/lease" ]; do
    first=$until
    read -r until <"$run/lease" || :
  done
  is_seconds "$until" || until=0
}

# Takes the renewal that a probe carries, unless the node has rebooted or the epoch is stale. It comes before the probe's
# questions to systemd, which answers none while it reloads. Sets $is_renewed, and $held_until, which may be empty.
take_renewal() { # UNTIL BOOT EPOCH [FENCE_HELD_UNTIL] [--long SENT_AT LONG_UNTIL]
  local end="${1-}" of_boot="${2-}" epoch="${3-}"
  case $# in 3 | 4 | 6 | 7) ;; *) bad 'a lease has three or four words, and a long one three more' ;; esac
  need seconds "$end" 'the end of the lease'
  need boot "$of_boot" 'the boot id'
  need number "$epoch" 'the epoch'
  shift 3
  if [ $# = 1 ] || [ $# = 4 ]; then
    need seconds "$1" 'the end of the hold on the write fence'
    held_until=$1
    shift
  fi
  if [ $# = 3 ]; then
    [ "$1" = --long ] || bad 'a long lease begins with --long'
    need seconds "$2" 'the start of the long lease'
    need seconds "$3" 'the end of the long lease'
  fi
  boot_here
  read_epoch
  if [ ! -r "$run/terms" ] || [ "$of_boot" != "$boot" ] || [ "$epoch" -lt "$epoch_here" ]; then
    shorten_long_lease
    return
  fi
  is_renewed=yes
  renew "$end"
  if [ $# = 3 ]; then grant_long_lease "$2" "$3"; else revoke_long_lease "$end"; fi
}
renew() { # UNTIL
  read_lease
  is_before "$until" "$1" || return 0
  # A watchdog that runs another script may read only once.
  if [ "$mode ${watch_is_old-unknown} ${#until}" = "forced no ${#1}" ]; then
    echo "$1" 1<>"$run/lease"
  else
    store_lease "$1"
  fi && until=$1
}
# A full /run has no room for a new file, but the old one has its block.
store_lease() { replace "$run/lease" "$1" || echo "$1" 1<>"$run/lease"; } # UNTIL

# A primary that no standby could replace has a long lease beside its renewals (docs/design/fencing.md#without-a-standby).
# $run/long-lease holds the uptime at which that ends or has ended, in hundredths of a second.
read_long_lease() { # $long_until
  { read -r long_until <"$run/long-lease"; } 2>/dev/null && is_number "$long_until" || long_until=0
}
# A fixed width lets it overwrite the file, so that no reader finds that empty.
store_long_lease() { printf '%-19d\n' "$1" 2>/dev/null 1<>"$run/long-lease"; } # HUNDREDTHS
has_long_lease() {
  local long_until left
  read_long_lease
  time_until "$long_until"
  [ $left -gt 0 ]
}
# A grant that was sent before the last revocation has been overtaken by it, and the controller may not wait for it.
grant_long_lease() { # SENT_AT UNTIL
  local long_until
  read_long_lease
  hundredths "$1"
  [ "$hundredths" -ge "$long_until" ] || has_long_lease || return 0
  hundredths "$2"
  [ "$hundredths" -le "$long_until" ] || store_long_lease "$hundredths"
}
# Every renewal without a grant revokes, also that of a controller which knows no long leases. A late one must add no time.
revoke_long_lease() { # END_OF_RENEWAL
  uptime_now
  if is_before "$up" "$1"; then hundredths "$up"; else hundredths "$1"; fi
  store_long_lease "$hundredths"
}
# Whoever probes without knowing of the long lease may wait only for the shortest lease.
shorten_long_lease() {
  local long_until left
  read_long_lease
  time_until "$long_until"
  [ $left -le "$short_extension" ] || store_long_lease $((long_until - left + short_extension))
}
end_long_lease() { ! has_long_lease || revoke_long_lease "$up"; }

# The waker gets a SIGTERM however the watchdog ends, and a second to wake the fence. A command that hangs is killed then.
# A shutdown or `systemctl rescue` does not stop it: the controller relies on the lease until the machine is off.
run_watch() { # SCRIPT
  $limiter "$patience" systemd-run --quiet --collect --unit="$watch" --description="Understudy's dead-man watch of $group" \
    --property=Restart=always --property=RestartSec=1 --property=StartLimitIntervalSec=0 \
    --property=KillMode=control-group --property=TimeoutStopSec=1 \
    --property=DefaultDependencies=no --property=IgnoreOnIsolate=yes \
    --property=OOMScoreAdjust=-900 /bin/sh "$1" watch "$group" >/dev/null 2>"$run/arm-error" 9>&-
}
arm() { # UNTIL TERMS DEADLINE REDISPORT PEERS UNIT...
  local script shown
  read_login
  need_jobs_recorded "$@"
  store_lease "$1" || unknown "cannot write to $run"
  # The controller has not seen a long lease if no watchdog ran.
  revoke_long_lease "$1"
  shift
  script=$installed
  if [ "$mode" = piped ]; then
    script=$run/understudy-node
    replace "$script" "$UNDERSTUDY_NODE_TEXT"
  fi
  replace "$run/terms" "$*" || [ "$(cat "$run/terms")" = "$*" ] || unknown "cannot write to $run"
  shown=$(systemd show --property=ExecStart,DefaultDependencies,MainPID -- "$watch") || unknown 'systemd does not answer'
  ! is_watch_current "$1" || return 0
  replace "$run/state" armed
  case $shown in
    # Such a unit is stopped by a shutdown, and a restart would keep its properties.
    *DefaultDependencies=yes*) ;;
    # A restart is one job of systemd: if this script is killed, the node is not left without a watchdog.
    *" $script watch "*)
      systemd restart -- "$watch" 2>/dev/null || unknown 'the watchdog cannot be restarted'
      return
      ;;
  esac
  systemd stop -- "$watch" 2>/dev/null
  # What was just stopped may not be forgotten yet.
  run_watch "$script" || { sleep 0.2 && run_watch "$script"; } ||
    unknown "the watch cannot be started: $(tail -n 1 "$run/arm-error")"
}
# A restart would cost the waker its connection, and Redis may accept no other. The password is read at each login.
is_watch_current() { # TERMS; needs $script and $shown
  local pid terms
  { read -r pid terms <"$run/started"; } 2>/dev/null && [ "$terms" = "$1" ] || return 1
  case $shown in *DefaultDependencies=yes*) return 1 ;; *" $script watch "*) ;; *) return 1 ;; esac
  case $shown$newline in *"MainPID=$pid$newline"*) ! runs_replaced_script "$pid" ;; *) return 1 ;; esac
}

# A shell keeps its script open, and goes on with the old text after node install has replaced the file.
runs_replaced_script() { # PID
  local file replaced=no
  [ "$mode" = forced ] || return 1
  set +f
  set -- "$root/proc/$1/fd"/??*
  set -f
  for file; do
    [ ! "$file" -ef "$0" ] || return 1
    [ ! -f "$file" ] || replaced=yes
  done
  [ $replaced = yes ]
}

disarm() {
  local units='' jobs
  # Without it, the waker leaves the settings of Redis alone as it ends.
  rm -f "$run/started"
  systemd stop -- "$watch" 2>/dev/null
  [ ! -r "$run/terms" ] || read -r _ _ _ _ units <"$run/terms"
  recall_jobs $units
  allow_restarts $units $jobs
  rm -f "$run/lease" "$run/terms" "$run/login" "$run/ca" "$run/client.pem" "$run/state" "$run/addresses" "$run/origins" "$run/refusing" "$run/extended" "$run/learned"
  rm -f "$run/long-lease" "$run/fence-held" "$run/wakes-fence" "$run/suspended" "$run/redis-unit"
  rm -f "$run/waker-promised" "$run/waker-replies" "$run/waker-requests" "$run/stopped-at" "$run/last-fence"
}
