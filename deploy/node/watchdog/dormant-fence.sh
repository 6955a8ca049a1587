# Wakes a dormant write fence when controller and replicas are both gone (docs/design/fencing.md#write-fencing).
#
# The controller leaves the fence dormant only while a probe shows that this works. The waker has a process and a connection
# of its own, so that neither a slow check in loop.sh nor maxclients can delay it.

# Any other lag than 0 turns min-replicas-to-write on.
wake_command='config set min-replicas-max-lag 3'

# The controller reaches Redis, and decides until then whether it accepts writes alone. A fixed width needs no truncation.
hold_fence() { # UNTIL
  hundredths "$1"
  printf '%-19d\n' "$hundredths" 2>/dev/null 1<>"$run/fence-held"
}

# Whether Redis has answered the waker of this watchdog within 5 s. Needs $up.
can_wake_fence() { # PID
  local pid answered
  { read -r pid answered <"$run/wakes-fence"; } 2>/dev/null && [ "$pid" = "$1" ] && is_number "$answered" || return 1
  hundredths "$up"
  [ "$hundredths" -lt $((answered + 500)) ]
}

keep_fence_waker() {
  local redis_port
  exec </dev/null >/dev/null 2>&1
  while read -r _ _ redis_port _ <"$run/terms" && kill -0 $$; do
    # A connection that has worked is replaced at once: a switchover closes it.
    (limiter=run_fence_waker && ask_redis) && continue
    note wakes-fence ''
    pause 1
    find_redis
  done
}
# A $limiter that talks to redis-cli until a command fails. Fails if none has succeeded. bash waits without starting a process.
#
# Redis refuses writes once every lag is above 3 s, so a lag above 2 s leaves time to wake the fence. It takes two replies
# to show that: after a slow command, Redis may answer before it has read the acknowledgements.
# Redis computes the lag from two clocks, so it can be -1 as a second begins.
run_fence_waker() { # SECONDS COMMAND...
  shift
  # shellcheck disable=SC2016
  exec "$root/bin/bash" -c '
    uptime=$1 run=$2 watchdog=$3 wake=$4 status=1
    trap "" PIPE
    coproc { exec "${@:5}" 2>&1; }
    exec 3<&"${COPROC[0]}" 4>&"${COPROC[1]}" || exit 1
    is_ok() { echo "$1" >&4 && read -r line <&3 && [ "$line" = OK ]; }
    is_alone() {
      local is_alone=1
      printf "info replication\nclient setname understudy-fence\n" >&4
      while read -r line <&3 || exit $status; do
        case $line in
          role:master?) is_alone=0 ;;
          slave*,state=online,*,lag=[0-2][!0-9]* | slave*,state=online,*,lag=-*) is_alone=1 ;;
          OK) return $is_alone ;;
          "" | *[[:cntrl:]]) ;;
          *) exit 1 ;;
        esac
      done
    }
    measure() {
      read -r held <"$run/fence-held" || held=0
      read -r up _ <"$uptime" && now=$((10#${up/./})) && left=$((held - now)) || exit 1
    }
    while kill -0 "$watchdog" && is_ok "client setname understudy-fence"; do
      measure
      if ((left <= 0)); then
        left=50
        if is_alone && is_alone; then is_ok "$wake" || exit 1; fi
      fi
      status=0
      printf "%-31s\n" "$watchdog $now" 1<>"$run/wakes-fence"
      printf -v seconds %d.%02d $((left > 200 ? 2 : left / 100)) $((left > 200 ? 0 : left % 100))
      read -r -t "$seconds" _ <&3
      [ $? -gt 128 ] || break
    done
    exit $status' bash "$root/proc/uptime" "$run" $$ "$wake_command" "$@"
}
