#!/bin/sh
# The start hook of a Redis unit on the local host (docs/design/programs.md#redis-on-local-hosts).
#   local-redis.sh print_options|open_unattended|note_file_state RECORD COMMAND [ARGUMENT…]
# controller/adapters/hosts/local/redis/start-record.ts writes RECORD and the files in RECORD.d.
# shellcheck disable=SC1090,SC2034,SC2154 # It shares functions and variables with the node script.

export LC_ALL=C PATH="$PATH:${3%/*}"
task=$1 record=$2 lib=$2.d config=/dev/null root='' parts=${0%/*}/node guard_prefix=understudy-replica- newline='
'
shift 3
[ -e "$record" ] || [ -d "$lib" ] || exit 0
for part in "$parts/coreutils.sh" "$parts/redis-config.sh" "$parts"/start/*.sh; do . "$part"; done
set -f

recorded() { sed -n "s/.*$1:\"\{0,1\}\([^\",}]*\).*/\1/p" "$record" 2>/dev/null; } # KEY_PATTERN
configured() { printf '%s\n' "$directives" | awk -v name="^($1)\$" '$4 ~ name { last = $5 } END { print last }'; } # NAME_PATTERN

note_file_state() { mkdir -p "$lib/start" && store directives "# $config" && store file-state "$(file_state)"; }

# Sets $own_user, $primary and $fence. With the guard off, the config file alone decides.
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
  [ "$fence" != "$fence_off" ] || fence=$(configured 'min-(replicas|slaves)-to-write')
  # CONFIG REWRITE has saved a closed start.
  [ "$fence" != "$closed_at_start" ] || fence=$(($(recorded '"minReplicas"') + 0))
}

print_options() {
  read_start
  if [ "$own_user" = - ]; then
    case $(configured 'replicaof|slaveof') in '' | [Nn][Oo]) close_primary ;; esac
  else
    echo "--masteruser $own_user"
    # Redis logs in as its masteruser only if it has a password.
    has_password && [ -n "$(configured 'masterauth|primaryauth|#unread')" ] ||
      echo "--masterauth $(recorded '"mark"')understudy-no-password"
    case $primary in
      # No option undoes a replicaof. If the file cannot be changed, Redis starts as a guarded replica.
      -) comment_out '(replicaof|slaveof)[[:space:]]' 'this node is the primary'; close_primary ;;
      *) echo "--replicaof ${primary%:*} ${primary##*:}" ;;
    esac
  fi
  # A maximum lag of 0 turns the fence off.
  [ "$fence $(configured 'min-(replicas|slaves)-max-lag')" != "$closed_at_start 0" ] || echo '--min-replicas-max-lag 10'
  [ -z "$fence" ] || echo "--min-replicas-to-write $fence"
}
has_password() { [ "$(recorded '"hasPassword"')" = true ]; }

close_primary() {
  if [ -e "$lib/standby" ]; then
    fence=$closed_at_start
    echo "Redis refuses writes, because another node has replaced it as the primary. If its group is gone, run: rm '$lib/standby'" >&2
  elif controller_lives && can_log_in; then
    fence=$closed_at_start
  fi
}
controller_lives() {
  { read -r pid ticks <"$lib/controller" && read -r stat <"/proc/$pid/stat"; } 2>/dev/null || return 1
  # shellcheck disable=SC2086 # the fields
  set -- ${stat##*) }
  [ "${20}" = "$ticks" ] && [ "$1" != Z ]
}
can_log_in() { [ -n "$client" ] && { ! has_password || [ -n "$(configured 'masterauth|primaryauth|requirepass')" ]; }; }

comment_out() { # PATTERN REASON
  grep -qsiE "^[[:space:]]*$1" "$config" && cp -p "$config" "$config.new" &&
    sed -E "s/^[[:space:]]*$1/# Understudy: $2. &/I" "$config" >"$config.new" &&
    durable "$config.new" && mv -f "$config.new" "$config"
}

# Runs beside a closed Redis, because the controller may exit, hang or lose its connection before it has opened it.
open_unattended() {
  misses=0
  while sleep 1 && kill -0 "$PPID" 2>/dev/null; do
    case $(ask_fence) in *"${newline}$closed_at_start") ;; min-*) return ;; *) continue ;; esac
    if [ -e "$lib/standby" ] || ask_redis client list type normal | grep -q ' name=understudy:.* idle=[0-2] '; then
      misses=0
    elif [ $((misses += 1)) -ge 3 ]; then
      read_start
      comment_out "min-replicas-to-write $closed_at_start" 'this was meant for one start'
      echo "No controller is connected. Setting min-replicas-to-write to ${fence:=$fence_off}: $(set_fence "$fence")"
    fi
  done
}
ask_redis() { # WORD...
  while IFS= read -r word; do set -- "${word%% *}" "${word#* }" "$@"; done <"$lib/client-options"
  [ ! -s "$lib/ca" ] || set -- --cacert "$lib/ca" "$@"
  [ ! -e "$lib/ca" ] || set -- --tls "$@"
  for name in 'masterauth|primaryauth' requirepass; do
    password=$(decoded "$(configured "$name")")
    reply=$(REDISCLI_AUTH=${password#understudy-group-*:} $limiter 2 "$client" "$@" 2>/dev/null)
    case $reply in NOAUTH*) ;; *) break ;; esac
  done
  printf '%s\n' "$reply"
}
is_number() { case $1 in '' | *[!0-9]*) return 1 ;; esac; }

case ${1--} in -*) ;; /*) config=$1 && shift ;; *) config=$PWD/$1 && shift ;; esac
config_user=$(id -u) config_directory=$PWD client=$(command -v redis-cli || command -v valkey-cli)
directives=$(config_options=$(options_as_lines "$@") read_config "$config") || directives='- 0 written #unread -'
"$task"
