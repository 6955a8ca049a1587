# Commands for root on the node when there is no controller.

no_lease_in_force() {
  read_lease
  uptime_now
  ! is_before "$up" "$until" || refuse LeaseInForce "this node heard from a controller a moment ago. $1"
}
# What this node's own Redis must say OK to.
order_redis() { # ORDER
  local said
  said=$(ask_redis $1)
  [ "$said" = OK ] || refuse RedisRefused "${said:-Redis does not answer}. If Redis needs a password, run this, type the password, and try again: read -r REDISCLI_AUTH; export REDISCLI_AUTH"
}

# For root at the node's console, when the group was deleted while this node was away: its watch goes, and Redis takes
# writes without a replica. The programs stay as they are.
release() {
  local redis_port answer redis_host
  redis_port=6379
  [ ! -r "$run/terms" ] || read -r _ _ redis_port _ <"$run/terms"
  no_lease_in_force 'If the group was deleted, try again in a minute.'
  find_redis
  case $(ask_redis role) in
    slave*) ;;
    *)
      echo "Redis here may refuse writes because no replica is connected. If another node of $group is primary now, answer no: clients would write to the wrong Redis."
      printf 'Type yes if this Redis is the right primary: '
      read -r answer || :
      [ "$answer" = yes ] || finish 'refused NotConfirmed nothing was changed'
      ;;
  esac
  # It would refuse writes again.
  systemd stop -- "$watch" 2>/dev/null
  order_redis 'config set min-replicas-to-write 0'
  restore_replication
  save_for_restart
  disarm
  finish "done: the watch of $group is gone, and Redis takes writes without a replica"
}

# For root at the node's console, when the controller is lost: this node is primary and runs the programs.
take_over() {
  local redis_port units patience="$patience" answer redis_host
  redis_port=6379 units=''
  [ ! -r "$run/terms" ] || read -r _ _ redis_port _ units <"$run/terms"
  [ ! -r "$root/etc/understudy/$group.conf" ] || units=$(sed -n 's/^unit //p' "$root/etc/understudy/$group.conf")
  [ -n "$units" ] || bad "no programs of $group are known here"
  set -- $units
  no_lease_in_force 'If the controller is lost, run this again in a minute. If it is running, run there: understudy switchover NODE'
  echo "A program that runs twice may do harm. First power off every other node of $group, or stop its programs and its Redis."
  printf 'Then type yes to make this Redis the primary and to start %s: ' "$*"
  read -r answer || :
  [ "$answer" = yes ] || finish 'refused NotConfirmed nothing was changed'
  # It would refuse writes again.
  systemd stop -- "$watch" 2>/dev/null
  find_redis
  order_redis 'replicaof no one'
  order_redis 'config set min-replicas-to-write 0'
  restore_replication
  save_for_restart
  disarm
  # Somebody waits here, not the controller's loop: programs may take long to load.
  patience=120
  start_units "$@"
  finish "done: this Redis is the primary now, and these programs run beside it: $*"
}
