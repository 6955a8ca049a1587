# Updates the Redis password file of a controller that runs on this node. With a controller on each of two
# nodes, `understudy rotate-password` runs on one, and calls this on the other.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, and $redis_client, the function that runs redis-cli as a given user (redis-client.sh).
# Sets: no globals.
# Borrows: find_redis (redis-address.sh) sets $redis_host. `bad` and `refuse` (reply.sh) print the verdict
#   "refused" and exit.

# The command save-password. It replaces only an existing password file, only on a node whose controller uses
# a database, and only with a password that this Redis accepts. With an empty password, it checks the first
# two conditions and writes nothing. Returns 0, or exits with the verdict "refused".
save_password() { # FILE_NAME REDIS_PORT; stdin: user and password
  local file="$root/etc/understudy/$1" redis_port="$2" redis_host='' user='' password=''
  case $1 in *[!A-Za-z0-9_.-]* | .*) bad 'the name of the file is not valid' ;; *password) ;; *) bad 'that is no password file' ;; esac
  [ -e "$root/etc/understudy/store-url" ] || refuse NotAllowed 'no controller with a database is set up here'
  { [ -f "$file" ] && [ ! -L "$file" ]; } || refuse NotAllowed "/etc/understudy/$1 is not a regular file"
  IFS= read -r user || :
  IFS= read -r password || :
  [ -n "$password" ] || return 0
  find_redis
  # shellcheck disable=SC2030
  [ "$(REDISCLI_AUTH=$password && export REDISCLI_AUTH && $redis_client "$user" ping 2>/dev/null)" = PONG ] ||
    refuse NotAllowed 'Redis on this node does not accept that password'
  { cp -p "$file" "$file.new" && printf '%s\n' "$password" >"$file.new" && sync -d "$file.new" && mv "$file.new" "$file" &&
    sync -d "${file%/*}"; } || refuse NotAllowed "/etc/understudy/$1 cannot be written"
}
