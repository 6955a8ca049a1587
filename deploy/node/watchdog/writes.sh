# Makes an isolated primary refuse writes, and accept them again.

# Whether a controller asked this Redis within the last 3 s: it is not isolated, though the way to this machine's ssh may
# be broken, and the controller decides whether it takes writes alone.
controller_asks() { lists_controller "$(ask_redis client list type normal)"; }
lists_controller() ( # CLIENTS
  # `read` takes one byte at a time, which is too slow for the lines of a few thousand clients.
  IFS=$newline
  set -f
  for line in $1; do
    case $line in *" name=understudy:$group:"* | *" name=understudy:$group "*) ;; *) continue ;; esac
    case $line in *' idle='[0-2]' '*) exit 0 ;; esac
  done
  exit 1
)

# A mere fence is not enough: a replica outside the group could keep Redis writable on its side of a partition.
# Fails if Redis may still accept writes that it should not, with 124 after a timeout. One that runs a script or loads its
# data accepts none, and is closed by a later check.
refuse_writes() {
  local reply before from=''
  reply=$(ask_redis role)
  case $?:$reply in *:master*) ;; *:slave* | *:BUSY*) return 0 ;; 124:*) return 124 ;; *) return 1 ;; esac
  ! controller_asks || return 0
  # No replica may open what a controller or a start has closed.
  before=$(ask_fence)
  case $before in *"$closed_by_controller"* | *"$closed_at_start"*) return 0 ;; esac
  note refusing ''
  reply=$(set_fence $closed_by_watchdog) || return
  case $reply in OK | *oading*) ;; *) return 1 ;; esac
  case $before in
    *"$closed_by_watchdog"*) { read -r from _ <"$run/refusal"; } 2>/dev/null || : ;;
    *) note refusing unlogged ;;
  esac
  # For the controller's report of the outage.
  uptime_now
  note refusal "${from:-$up} $up"
  # The fence may still be dormant if its waker has failed.
  [ ! -e "$run/wakes-fence" ] || wake_fence
}
# For the loop, since the output of a command with a time limit may be lost.
log_closed_redis() {
  local mark
  { read -r mark <"$run/refusing"; } 2>/dev/null && [ "$mark" = unlogged ] || return 0
  note refusing ''
  log "Redis refuses writes: this node's lease has expired and no replica is connected, so another node may have taken over." \
    "It accepts them again when the controller or a replica is back. If the controller is lost and no other node is primary, run: sh $0 take-over $group"
}
# find_redis for the watchdog. $run/finds-no-redis tells probes that the port has a server which it may not
# close, so that no failover relies on this lease. The status is unused.
track_redis() {
  find_redis
  if [ $? = 2 ]; then note finds-no-redis "$$"; elif [ -s "$run/finds-no-redis" ]; then true >"$run/finds-no-redis"; fi
}
# Another server may have taken over the address since it was found, as after a change of Redis's bind.
close_redis() {
  find_redis
  refuse_writes
}
# Redis may be full or slow, reject the credentials, or listen on another address than the watchdog knows.
close_or_stop_redis() {
  local answered
  ! by_waker refuse_writes || return 0
  track_redis
  refuse_writes
  # A Redis that answers neither accepts no write for now, and the waker can close it afterwards.
  case $? in 0) return 0 ;; 124) ! has_waker $$ || return 1 ;; esac
  may_be_primary && ! is_unrivalled && stop_redis_unless is_closed_or_renewed
}
# After a hang, Redis may turn a new connection away before it has answered the waker.
is_closed_or_renewed() {
  refuse_writes || { has_waker $$ && { pause 0.50; by_waker refuse_writes; }; } || has_time 1
}

# One of the group's replicas is attached again, so nobody was promoted: the controller may be out of reach still.
allow_writes() {
  local value
  read_fence || return 1
  [ "$value" != $closed_by_watchdog ] || [ "$(set_fence $fenced)" = OK ] || return 1
  within 1 rm -f "$run/refusing"
}
