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
# Fails if Redis may still accept writes that it should not.
refuse_writes() {
  case $(ask_redis role) in master*) ;; slave*) return 0 ;; *) return 1 ;; esac
  ! controller_asks || return 0
  # No replica may open what a controller or a start has closed.
  case $(ask_fence) in *"$closed_by_controller"* | *"$closed_at_start"*) return 0 ;; esac
  note refusing ''
  [ "$(set_fence $closed_by_watchdog)" = OK ] || return 1
  # The fence may still be dormant if its waker has failed.
  [ ! -e "$run/wakes-fence" ] || [ "$(ask_redis $wake_command)" = OK ]
}
# redis-cli may be broken, or Redis may be slow or listen on another address than the watchdog knows.
retry_refuse_writes() {
  local redis_client=ask_by_bash
  ! refuse_writes || return 0
  redis_client=ask_by_cli
  find_redis
  refuse_writes
}

# One of the group's replicas is attached again, so nobody was promoted: the controller may be out of reach still.
allow_writes() {
  local found
  found=$(ask_fence) || return 0
  case $found in *"$closed_by_watchdog"*) set_fence $fenced >/dev/null || return 0 ;; esac
  within 1 rm -f "$run/refusing"
}
