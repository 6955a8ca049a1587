# The probe that a failover waits for. systemd is busy with the end of Redis just then, and takes long to show each unit.

# Whether the kept facts (unchanged.sh) still hold for everything but Redis, whose process has ended.
has_only_redis_ended() {
  local file pid
  set -- $mains
  time_until $kept_until && [ $left -gt 0 ] && [ "$1" != 0 ] && [ ! -e "$root/proc/$1/cwd" ] || return 1
  shift
  # A unit without a process may have started: the end of Redis hides the sign of that.
  for pid in "$@" $watch_pid; do [ "$pid" != 0 ] && [ -e "$root/proc/$pid/cwd" ] || return 1; done
  for file in $kept_files; do [ "$file" = "$root/run/systemd/units" ] || is_newer "$mark" "$file" || return 1; done
}

# Until systemd has dealt with a process, the kernel keeps the signal that ended it. These are never a clean stop:
# ILL, ABRT, FPE, KILL and SEGV.
was_killed() { # PID
  local stat
  { read -r stat <"$root/proc/$1/stat"; } 2>/dev/null || return 1
  set -- ${stat##*) }
  case ${1-}:${50-} in Z:4 | Z:6 | Z:8 | Z:9 | Z:11) ;; *) return 1 ;; esac
}

look_at_ended_redis() { # REDISUNIT: replaces its part of $blocks and $mains
  local unit="$1" shown programs="${newline}unit 1$newline" main
  case $blocks in *"$programs"*) programs=$programs${blocks#*"$programs"} ;; *) programs=$newline ;; esac
  set -- $mains
  if was_killed "$1"; then
    # As systemd is about to show it. The later of two lines counts.
    blocks=${blocks%"$programs"}${newline}ActiveState=deactivating${newline}Result=signal${newline}MainPID=0$programs
    main=0
  else
    shown=$newline$(systemd show --property=$shown_properties -- "$unit") || unknown 'systemd does not answer'
    blocks="unit 0$shown$programs"
    main=${shown#*"${newline}MainPID="}
  fi
  shift
  mains=" ${main%%"$newline"*} $*"
}
