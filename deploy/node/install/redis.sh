# What an uninstallation changes in Redis.

# stdin: "redis PORT", then the credentials as read_login takes them.
release_redis() {
  local kind redis_port redis_host=''
  read -r kind redis_port || return 0
  [ "$kind" = redis ] || return 0
  (umask 077 && read_login)
  # Redis may be down, which must not stop the uninstallation.
  { find_redis "$redis" && restore_replication; } || :
  open_assigned_primary || :
  [ -z "$resets" ] || reset_redis ||
    say "warning: Redis is down or refused a command. Set these yourself:$resets. Then delete its users ${guard_prefix}NAME"
  correct_config ||
    say 'warning: Redis is down, or its config file cannot be read or written. Before Redis next starts, check replicaof, requirepass, masterauth, masteruser and appendonly there'
}
# Nothing is left that would open it (start/closed-start.sh).
open_assigned_primary() {
  local primary fence value
  had_hook && read -r _ primary fence _ <"$run/last-start/record" && [ "$primary" = - ] && [ "$fence" != $closed_by_controller ] || return 0
  read_fence && [ "$value" = $closed_at_start ] && set_fence "$(open_value)" >/dev/null
}
reset_redis() {
  local setting name
  for setting in $resets; do
    [ "$(ask_redis config set "${setting%%:*}" "${setting#*:}")" = OK ] || return 1
  done
  for name in $(ask_redis acl list | guard_users_in); do
    [ "$(ask_redis acl deluser "$name")" = 1 ] || say "kept: the Redis user $name"
  done
  ask_redis acl save >/dev/null
  say 'restored the settings of Redis'
}
