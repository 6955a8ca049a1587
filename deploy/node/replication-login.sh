# Returns this node's Redis to replication that works without a controller (reconcilers/facts/replication/resync-guard.ts).

guard_prefix=understudy-replica-
# As masterauth in a group without a password.
placeholder=understudy-no-password

# Prints the names of the guard users in the ACL LIST reply on stdin.
guard_users_in() { sed -n "s/^user \\(${guard_prefix}[^ ]*\\) .*/\\1/p"; }

# Deletes the start record.
forget_start() {
  local folder="$root/var/lib/understudy/$group"
  [ -d "$folder/start" ] || return 0
  rm -rf "$folder/start"
  sync -d "$folder" 2>/dev/null || :
}

# The caller saves the result for the next start.
restore_replication() {
  release_resync_guard ||
    echo "warning: Redis here may still replicate as a user that only a controller enables. If CONFIG GET masteruser shows ${guard_prefix}NAME, give masteruser and masterauth your own login on each node, also in redis.conf"
}
release_resync_guard() {
  local own users name value login='' run="${login_folder:-$run}"
  own=$(ask_redis config get masteruser)
  case $own in
    "masteruser$newline$guard_prefix"*) own=${own#*"$newline"} ;;
    masteruser*) return 0 ;;
    *) return 1 ;;
  esac
  # A peer that is away still has its guard user, and must be able to attach.
  users=$(ask_redis acl list) || return 1
  for name in $(printf '%s\n' "$users" | guard_users_in); do
    [ "$name" = "$own" ] || [ "$(ask_redis acl setuser "$name" on)" = OK ] || return 1
  done
  [ ! -r "$run/login" ] || IFS= read -r login <"$run/login"
  [ "$(ask_redis config set masteruser "$login")" = OK ] || return 1
  setting masterauth || return 1
  # The group's mark (controller/adapters/redis/membership/group-mark.ts). The password goes by stdin, since arguments are public.
  value=${value#understudy-group-*:}
  [ "$(printf %s "${value#"$placeholder"}" | ask_redis -x config set masterauth)" = OK ] || return 1
  # Fails where Redis has no ACL file.
  ask_redis acl save >/dev/null
  echo 'Redis replicates with its ordinary credentials again'
}
