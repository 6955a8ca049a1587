# Moves the virtual IP to and from this node.

# The clients' address is held ready: it comes the moment that Redis here is the primary.
expect_address() { # REDISUNIT
  local unit redis_host redis_port
  locate_redis "$1" || :
  unit=$(sed -n 's/^unit \(understudy-address-.*\)/\1/p' "$root/etc/understudy/$group.conf" 2>/dev/null)
  [ -n "$unit" ] || refuse UnknownUnit "$group has no address here. Run understudy setup or, without the service: understudy node install --node NAME"
  replace "$run/expects-address" "${redis_host:+$redis_host $redis_port}"
  permit "$unit" || unknown "cannot write to $run"
  systemd start --no-block -- "$unit" 2>/dev/null || unknown 'systemd does not answer'
}

# The clients' address as `node install` wrote it: $address is INTERFACE,IP/LENGTH…, or nothing.
find_address() {
  address=${conf#*"${newline}address "}
  if [ "$address" = "$conf" ]; then address=''; else address=${address%%"$newline"*}; fi
}
has_address() { find_address && [ -n "$address" ] && [ -x "$holder" ]; }
move_address() { (IFS=, && exec "$holder" "$1" "$group" $address 9>&-); } # add|reset|remove
# Clients wait for it, and programs for this order: so it ends when the address is there, and systemd goes on with the unit
# that holds it. If that fails, the address expires, and a look shows it.
start_address() { # UNIT
  local adding code address
  has_address || return 1
  move_address add >/dev/null 2>&1 &
  adding=$!
  systemd start --no-block -- "$1" >/dev/null 2>&1
  code=$?
  wait "$adding" && [ $code = 0 ] && return
  move_address remove
  return 1
}
# What holds the address would take it again before systemd ends the unit. systemctl takes as long as all the rest, so it is
# asked only where the processes cannot be seen.
end_holder() { # UNIT
  local tries pids
  tries=0
  # Again: one may have begun another meanwhile.
  while leftovers "/system.slice/$1" && [ -n "$pids" ] && [ $tries -lt 1000 ]; do
    tries=$((tries + 1))
    signal_processes TERM
  done
  { [ $tries -gt 0 ] && [ -z "$pids" ]; } || systemd kill -- "$1" 2>/dev/null
}
# Another host waits until this one has removed the address. So that comes first, and the unit ends by itself.
release_address() { # UNIT
  local address
  has_address || return 1
  withdraw "$1"
  # First, because the end of the holder removes the address too.
  move_address reset
  end_holder "$1"
  move_address remove || return 1
  # Also a start that is queued. Nobody waits for this, but for the next order here: it keeps the lock.
  timeout "$patience" systemctl stop --no-block -- "$1" </dev/null >/dev/null 2>&1 &
}
