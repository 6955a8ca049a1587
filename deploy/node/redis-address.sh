# Finds the address at which this node's own Redis listens (docs/design/identity.md#a-nodes-own-redis). A port
# does not identify a server: a cache or a proxy may have the same port on another address of the machine.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $run, $group, $limiter, $patience, $newline, $redis_port.
# Sets: $redis_host, and the variables that a function names as its result.
# Borrows: unit_processes (units/cgroups.sh) sets $pids, and ask_redis (redis-client.sh) asks $redis_host.

# Sets $redis_host to the address of the Redis of UNIT, by default the group's, and returns 0. Otherwise it
# empties $redis_host, so that no other server is asked, and returns 1 if nothing listens on the port, or 2 if
# the server there is not known to be the unit's. If ss or systemd does not answer, the address stays as it is.
find_redis() { # [UNIT]
  local unit="${1-}" listeners known="${redis_host-}" status=1
  redis_host=''
  find_redis_unit
  if ! listeners=$($limiter "${patience:-4}" ss -Hltnp "sport = :$redis_port" 2>/dev/null) || ! identify_redis; then
    redis_host=$known status=2
  fi
  [ -z "$redis_host" ] || return 0
  [ -z "$listeners" ] || status=2
  return $status
}

# Sets $unit, unless it is set. The conf is read anew, since the watchdog outlasts a change of unit. A node
# without an installation knows the unit only from a probe.
find_redis_unit() {
  [ -n "$unit" ] || unit=$(sed -n 's/^redis-unit //p' "$root/etc/understudy/$group.conf" 2>/dev/null) || :
  [ -n "$unit" ] || { read -r unit <"$run/probed-unit"; } 2>/dev/null || :
}
note_probed_unit() { # UNIT
  local noted=''
  { read -r noted <"$run/probed-unit"; } 2>/dev/null
  [ "$noted" = "$1" ] || [ ! -d "$run" ] || replace "$run/probed-unit" "$1" 2>/dev/null || :
}

# Sets $redis_host if one of the $listeners is the Redis of $unit. Returns 1 if systemd does not answer.
identify_redis() {
  local pids='' shown addresses
  [ -n "$unit" ] || { find_published_redis && return; }
  unit_processes "$unit" || :
  addresses_of $pids
  if [ -z "$addresses" ]; then
    shown=$newline$(systemd show --property=LoadState,ActiveState,MainPID,ExecStart -- "$unit") || return 1
    # The control group of an alias has another name.
    pids=${shown#*"${newline}MainPID="}
    addresses_of "${pids%%"$newline"*}"
  fi
  [ -z "$addresses" ] || { choose_address && return; }
  case $shown in
    *LoadState=not-found*) find_published_redis ;;
    # The unit is down, or runs a Redis of its own that does not listen yet.
    *ActiveState=inactive* | *ActiveState=failed* | *'/redis-server ; argv'* | *'/valkey-server ; argv'*) ;;
    *) find_published_redis ;;
  esac
}

# Sets $addresses to those of the $listeners that belong to one of these processes, as in " 10.0.0.1 [::1] ".
addresses_of() { # PID...
  local own process pid
  addresses=''
  while read -r _ _ _ own _ process; do
    own=${own%:*}
    for pid; do
      case $process in *"pid=$pid,"*) addresses="${addresses:- }${own%"%"*} " ;; esac
    done
  done <<END
$listeners
END
}

# Sets $redis_host to one of the $addresses that leads to this machine, if there is one, and returns 0. Redis
# may also listen on an address that another node holds.
choose_address() {
  local address
  case $addresses in *' 0.0.0.0 '* | *' * '* | *' 127.0.0.1 '*) redis_host=127.0.0.1 && return ;; esac
  for address in $(own_addresses); do
    case $addresses in *" $address "* | *" [$address] "*) redis_host=$address && return ;; esac
  done
  case $addresses in
    *' [::] '* | *' [::1] '*) redis_host=::1 ;;
    *' 127.'*) address=127.${addresses#*' 127.'} && redis_host=${address%% *} ;;
  esac
}

# Sets $redis_host for a Redis that is no process of its unit, as in a container, and returns 0. The
# controller and the replicas reach that Redis on this port, so it is the only server that they can reach
# there. With two such servers, neither is accepted.
find_published_redis() {
  local info found='' first_id='' id
  # A socket for all addresses leaves no room for another server.
  case $listeners in *" 0.0.0.0:$redis_port "* | *" *:$redis_port "*) redis_host=127.0.0.1 && return ;; esac
  # A container's port may be published by NAT alone, without a socket.
  for redis_host in $(own_addresses); do
    info=$(ask_redis info server) || [ $? != 1 ] || continue
    id=''
    case $info in *run_id:*) id=${info#*run_id:} && id=${id%%[!0-9a-f]*} ;; esac
    [ -z "$found" ] || { [ -n "$id" ] && [ "$id" = "$first_id" ]; } || { redis_host='' && return; }
    found=${found:-$redis_host} first_id=$id
  done
  redis_host=$found
  [ -n "$found" ] || has_remote_peer || redis_host=127.0.0.1
}

# Returns 0 if the lease names a peer beyond loopback. Such a peer cannot replicate from a server on loopback.
has_remote_peer() {
  local peers peer
  { read -r _ _ _ peers _ <"$run/terms"; } 2>/dev/null || return 1
  for peer in $(IFS=,; echo $peers); do
    case $peer in - | 127.* | localhost:* | 0.0.0.0:*) ;; *) return 0 ;; esac
  done
  return 1
}

# Prints this machine's addresses, without the virtual IP, which may lead to another node at any moment.
own_addresses() {
  local address virtual
  virtual=$(sed -n 's/^address //p' "$root/etc/understudy/$group.conf" 2>/dev/null) || :
  for address in $($limiter 1 hostname -I 2>/dev/null); do
    case $virtual in *",$address/"*) ;; *) printf '%s ' "$address" ;; esac
  done
}
