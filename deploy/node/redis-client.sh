# Sends commands to the Redis at $redis_host and $redis_port. find_redis (redis-address.sh) sets the address.

redis_client=ask_by_cli
# Where the credentials are, if not in $run.
login_folder=''

# stdin: the user and the password. With TLS, the CA follows, or one empty line for the system's. Before it may stand
# "# client", a client certificate with its key, and an empty line.
read_login() {
  local user password line run="${login_folder:-$run}"
  IFS= read -r user || :
  IFS= read -r password || :
  printf '%s\n' "$user" "$password" >"$run/login.$$" && commit_login "$run/login" || discard_draft "$run/login" || return 1
  IFS= read -r line || { rm -f "$run/ca" "$run/client.pem"; return; }
  if [ "$line" = '# client' ]; then
    { copy_paragraph >"$run/client.pem.$$" && commit_login "$run/client.pem"; } || discard_draft "$run/client.pem" || return 1
    IFS= read -r line || :
  else
    rm -f "$run/client.pem"
  fi
  { { [ -z "$line" ] || printf '%s\n' "$line"; cat; } >"$run/ca.$$" && commit_login "$run/ca"; } || discard_draft "$run/ca"
}
# Copies stdin up to an empty line. Returns 1 if a write fails or the input ends before it.
copy_paragraph() {
  local line
  while IFS= read -r line; do
    [ -n "$line" ] || return 0
    printf '%s\n' "$line" || break
  done
  return 1
}
commit_login() { { [ -z "$login_folder" ] || durable "$1.$$"; } && mv "$1.$$" "$1"; } # FILE

ask_redis() { # COMMAND...: prints the reply, within a second
  local user='' password='' run="${login_folder:-$run}"
  [ ! -r "$run/login" ] || { IFS= read -r user || :; IFS= read -r password || :; } <"$run/login"
  if [ -n "$password" ]; then
    local REDISCLI_AUTH="$password"
    export REDISCLI_AUTH
  fi
  $redis_client "$user" "$@" 2>/dev/null
}
ask_by_cli() { # USER COMMAND...
  local user="$1" cli=redis-cli
  shift
  [ -n "$redis_host" ] || return 1
  # Until Redis has its first password, AUTH without a user fails, and redis-cli 6.2 then sends no command.
  [ -z "${REDISCLI_AUTH-}" ] || : "${user:=default}"
  set -- -h "$redis_host" -p "$redis_port" ${user:+--user "$user"} "$@"
  [ ! -s "$run/ca" ] || set -- --cacert "$run/ca" "$@"
  [ ! -s "$run/client.pem" ] || set -- --cert "$run/client.pem" --key "$run/client.pem" "$@"
  [ ! -e "$run/ca" ] || set -- --tls "$@"
  command -v redis-cli >/dev/null || cli=valkey-cli
  $limiter "${redis_seconds:-1}" $cli ${REDISCLI_AUTH:+--no-auth-warning} "$@"
}

setting() { # NAME: $value
  value=$(ask_redis config get "$1") || return 1
  case $value in "$1") value='' ;; "$1$newline"*) value=${value#*"$newline"} ;; *) return 1 ;; esac
}

# Returns 0 if the AOF is complete. One that was turned on at run time, or follows a full resync, is not until
# its first rewrite has succeeded. INFO cannot tell that rewrite from a later one.
is_aof_complete() { # INFO_PERSISTENCE
  local line
  for line in aof_rewrite_in_progress:0 aof_rewrite_scheduled:0 aof_last_bgrewrite_status:ok aof_last_write_status:ok; do
    case $1 in *"$newline$line"*) ;; *) return 1 ;; esac
  done
}
