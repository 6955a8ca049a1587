# Closes Redis and stops the programs when the lease has expired.

# dash and ash remember a background job until it is waited for, so a subshell starts it.
detach() { ("$@" &); } # COMMAND...

# Neither a full /run nor a stalled journal may hold up the watchdog. A reader may find a note empty for a moment.
note() { printf '%s\n' "$2" 2>/dev/null >"$run/$1"; } # NAME TEXT
log() { detach printf '%s\n' "$@"; } # LINE...; journalctl -u understudy-lease-GROUP

tell_state() {
  [ "$state" != "$1" ] || return 0
  state=$1 stop_accepted=no killed='' close_failed=no
  note state "$1"
}

# Whether the controller's renewal lasts so long still. Slow work is not begun in its last 3 s: the check at its end must not be late.
has_time() { # HUNDREDTHS
  local left
  read_lease
  hundredths "$until"
  time_until "$hundredths"
  [ $left -ge "$1" ]
}

# Looks up every 30 s what may be unavailable once the lease has expired. Fails unless it has just done all of that.
learn() { # UNIT...
  has_time $slow_work_margin && hundredths "$up" || return 1
  [ "$hundredths" -ge "$learn_at" ] || { [ -n "$redis_host" ] || track_redis; return 1; }
  learn_at=$((hundredths + 3000))
  note learned ''
  track_redis
  ! has_time $lookup_margin || learn_addresses
  learn_origins
  has_time $lookup_margin && learn_aliases "$@"
}

# Redis comes first. If that takes long it is retried in the background, so that it cannot delay the kill.
fence_self() { # KILL_AT UNIT...; KILL_AT in hundredths of a second
  local kill_at="$1" retry='' patience=1 stop_patience=2 permit_patience=0.9 left
  shift
  time_until "$kill_at"
  [ $left -ge $unhurried_stop ] || patience=0.5 stop_patience=1 permit_patience=0.4
  within $patience close_redis || { close_or_stop_redis & retry=$!; }
  stop_programs "$kill_at" "$@"
  [ -n "$retry" ] && ! wait "$retry" && [ $close_failed = no ] || return 0
  close_failed=yes
  log "Redis on port $redis_port could not be told to refuse writes: it is down, timed out or rejects the credentials. Retrying."
}

# The lease ends with the controller's renewal, its long lease or a replica's extension, whichever is last.
find_end() { # $ends_at and $left, in hundredths of a second
  local long_until
  # In this order: a renewal is stored before it revokes the long lease.
  read_long_lease
  read_lease
  hundredths "$until"
  ends_at=$((hundredths > extended_to ? hundredths : extended_to))
  [ "$long_until" -le $ends_at ] || ends_at=$long_until
  time_until $ends_at
}

read_terms() { # $terms, $deadline, $redis_port, $peers, $units and $longest
  longest=''
  read -r terms deadline redis_port peers units <"$run/terms" || return 1
  # The last peers may be marks (controller/adapters/hosts/ssh/lease-command.ts). A controller that sends 0.0.0.0:3
  # means nothing by it.
  peers=${peers%,0.0.0.0:3}
  case $peers in *,0.0.0.0:*) longest=${peers##*:} peers=${peers%,*} ;; esac
}

watch_once() { # $interval: the pause (s) before the next check
  local terms deadline redis_port peers units longest ends_at left seconds is_extended=no
  interval=1
  read_terms || return 0
  set -- $units
  [ "$state" != none ] || recall_extension
  if [ -e "$run/refusing" ] || ! has_time $sampling_margin; then ! extend_lease || is_extended=yes; fi
  find_end
  if [ $left -le 0 ]; then
    # A program that is started after the end gets the same time to stop.
    [ "$state" != expired ] || ends_at=$((ends_at - left))
    tell_state expired
    resume_at=0
    fence_self $((ends_at + deadline * 100)) "$@"
    # With programs, the message about their stop says why.
    [ $# -gt 0 ] || log_closed_redis
    # Without an address, no replica could extend the lease again.
    [ -n "$redis_host" ] || track_redis
    return 0
  fi
  if has_time 1; then tell_state armed; else tell_state carrying-on; fi
  if [ $is_extended = yes ] && [ $left -ge $slow_work_margin ] && [ -e "$run/refusing" ]; then
    allow_writes || by_waker allow_writes
  elif [ $is_extended = yes ] && [ "$state" = carrying-on ]; then
    resume_programs
  elif learn "$@" && rest; then
    interval=0
    return 0
  fi
  ! has_time $pause_margin || return 0
  find_end
  in_seconds $((left > 50 ? 50 : left > 0 ? left : 1))
  interval=$seconds
}
watch() {
  local limiter=within patience=1 aliases='' stop_accepted killed close_failed interval logged_stop='' terms='' redis_port
  local state=none redis_host='' learn_at=0 readmit_at=0 resume_at=0 extended_to=0 samples='' sampled_id='' peer_samples=''
  # For observe, and for arm, which leaves a watchdog with the same terms running.
  read -r terms _ <"$run/terms"
  note started "$$ $terms"
  within 0.5 raise_priority
  read -r _ _ redis_port _ <"$run/terms" && track_redis
  [ ! -x "$root/bin/bash" ] || keep_fence_waker &
  while [ -r "$run/terms" ]; do
    watch_once
    log_stopped_redis
    [ "$interval" = 0 ] || pause "$interval"
  done
}
