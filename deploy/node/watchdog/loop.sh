# Closes Redis and stops the programs when the lease has expired and no replica is attached.

# Neither a full /run nor a stalled journal may hold up the watchdog. A reader may find a note empty for a moment.
note() { printf '%s\n' "$2" 2>/dev/null >"$run/$1"; } # NAME TEXT
log() { printf '%s\n' "$@" & } # LINE...; journalctl -u understudy-lease-GROUP

tell_state() {
  [ "$state" != "$1" ] || return 0
  state=$1 stop_accepted=no close_failed=no
  note state "$1"
}

# Whether the lease lasts so long still. Slow work is not begun in its last 3 s: the check at its end must not be late.
has_time() { # HUNDREDTHS
  local now
  read_lease
  uptime_now
  hundredths "$up"
  now=$hundredths
  hundredths "$until"
  [ "$hundredths" -ge $((now + $1)) ]
}

# Looks up every 30 s what may be unavailable once the lease has expired.
learn() { # UNIT...
  has_time 300 && hundredths "$up" && [ "$hundredths" -ge "$learn_at" ] || return 0
  learn_at=$((hundredths + 3000))
  find_redis
  ! has_time 150 || learn_addresses
  learn_origins
  ! has_time 150 || learn_aliases "$@"
}

# Redis comes first, for one second. After that it is retried in the background, so that it cannot delay the kill.
fence_self() { # DEADLINE UNIT...
  local kill_at retry=''
  uptime_now
  hundredths "$up"
  kill_at=$((hundredths + $1 * 100))
  shift
  within 1 refuse_writes || { retry_refuse_writes & retry=$!; }
  stop_programs "$kill_at" "$@"
  [ -n "$retry" ] && ! wait "$retry" && [ $close_failed = no ] || return 0
  close_failed=yes
  log "Redis on port $redis_port could not be told to refuse writes: it is down, timed out or rejects the credentials. Retrying."
}

# A look may fail because Redis or its replica was held up for a moment: three in a row count. A replica that was still
# there when the lease had run out may be restarting while the controller is away: it has as long as the lease lasts. A
# controller that does not allow for that leaves out the last peers, which to older scripts are replicas that never come.
is_attached() { # $misses, $heard: when a look last found a replica
  local looked
  hundredths "$up"
  looked=$hundredths
  if replica_attached; then misses=0 heard=$looked; else misses=$((misses + 1)); fi
  hundredths "$until"
  [ $misses -lt $looks ] || { [ $heard -ge $hundredths ] && [ $((looked - heard)) -lt $grace ]; }
}

# One look of the watch: is there a lease, or at least a replica?
watch_once() {
  local looks grace peers deadline redis_port units
  read -r _ deadline redis_port peers units <"$run/terms" || return 0
  set -- $units
  looks=1 grace=0
  case $peers in *,0.0.0.0:3) looks=3 peers=${peers%,*} ;; esac
  # A replica counts as attached for 3 s after its last word.
  case $peers in *,0.0.0.0:*) grace=$(((${peers##*:} - 3) * 100)) peers=${peers%,*} ;; esac
  if has_time 1; then
    tell_state armed
    if [ -e "$run/refusing" ] && has_time 300 && replica_attached; then allow_writes; else learn "$@"; fi
    # Its last seconds count: at its end the three looks are over.
    if [ $looks = 1 ] || has_time 500; then misses=0; else is_attached || :; fi
  elif is_attached; then
    tell_state carrying-on
    [ $misses != 0 ] || [ ! -e "$run/refusing" ] || allow_writes
  else
    tell_state expired
    fence_self "$deadline" "$@"
  fi
}
watch() {
  local limiter=within patience=1 aliases='' stop_accepted close_failed
  local state=none redis_host=127.0.0.1 learn_at=0 misses=2 heard=-1000000
  # For observe: a watch that an older script started is another process.
  note refuses-all "$$"
  while [ -r "$run/terms" ]; do
    watch_once
    pause 1
  done
}
