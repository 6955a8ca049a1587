# Queries and stops this node's Redis.

# Sets $redis_host and $redis_port. Returns non-zero if the Redis of this unit is not found.
locate_redis() { # UNIT
  local pid title
  redis_host='' redis_port=''
  [ ! -r "$run/terms" ] || read -r _ _ redis_port _ <"$run/terms" || :
  if [ -z "$redis_port" ]; then
    # Redis shows where it listens in its title: redis-server 127.0.0.1:6379
    pid=$(systemd show --property=MainPID -- "$1")
    title=''
    [ ! -r "$root/proc/${pid#*=}/cmdline" ] || title=$(tr '\0' ' ' <"$root/proc/${pid#*=}/cmdline")
    redis_port=${title##*:}
    redis_port=${redis_port%%[!0-9]*}
  fi
  [ -n "$redis_port" ] && find_redis "$1"
}
# Prints "HOST PORT" for the holder of the virtual IP (programs/understudy-address.sh), or fails.
print_redis_endpoint() {
  local unit='' redis_host redis_port
  find_redis_unit
  locate_redis "$unit" && echo "$redis_host $redis_port"
}
# What Redis says of its replication, asked on its own machine: $answer
ask_here() { # UNIT
  answer=''
  locate_redis "$1" || return 1
  answer=$(ask_redis info replication 9>&-) || :
}
# Whether it works: a Redis that the controller cannot reach may still take writes from programs here.
works_here() { # UNIT
  local answer redis_host redis_port
  ask_here "$1" || return 1
  case $answer in
    # Without a replica it refuses all writes.
    *min_slaves_good_slaves:0*) return 1 ;;
    # A replica takes no writes, and this one brings nobody any, either.
    *role:slave*master_link_status:down*) return 1 ;;
    *role:master* | *role:slave* | *NOAUTH* | *NOPERM*) return 0 ;;
  esac
  return 1
}

stop_redis() { # UNIT
  local kept groups loads actives results
  look_at "$1"
  [ "$loads" != ' not-found' ] || refuse UnknownUnit "$1 is not known to systemd here"
  ! works_here "$1" || refuse RedisAnswers "Redis answers on its own machine, so it was not stopped"
  kept=$groups
  # No other node is waited for.
  true 2>/dev/null >"$run/fencing"
  systemd stop -- "$1" >/dev/null 2>&1
  rm -f "$run/fencing"
  look_at "$1"
  if ! is_ended "${actives# }"; then
    systemd kill -s KILL -- "$1"
    $limiter 2 systemctl stop -- "$1" >/dev/null 2>&1 9>&-
    look_at "$1"
  fi
  is_ended "${actives# }" || unknown "$1 is still stopping"
  groups=$kept
  end_leftovers "$1"
}

# A replaced primary that turns the controller away. Done once the stop has begun, since Redis accepts no write from then on.
stop_replaced() { # UNIT
  local shown
  look_at_redis "$1" || unknown 'systemd does not answer'
  case $shown in *=not-found*) refuse UnknownUnit "$1 is not known to systemd here" ;; esac
  stop_in_order "$1" controller
}
