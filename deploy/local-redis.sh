#!/bin/sh
# The start hook for a Redis that the controller runs on its own machine, without systemd or SSH
# (docs/design/programs.md#redis-on-local-hosts). The config file may be outdated, so this makes Redis start
# with the role, resync guard and write fence that the controller has last recorded.
#
#   local-redis.sh TASK RECORD COMMAND [ARGUMENT…]
#
# COMMAND is that of Redis, and TASK names the function to run:
#   print_options    prints options to add to COMMAND; local-unit.sh runs it before each start
#   open_unattended  lets a primary accept writes if no controller comes; local-unit.sh runs it beside Redis
#   note_file_state  notes what the config file says now; the controller runs it after it has written RECORD
#
# RECORD is the start record, as JSON. controller/adapters/hosts/local/redis/start-record.ts writes it, and
# these files in the folder RECORD.d:
#   standby             exists if this node was the primary, and another has replaced it
#   controller          the PID and start time of the controller
#   client-options, ca  how redis-cli reaches Redis
#
# Terms and shared globals: deploy/node/README.md.
# Reads: its arguments, and three values of min-replicas-to-write from node/start/fence.sh: $fence_off,
#   $fenced (writes need a replica) and $closed_at_start (Redis is closed, and refuses all writes).
# Sets: $record, $lib (RECORD.d), $config (Redis's config file), $client (the path of redis-cli), the results
#   of read_start, the globals that the borrowed functions need, and $directives. That is the config, a line
#   for each directive: "FILE LINE ORIGIN NAME ARGUMENT...". An unreadable file gives the NAME "#unread".
# Borrows: from node/, read_config prints those lines, and `store NAME TEXT` writes $lib/start/NAME.
#   adopt_file_state updates the results of read_start if CONFIG REWRITE has saved newer ones than the record
#   has. ask_fence and set_fence get and set min-replicas-to-write, through ask_redis below.
# shellcheck disable=SC1090,SC2034,SC2154 # It shares functions and variables with the node script.

export LC_ALL=C PATH="$PATH:${3%/*}"
task=$1 record=$2 lib=$2.d config=/dev/null root='' parts=${0%/*}/node guard_prefix=understudy-replica- newline='
'
shift 3
[ -e "$record" ] || [ -d "$lib" ] || exit 0
for part in "$parts/coreutils.sh" "$parts/redis-config.sh" "$parts"/start/*.sh; do . "$part"; done
set -f

# Prints a value from the JSON in $record, or nothing.
recorded() { sed -n "s/.*$1:\"\{0,1\}\([^\",}]*\).*/\1/p" "$record" 2>/dev/null; } # KEY_PATTERN
# Prints the value of a setting in the config, or nothing. In awk, $4 is a directive's name and $5 its first
# argument. The last line wins, as in Redis.
configured() { printf '%s\n' "$directives" | awk -v name="^($1)\$" '$4 ~ name { last = $5 } END { print last }'; } # NAME_PATTERN

# Saves the config file's lines on role, guard and fence, with which adopt_file_state later compares the file.
# Returns non-zero if it cannot.
note_file_state() { mkdir -p "$lib/start" && store directives "# $config" && store file-state "$(file_state)"; }

# Works out how Redis must start, and sets the variables below. The status is unused.
#   $own_user  the ACL user as which it replicates, or - if the resync guard is off. The config file alone
#              then decides
#   $primary   HOST:PORT of its primary, or - if it is the primary itself
#   $fence     its min-replicas-to-write, or nothing if neither the record nor the file sets one
read_start() {
  own_user=$(recorded '"user"') primary=- fence=$fence_off
  if is_guard_user "$own_user"; then
    primary=$(recorded '"replicaOf":{[^}]*"host"'):$(recorded '"replicaOf":{[^}]*"port"')
    is_endpoint "$primary" || primary=-
    [ "$(recorded '"minReplicas"')" = "$fence_off" ] || fence=$fenced
    # A record of an earlier release has no file state, so any rewrite with the guard counts as later.
    [ -s "$lib/start/file-state" ] || { note_file_state && store file-state none; }
    adopt_file_state
  else
    own_user=-
  fi
  # Where the record asks for no fence, the file's own value applies.
  [ "$fence" != "$fence_off" ] || fence=$(configured 'min-(replicas|slaves)-to-write')
  # That value is meant for one start. If CONFIG REWRITE has saved it, use the record's, or 0.
  [ "$fence" != "$closed_at_start" ] || fence=$(($(recorded '"minReplicas"') + 0))
}

# Prints the options for this start of Redis. On a primary, it also comments out a replicaof in the config
# file.
print_options() {
  read_start
  if [ "$own_user" = - ]; then
    case $(configured 'replicaof|slaveof') in '' | [Nn][Oo]) close_primary ;; esac
  else
    echo "--masteruser $own_user"
    # Redis logs in as its masteruser only if it has a password. So give it a placeholder, unless the group
    # has a password and the config has a masterauth, or could not be read and may have one.
    has_password && [ -n "$(configured 'masterauth|primaryauth|#unread')" ] ||
      echo "--masterauth $(recorded '"mark"')understudy-no-password"
    case $primary in
      # No option undoes a replicaof. If the file cannot be changed, Redis starts as a guarded replica.
      -) comment_out '(replicaof|slaveof)[[:space:]]' 'this node is the primary'; close_primary ;;
      *) echo "--replicaof ${primary%:*} ${primary##*:}" ;;
    esac
  fi
  # Redis ignores min-replicas-to-write while the maximum lag is 0, so a closed start needs another lag.
  [ "$fence $(configured 'min-(replicas|slaves)-max-lag')" != "$closed_at_start 0" ] || echo '--min-replicas-max-lag 10'
  [ -z "$fence" ] || echo "--min-replicas-to-write $fence"
}
# Returns 0 if the record says that the group has a password.
has_password() { [ "$(recorded '"hasPassword"')" = true ]; }

# Decides whether a primary starts closed, and then sets $fence to $closed_at_start. A replaced primary always
# does. Any other does if a controller runs to check its data, and open_unattended could log in to open it.
close_primary() {
  if [ -e "$lib/standby" ]; then
    fence=$closed_at_start
    echo "Redis refuses writes, because another node has replaced it as the primary. The file $lib/standby records that." >&2
  elif controller_lives && can_log_in; then
    fence=$closed_at_start
  fi
}
# Returns 0 if the controller's recorded process still runs. Its start time tells it from a reused PID.
controller_lives() {
  { read -r pid ticks <"$lib/controller" && read -r stat <"/proc/$pid/stat"; } 2>/dev/null || return 1
  # shellcheck disable=SC2086 # the fields
  set -- ${stat##*) }
  # Without the PID and the name, the 1st field is the state (Z for a zombie) and the 20th the start time.
  [ "${20}" = "$ticks" ] && [ "$1" != Z ]
}
# Returns 0 if there is a client program and, where a password is needed, the config file has one.
can_log_in() { [ -n "$client" ] && { ! has_password || [ -n "$(configured 'masterauth|primaryauth|requirepass')" ]; }; }

# Comments out the config file's lines that begin with PATTERN. Returns non-zero if there are none, or it
# cannot.
comment_out() { # PATTERN REASON
  grep -qsiE "^[[:space:]]*$1" "$config" && cp -p "$config" "$config.new" &&
    sed -E "s/^[[:space:]]*$1/# Understudy: $2. &/I" "$config" >"$config.new" &&
    durable "$config.new" && mv -f "$config.new" "$config"
}

# Runs beside a closed Redis, because the controller may exit, hang or lose its connection before it has
# opened it. It opens Redis after three checks without a controller, unless this primary was replaced. It
# returns once Redis is open, or the parent process has exited.
open_unattended() {
  misses=0
  while sleep 1 && kill -0 "$PPID" 2>/dev/null; do
    # Go on if Redis is still closed, return if it has another value, and ask again if it does not answer.
    case $(ask_fence) in *"${newline}$closed_at_start") ;; min-*) return ;; *) continue ;; esac
    # A controller counts if its connection has been idle for less than 3 s.
    if [ -e "$lib/standby" ] || ask_redis client list type normal | grep -q ' name=understudy:.* idle=[0-2] '; then
      misses=0
    elif [ $((misses += 1)) -ge 3 ]; then
      read_start
      comment_out "min-replicas-to-write $closed_at_start" 'this was meant for one start'
      echo "No controller is connected. Setting min-replicas-to-write to ${fence:=$fence_off}: $(set_fence "$fence")"
    fi
  done
}
# Prints Redis's reply to a command. It tries the password of masterauth, and then that of requirepass.
ask_redis() { # WORD...
  while IFS= read -r word; do set -- "${word%% *}" "${word#* }" "$@"; done <"$lib/client-options"
  [ ! -s "$lib/ca" ] || set -- --cacert "$lib/ca" "$@"
  [ ! -e "$lib/ca" ] || set -- --tls "$@"
  for name in 'masterauth|primaryauth' requirepass; do
    # masterauth has the group's mark, understudy-group-…:, before the password.
    password=$(decoded "$(configured "$name")")
    reply=$(REDISCLI_AUTH=${password#understudy-group-*:} $limiter 2 "$client" "$@" 2>/dev/null)
    case $reply in NOAUTH*) ;; *) break ;; esac
  done
  printf '%s\n' "$reply"
}
# Returns 0 if the argument has only digits.
is_number() { case $1 in '' | *[!0-9]*) return 1 ;; esac; }

# The first argument of Redis is its config file, unless it is an option.
case ${1--} in -*) ;; /*) config=$1 && shift ;; *) config=$PWD/$1 && shift ;; esac
config_user=$(id -u) config_directory=$PWD client=$(command -v redis-cli || command -v valkey-cli)
directives=$(config_options=$(options_as_lines "$@") read_config "$config") || directives='- 0 written #unread -'
"$task"
