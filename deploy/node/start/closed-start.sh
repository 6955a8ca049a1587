# Part of the start hook: starts a primary closed, which means that it refuses all writes, since another node
# may have replaced it while it was down. The controller normally opens it, by lowering min-replicas-to-write.
# This file does so if no controller connects (docs/design/start-hook.md#a-primary-starts-closed).
#
# In the start record (record.sh), $primary is - on the primary itself, $own_user is - with the resync guard
# off, and $named_peers is a list like b=10.92.3.2:6379,c=10.92.3.3:6379, or - without peers.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $lib, $limiter, $directives, the start record, the constants of fence.sh, and:
#   $history                 the replication ID from before a clean stop, or nothing (hooks.sh)
#   $open_at                 the uptime from which the node may open Redis (hooks.sh)
#   UNDERSTUDY_REDIS_OPENER  yes if systemd will run after_redis_start
# Sets: $controller_grace, $successor, and $value.
# Borrows: `field NAME` (readmission.sh) sets $value from the INFO reply in $info, and read_fence (fence.sh)
#   sets it to min-replicas-to-write. open_value (fence.sh) prints 0 or 1, the value for an open Redis.
#   time_until (clock.sh) sets $left, and configured (hooks.sh) prints a setting of $directives.

# How long a controller has to connect to a Redis that has loaded, in hundredths of a second.
controller_grace=200

# Prints min-replicas-to-write for this start. A replaced primary always starts closed, and another primary
# does if the resync guard is on and this node could open it again.
fence_at_start() {
  if [ "$primary" = - ] && { [ "$fence" = $closed_by_controller ] || { [ "$own_user" != - ] && can_open; }; }; then
    echo $closed_at_start
  else
    open_value
  fi
}

# Returns 0 if after_redis_start will run, reach Redis and log in. The generator sets the variable if it
# runs that after a crash too.
can_open() {
  local login password port=port
  [ "${UNDERSTUDY_REDIS_OPENER-}" = yes ] && { command -v redis-cli || command -v valkey-cli; } >/dev/null || return 1
  { IFS= read -r login && IFS= read -r password; } 2>/dev/null <"$lib/start/login" || return 1
  [ ! -e "$lib/start/ca" ] || port=tls-port
  [ "$(configured $port 6379)" = "$redis_port" ] && is_bound_within_reach || return 1
  # The name is the fourth word of a directive, and "#unread" stands for a file that could not be read.
  ! printf '%s\n' "$directives" | grep -qiE '^([^ ]+ ){3}(#unread|rename-command (config|info) )' || return 1
  [ "$(state_of_passwords)" != new ] && is_in_acl_file
}
# Returns 0 if Redis will listen on an address that find_redis tries.
is_bound_within_reach() {
  local address
  for address in $(configured bind '*'); do
    case " * 0.0.0.0 127.0.0.1 localhost $(own_addresses) " in *" ${address#-} "*) return 0 ;; esac
  done
  return 1
}
# Returns 0 if Redis has no ACL file, or that file accepts the caller's $login and $password.
is_in_acl_file() {
  local file rules hash
  file=$(configured aclfile '')
  case $file in '') return 0 ;; [!/]*) file=$(configured dir "$PWD")/$file ;; esac
  rules=$($limiter 1 grep -s "^[[:space:]]*user ${login:-default} " "$root$file") || { [ -z "$login$password" ]; return; }
  hash=$(printf %s "$password" | sha256sum)
  case "$rules " in *' off '*) return 1 ;; *' nopass '* | *" >$password "* | *" #${hash%% *} "*) return 0 ;; esac
  return 1
}

# Returns 0 if this is the assigned primary, and Redis is still closed from its start or does not answer.
awaits_opening() { is_assigned_primary && { ! read_fence || [ "$value" = $closed_at_start ]; }; }

# Makes one attempt to open Redis, unless a controller is connected, or a peer has taken over or may have more
# data (awaits_peer_data in lost-data.sh). It opens nothing before $open_at, except after a clean restart with
# every peer a replica. Prints lines for the log; the status is unused.
#
# Sets $successor to the peer that has taken over. That is kept until the peer answers as a replica, since one
# that is down for a moment is still the successor.
open_unless_replaced() {
  local peer info value left are_replicas=yes
  for peer in $(IFS=,; echo ${named_peers#-}); do
    info=$(ask_peer "${peer#*=}" info replication)
    field role
    [ "$value" = slave ] || are_replicas=no
    [ "$value $peer" != "slave $successor" ] || successor=''
    { [ "$value" = master ] && [ -z "$successor" ] && is_successor; } || continue
    successor=$peer
    echo "Redis refuses writes, because ${peer%%=*} is a primary too. Start the controller, and run there: understudy status"
  done
  [ -z "$successor" ] || return 0
  time_until "$open_at"
  [ $left -le 0 ] || { [ -n "$history" ] && [ $are_replicas = yes ]; } || return 0
  ! awaits_peer_data || return 0
  # The peers may have taken seconds.
  ! controller_asks && read_record && is_assigned_primary && read_fence && [ "$value" = $closed_at_start ] &&
    [ "$(set_fence "$(open_value)")" = OK ] &&
    echo 'Opened Redis to writes: no controller is connected, and no other node answers as its successor.'
}

# Returns 0 if a peer that is a primary was promoted from this node's replication ID, or accepts writes. A
# primary that refuses writes is usually the one that this node has replaced.
is_successor() { # $info: the peer's INFO replication
  { field master_replid2 && [ "$value" = "$history" ]; } || ! field min_slaves_good_slaves || [ "$value" != 0 ]
}
