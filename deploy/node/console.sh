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
  [ "$said" = OK ] || redis_refused "$said"
}
go_on_alone() {
  order_redis "config set min-replicas-to-write $fence_off"
  restore_replication
  save_for_restart
  disarm
}
redis_refused() { # REPLY
  [ -n "$redis_host" ] || refuse RedisRefused "the group's Redis unit does not listen on port $redis_port here. Start that unit, and try again"
  refuse RedisRefused "${1:-Redis does not answer}. If Redis needs a password, run this, type the password, and try again: read -r REDISCLI_AUTH; export REDISCLI_AUTH"
}

# Tries the credentials of the lease and of the start record, and then REDISCLI_AUTH or the config file's password.
log_in() { # $redis_host, $redis_port and $login_folder
  local own_user primary fence named_peers unit
  read_record || redis_port=6379
  [ ! -r "$run/terms" ] || read -r _ _ redis_port _ <"$run/terms"
  for login_folder in "$run" "$lib/start"; do
    [ -r "$login_folder/login" ] || continue
    find_redis
    case $(ask_redis ping) in '' | NOAUTH*) ;; *) return 0 ;; esac
  done
  login_folder=/nonexistent
  unit=$(printf %s "$conf" | sed -n 's/^redis-unit //p')
  # shellcheck disable=SC2031 # It is the operator's, not that of save_password.
  : "${REDISCLI_AUTH:=$(read_config "$(config_file_of "$unit")" | requirepass_in)}"
  [ -z "$REDISCLI_AUTH" ] || export REDISCLI_AUTH
  find_redis
}

describe_node() {
  local own_user primary fence named_peers redis_port="$redis_port" info value role=primary
  info=$(ask_redis info replication)
  field role || redis_refused "$info"
  if field master_host; then
    role="replica of $value"
  elif read_record && [ "$fence" = $closed_by_controller ]; then
    role='a primary that the controller has closed or replaced'
  fi
  echo "Last role of this node: $role."
  echo "Age of its data: $(data_age)."
}
data_age() { # $info: INFO replication
  local storage path written
  if { field master_link_down_since_seconds || field master_last_io_seconds_ago; } && is_number "$value"; then
    echo "at least $value s, since it last heard from its primary"
  elif ! field master_host && read_fence && [ "$value" -lt $closed_by_controller ]; then
    echo 'current, unless another node has been promoted'
  else
    storage=$(storage_settings) && path=${storage#* } &&
      written=$(find "${path%/*}" -maxdepth 1 -name "${path##*/}" -exec stat -L -c %Y {} + 2>/dev/null | sort -n | tail -n 1)
    [ -n "${written-}" ] || { echo 'unknown. Redis has no data file, and may be empty' && return; }
    [ "$written" -le "$(date +%s)" ] || { echo 'unknown. Its files are dated in the future, so check the clock' && return; }
    echo "at least $(($(date +%s) - written)) s, since its files were last written"
  fi
}

# For root at the node's console, when the group was deleted while this node was away: its watch goes, and Redis takes
# writes without a replica. The programs stay as they are.
release() {
  local redis_port answer redis_host=''
  no_lease_in_force 'If the group was deleted, try again in a minute.'
  log_in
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
  go_on_alone
  finish "done: the watch of $group is gone, and Redis takes writes without a replica"
}

# A replica ignores maxmemory, and would evict the excess as soon as it is promoted. The raised limit also goes
# into the start record, if there is one.
make_data_fit() {
  local info value limit used
  info=$(ask_redis info memory)
  field maxmemory && limit=$value && field used_memory && used=$value || return 0
  ! field mem_not_counted_for_evict || used=$((used - value))
  [ "$limit" -gt 0 ] && [ "$used" -gt "$limit" ] || return 0
  value=$((used + used / 4))
  order_redis "config set maxmemory $value"
  echo "Raised maxmemory from $limit to $value bytes, because the data takes $used."
  [ ! -r "$lib/start/directives" ] ||
    store directives "$(grep -Ev '^(maxmemory|# memory) ' "$lib/start/directives"; echo "maxmemory $value")"
}

# For root at the node's console, when the controller is lost: this node is primary and runs the programs.
take_over() {
  local redis_port units patience="$patience" answer redis_host='' role
  units=''
  [ ! -r "$run/terms" ] || read -r _ _ _ _ units <"$run/terms"
  [ ! -r "$root/etc/understudy/$group.conf" ] || units=$(sed -n 's/^unit //p' "$root/etc/understudy/$group.conf")
  [ -n "$units" ] || [ -e "$lib/start/record" ] || [ -e "$run/terms" ] || bad "no programs of $group are known here"
  set -- $units
  no_lease_in_force 'If the controller is lost, run this again in a minute. If it is running, run there: understudy switchover NODE'
  log_in
  # A group without programs may have no lease.
  [ $# -gt 0 ] || ! controller_asks || refuse LeaseInForce 'a controller is connected to this Redis. Run there: understudy switchover NODE'
  describe_node
  echo "A program that runs twice may do harm. First power off every other node of $group, or stop its programs and its Redis."
  printf 'Then type yes to make this Redis the primary%s: ' "${units:+ and to start $*}"
  read -r answer || :
  [ "$answer" = yes ] || finish 'refused NotConfirmed nothing was changed'
  # It would refuse writes again.
  systemd stop -- "$watch" 2>/dev/null
  role=$(ask_redis role)
  case $role in slave*) make_data_fit ;; esac
  order_redis 'replicaof no one'
  case $role in slave*) [ ! -d "$lib/start" ] || note_promotion ;; esac
  go_on_alone
  [ $# -gt 0 ] || finish 'done: this Redis is the primary now'
  # Somebody waits here, not the controller's loop: programs may take long to load.
  patience=120
  start_units "$@"
  finish "done: this Redis is the primary now, and these programs run beside it: $*"
}
