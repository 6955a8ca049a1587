# Wakes a dormant write fence when the controller and the replicas are both gone
# (docs/design/fencing.md#a-dormant-fence).
#
# The write fence is min-replicas-to-write. It is dormant while min-replicas-max-lag is 0: Redis then ignores
# it, so the loss of a standby causes no write errors. The waker is a child of the watchdog that restores the
# lag once this primary is isolated. It has a Redis connection of its own, so that neither a slow check in
# loop.sh nor maxclients can delay it, and other code may borrow that connection (by_waker). The controller
# leaves the fence dormant only while a probe shows that the waker works.
#
#   $run/fence-held      the hold: until when the fence may stay dormant without a replica
#   $run/wakes-fence     the waker's heartbeat: the watchdog's PID, when Redis last answered, and perhaps
#                        "stranded" (has_waker), as in "640 512025"; empty while it cannot connect
#   $run/last-fence      Redis's PID, the time of the waker's last check, and "awake" if the write fence was
#                        then in force, as in "812 512025 awake"; it outlasts the waker
#   $run/waker-promised  the time of the last renewal, while the controller may rely on the waker
#   $run/waker-requests  a pipe to the waker, for commands of other processes: "PID COMMAND..."
#   $run/waker-replies   a pipe from redis-cli to the waker
#
# Times are uptimes in hundredths of a second. $$ is the watchdog's PID, also in the waker's subshells.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $run, $newline, $redis_seconds (the timeout of ask_redis), and $waker_silence (5 s) and
#   $alone_limit (2.5 s) from margins.sh.
# Sets: $wake_command, and the variables that a function names as its result.
# Borrows: uptime_now sets $up, hundredths $hundredths, and time_until $left (clock.sh). `note NAME TEXT`
#   writes $run/NAME, and read_terms sets the watchdog's options (loop.sh). From last-resort.sh, is_unrivalled
#   returns 0 if no other node can be promoted, and stop_redis_unless stops Redis if the given function fails.

# Any other lag than 0 turns min-replicas-to-write on.
wake_command='config set min-replicas-max-lag 3'

# Stores the hold that came with a renewal: until then, the controller decides whether Redis accepts writes
# without a replica. A fixed width needs no truncation. Returns non-zero if the write fails.
hold_fence() { # UNTIL, in seconds
  hundredths "$1"
  printf '%-19d\n' "$hundredths" 2>/dev/null 1<>"$run/fence-held"
}

# Returns 0 if the waker of the watchdog PID has a connection. Sets $answered to when Redis last answered it,
# and $stranded, which is not empty if Redis then refused both writes and new connections.
has_waker() { # PID
  local pid
  { read -r pid answered stranded <"$run/wakes-fence"; } 2>/dev/null && [ "$pid" = "$1" ] && is_number "$answered"
}
# Returns 0 if Redis has answered that waker within $waker_silence. Sets $stranded.
can_wake_fence() { # PID
  local answered left
  has_waker "$1" && time_until $((answered + waker_silence)) && [ $left -gt 0 ]
}

# Records at each renewal whether the controller may rely on the waker. The controller sends a hold only after
# a probe has shown the waker. So it may rely on it if this renewal has a hold, or if this probe shows the
# waker. Otherwise it knows that the waker is gone, and the file is emptied. Returns non-zero if the write
# fails.
note_promise() { # PID [HOLD]
  uptime_now
  hundredths "$up"
  [ -n "$2" ] || has_waker "$1" || hundredths=''
  note waker-promised "$hundredths"
}
# Returns 0 if the controller may rely on the waker, and sets $renewed_at to the time of its last renewal.
is_waker_promised() { { read -r renewed_at <"$run/waker-promised"; } 2>/dev/null && is_number "$renewed_at"; }

# Runs the waker, with redis-cli as its connection, and reconnects whenever that fails. The watchdog starts
# this in the background. It returns when the watchdog is disarmed or has exited, or if it cannot make the
# pipes.
keep_fence_waker() {
  local terms deadline redis_port peers units longest pipe before answered='' heard_at=0
  exec </dev/null >/dev/null 2>&1
  for pipe in "$run/waker-replies" "$run/waker-requests"; do [ -p "$pipe" ] || mkfifo "$pipe" || return; done
  while read_terms && kill -0 $$; do
    before=$answered
    # redis-cli outlives the SIGTERM that ends the watchdog, and exits after its last command.
    wake_until_ended | (trap '' TERM PIPE && limiter=instead && ask_redis) >"$run/waker-replies"
    # A connection that has worked is replaced at once: a switchover closes it.
    if ! has_waker $$ || [ "$answered" = "$before" ]; then
      note wakes-fence ''
      stand_in_for_waker
      pause 1
    fi
    track_redis
  done
}

# Runs the waker for one connection, and prints its commands for redis-cli. Only a live waker may keep the
# fence dormant, and its successor may get no connection, so its last command wakes the fence. That is left
# out if the connection has failed, and after disarm, when the setting is no longer ours. The status is
# unused.
wake_until_ended() {
  trap : TERM
  exec 3<"$run/waker-replies"
  run_fence_waker 5<>"$run/waker-requests" 4>&1 >/dev/null
  # 3 means that the connection has failed, and disarm (lease.sh) deletes $run/started.
  [ $? = 3 ] || [ ! -e "$run/started" ] || { echo "$wake_command" && note waker-promised '' && note_last_fence; }
}
# Notes in $run/last-fence what that last command has left, and closes the connection. The status is unused.
note_last_fence() {
  local pid at line awake=''
  read -r pid at _ <"$run/last-fence" && note last-fence "$pid $at" && echo 'info replication' || return
  exec >&-
  while read -r line <&3; do
    case $line in role:*) awake='' ;; min_slaves_good_slaves:*) awake=awake ;; esac
  done
  note last-fence "$pid $at $awake"
}
# Sets $last_fence to the probe's word for that file, last-fence=TIME[,awake]. Returns 1 if the file
# is not about the Redis process PID.
find_last_fence() { # PID
  local pid at awake
  { read -r pid at awake <"$run/last-fence"; } 2>/dev/null && [ "$pid" = "$1" ] && is_number "$at" || return 1
  last_fence=last-fence=$at${awake:+,awake}
}

# Does the waker's job while that cannot connect, since a controller that relies on it would promote a standby
# long before the lease expires. It acts once $alone_limit has passed both since the last renewal and since
# $heard_at, the last time at which no peer could be promoted. It then wakes the fence or, failing that, stops
# Redis. Sets $heard_at; the status is unused.
stand_in_for_waker() {
  local renewed_at left
  is_waker_promised && may_be_primary || return 0
  recall_extension
  if is_unrivalled; then
    # The time until uptime 0 is minus the present uptime.
    time_until 0
    heard_at=$((-left))
  elif is_waker_promised; then
    time_until $(((renewed_at > heard_at ? renewed_at : heard_at) + alone_limit))
    [ $left -gt 0 ] || stop_redis_unless wake_fence
  fi
}
# Wakes the fence. Returns 0 if Redis accepted that, or accepts no writes for now: it is busy or loading.
wake_fence() { case $(ask_redis $wake_command) in OK | BUSY* | *oading*) ;; *) return 1 ;; esac; }

# Runs FUNCTION with ask_redis routed over the waker's connection, for a Redis that accepts no new one.
# Returns the function's status, or 1 if no waker works.
by_waker() { # FUNCTION
  local redis_client=ask_by_waker
  can_wake_fence $$ && "$1"
}
# The $redis_client of by_waker. Prints the reply, and returns 124 after a timeout.
ask_by_waker() { shift && within "${redis_seconds:-1}" await_waker "$@"; } # USER COMMAND...

# Hands COMMAND to the waker, which prints the reply to this process's stdout and then sends USR1. Exits with
# 0 on that signal, and returns 124 if none comes within 2 s.
#
# A subshell writes the request, because here the redirection would replace that stdout for a moment. The
# empty line ends the waker's timed read, which drops what it has read when it times out.
await_waker() { # COMMAND...
  local self
  trap 'exit 0' USR1
  read -r self _ </proc/self/stat
  exec 5>"$run/waker-requests"
  (echo "$newline$self $*" >&5)
  /bin/sleep 2 &
  wait
  return 124
}

# The controller's command make-room: disconnects the clients of a primary that refuses writes. At maxclients
# it lets neither the controller nor a replica in, and only they can end the refusal. Returns 0, also if Redis
# is in another state. Exits with the verdict "unknown" if the waker's connection does not answer.
make_room() {
  local redis_client=ask_by_waker type types='normal pubsub' silence="the watchdog's connection to Redis does not answer"
  case $(ask_redis info replication) in
    # Ten or more replicas have leaked too. Fewer are spared, since one of them may be in a full resync.
    *role:master*connected_slaves:[1-9][0-9]*min_slaves_good_slaves:0*) types="$types replica" ;;
    *role:master*min_slaves_good_slaves:0*) ;;
    *role:*) return ;;
    *) unknown "$silence" ;;
  esac
  for type in $types; do is_number "$(ask_redis client kill type "$type")" || unknown "$silence"; done
}

# The waker's loop, in bash because that can wait without starting a process. Each round wakes the fence if
# the hold has run out and this primary has no replica that keeps up. It then serves a request, if there is
# one, writes the heartbeat, and waits for at most 2 s.
#
# It sends commands to descriptor 4, and reads replies from 3 and requests from 5. Returns 3 if the connection
# has failed, and another status if the watchdog has exited or the loop was killed. Its functions:
#   is_ok COMMAND        returns 0 if Redis replies OK, and leaves the reply in $line
#   is_alone SECTION...  returns 0 if INFO shows a primary without an online replica whose lag is at most 2 s;
#                        sets $awake if the write fence is in force, $refuses if Redis refuses writes,
#                        $free to the connections that are left, and $process to Redis's PID
#   is_asked             returns 0 if the process $asker still waits for the reply to its $request
#
# Redis refuses writes once every lag is above 3 s, so a lag above 2 s leaves time to wake the fence. It takes
# two replies to show that: after a slow command, Redis may answer before it has read the acknowledgements.
# Redis computes the lag from two clocks, so it can be -1 as a second begins.
#
# The reply to a request ends at the OK or the error of the next command. sed reads it, since bash would take
# seconds for the list of 10,000 clients. A process whose descriptor 5 is another file has only inherited the
# PID of one that asked.
run_fence_waker() {
  # shellcheck disable=SC2016
  "$root/bin/bash" -c '
    uptime=$1 run=$2 watchdog=$3 wake=$4 name="client setname understudy-fence" asker=0 process=
    trap "" PIPE
    is_ok() {
      line=
      echo "$1" >&4 && while read -r line <&3 && [ -z "$line" ]; do :; done
      [ "$line" = OK ]
    }
    is_alone() { # SECTION...
      local is_alone=1 room=0
      awake= refuses=
      printf "info %s\n" "$@" >&4 && echo "$name" >&4
      while read -r line <&3 || exit 3; do
        case $line in
          role:master?) is_alone=0 ;;
          min_slaves_good_slaves:0?) awake=awake && { ((is_alone)) || refuses=yes; } ;;
          min_slaves_good_slaves:*) awake=awake ;;
          process_id:*) process=${line//[!0-9]} ;;
          connected_clients:* | connected_slaves:*) ((room -= ${line//[!0-9]})) ;;
          maxclients:*) ((room += ${line//[!0-9]})) ;;
          slave*,state=online,*,lag=[0-2][!0-9]* | slave*,state=online,*,lag=-*) is_alone=1 ;;
          OK) free=$room && return $is_alone ;;
          "" | *[[:cntrl:]]) ;;
          *) exit 3 ;;
        esac
      done
    }
    is_asked() { [ "/proc/$asker/fd/5" -ef /dev/fd/5 ]; }
    while kill -0 "$watchdog"; do
      is_ok "$name" || [[ $line = BUSY* ]] || exit 3
      read -r held <"$run/fence-held" || held=0
      read -r up _ <"$uptime" && now=$((10#${up/./})) && left=$((held - now)) || exit
      stranded=
      if [ "$line" = OK ]; then
        if is_alone replication && ((left <= 0)) && is_alone replication; then
          is_ok "$wake" || exit 3
          is_alone replication
        fi
        [ -n "$process" ] && [ -z "$awake" ] || is_alone replication server
        printf "%-39s\n" "$process $now $awake" 1<>"$run/last-fence"
        [ -n "$refuses" ] && is_alone replication clients && [ -n "$refuses" ] && ((free <= 0)) && stranded=stranded
        is_asked && printf "%s\n" "$request" "$name" >&4 &&
          line=$(sed -n "1!{/^OK$/q;/^[A-Z].* /q;};/^id=/{/ name=understudy/!d;};p" <&3)
      fi
      is_asked && echo "$line" >"/proc/$asker/fd/1" && kill -USR1 "$asker"
      printf "%-31s\n" "$watchdog $now $stranded" 1<>"$run/wakes-fence"
      left=$((left > 200 ? 200 : left > 0 ? left : 50))
      printf -v seconds %d.%02d $((left / 100)) $((left % 100))
      read -r -t "$seconds" asker request <&5 || asker=
      while [ -z "$asker" ] && read -t 0 <&5; do read -r asker request <&5; done
    done' bash "$root/proc/uptime" "$run" $$ "$wake_command"
}
