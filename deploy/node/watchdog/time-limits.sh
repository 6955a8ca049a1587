# Time limits that hold whichever external command fails or hangs, sleep and timeout included.

status_mark='understudy: exit status '

# Like timeout(1), for functions too. It returns on time also if the command cannot be killed, as on a stalled disk, or has
# left a child that holds its output open.
within() { # SECONDS COMMAND...: prints the command's output; returns its status, or 124
  (race_timers "$@" &) | relay_until_status
}
# The two timers share no program. All of uutils is one program.
race_timers() { # SECONDS COMMAND...
  local seconds="$1" job timers status
  exec </dev/null 2>/dev/null
  shift
  "$@" &
  job=$!
  kill_after "$job" /bin/sleep "$seconds" &
  timers=$!
  # With -k, uutils reports a timeout as its own failure.
  kill_after "$job" "${gnu}timeout" "$seconds" "${gnu}tail" -f /dev/null &
  timers="$timers $!"
  wait "$job"
  status=$?
  kill $timers
  echo "$status_mark$status"
}
kill_after() { # PID TIMER...
  local job="$1"
  shift
  # The timeout of uutils passes no signal on, but its command is in its process group.
  trap 'kill $!; kill -9 -$!; exit' TERM
  "$@" &
  wait $!
  # 143 is from the timeout of busybox. Any other status means that the timer itself has failed.
  case $? in 0 | 124 | 143) echo "${status_mark}124" && kill -s KILL "$job" ;; esac
}
relay_until_status() {
  local line
  while IFS= read -r line; do
    case $line in
      *"$status_mark"*)
        printf %s "${line%"$status_mark"*}"
        return "${line##* }"
        ;;
    esac
    printf '%s\n' "$line"
  done
  return 125
}

pause() { # SECONDS, at most 1
  case $1 in 1) within 1.2 sleep 1 ;; *) within 0.9 sleep "$1" ;; esac
  case $? in 0 | 124) ;; *) within "$1" "${gnu}tail" -f /dev/null ;; esac
}

# For a signal to one of the two: if it has ended, its number may be that of another process now.
is_child() { # PID PARENT
  local parent
  read -r _ _ _ parent _ <"/proc/$1/stat" && [ "$parent" = "$2" ]
}
