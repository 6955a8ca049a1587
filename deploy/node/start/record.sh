# Reads and writes the start record: how Redis must start on this node, whatever its config file says
# (docs/design/start-hook.md#the-start-record).
#
# The files in $lib/start:
#   record      one line, USER PRIMARY FENCE PORT PEERS, which read_record puts into:
#                 $own_user     the node's user of the resync guard, or - with the guard off
#                 $primary      HOST:PORT, or - on the primary itself
#                 $fence        min-replicas-to-write; a primary with $closed_by_controller is a standby
#                 $redis_port   the port of this node's Redis
#                 $named_peers  NAME=HOST:PORT,… or -
#               For example: understudy-replica-a - 1 6379 b=10.92.3.2:6379
#   epoch       that of the controller's last assignment
#   directives  "# PATH" of the config file, "# mark USER MARK" for each node, "# memory LIMIT USED" (bytes),
#               then settings and users as lines of such a file
#   passwords   the hash of every password that the group has had here
#   file-state  the config file's lines on role and guard, as of the record
#   file-limit  the config file's maxmemory (bytes), when Redis last ran with it
#   login, ca, client.pem   the Redis credentials
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $lib, $run, $group, $newline, $guard_prefix, the constants of fence.sh, and $epoch_here, the
#   highest epoch that this node has seen (epochs.sh).
# Sets: the five variables above, and $start_line.
# Borrows: file_state (file-state.sh) prints the text for file-state, and note_file_limit (config.sh) stores
#   file-limit. read_login (redis-client.sh) stores the credentials on stdin. need_current_epoch (epochs.sh)
#   refuses a command of an older epoch.

# Returns 0 if the argument is a valid name for a user of the resync guard.
is_guard_user() { case $1 in *[!A-Za-z0-9_.-]*) return 1 ;; "$guard_prefix"?*) ;; *) return 1 ;; esac; }
# Returns 0 if the argument is a valid HOST:PORT.
is_endpoint() {
  case $1 in [!A-Za-z0-9:]* | *[!A-Za-z0-9_.:%-]*) return 1 ;; ?*:*) ;; *) return 1 ;; esac
  is_number "${1##*:}" && [ "${1##*:}" -le 65535 ]
}
# Returns 0 if the arguments make a valid record.
is_record() { # USER PRIMARY FENCE PORT PEERS
  [ $# = 5 ] && { [ "$1" = - ] || is_guard_user "$1"; } && is_number "$3" && is_number "$4" || return 1
  [ "$2" = - ] || is_endpoint "$2" || return 1
  case $5 in *[!A-Za-z0-9_.:,=%-]*) return 1 ;; esac
}

# Sets the five variables of the record. Returns 1, and sets none, if it is missing or damaged.
read_record() {
  local line
  { read -r line <"$lib/start/record"; } 2>/dev/null || return 1
  set -- $line
  is_record "$@" || return 1
  own_user=$1 primary=$2 fence=$3 redis_port=$4 named_peers=$5
}
# Returns 0 if the record names this node as the primary, and it has not been replaced.
is_assigned_primary() { [ "$primary" = - ] && [ "$fence" != $closed_by_controller ]; } # needs read_record

# Stores the record with the current file state. Returns non-zero if it is invalid or cannot be written.
#
# FENCE may be a temporary value, with which a start or the watchdog has closed Redis. That says nothing about
# whether the node was replaced, so a recorded primary stays a primary, and a standby a standby.
write_record() { # USER PRIMARY FENCE PORT PEERS
  local own_user primary='' fence='' redis_port named_peers
  is_record "$@" || return 1
  read_record
  # The new PRIMARY and FENCE: a pattern that begins with - is for a primary. $fence is still the old one.
  case "$2 $3" in
    "- $closed_at_start") is_assigned_primary || fence=$closed_by_controller ;;
    "- $closed_by_watchdog") [ "$fence" = $closed_by_controller ] || fence=$3 ;;
    *" $closed_at_start") fence=$fence_off ;;
    *) fence=$3 ;;
  esac
  store record "$1 $2 $fence $4 $5" && store file-state "$(file_state)" && durable "$lib/start"
}

# Runs COMMAND under the record's lock and returns its status, or fails after 2 s without the lock. This is
# not the lock of the controller's commands, so that a slow disk cannot delay the start of a program.
with_record_lock() { { flock -w 2 8 && "$@"; } 8<"$lib/start"; } # COMMAND...
# Replaces $lib/start/NAME atomically, unless it has that text already. Returns 1 if the write fails.
store() { # NAME TEXT
  local file="$lib/start/$1"
  [ ! -e "$file" ] || [ "$(cat "$file")" != "$2" ] || return 0
  { printf %s "${2:+$2$newline}" >"$file.$$" && durable "$file.$$" && mv "$file.$$" "$file"; } || discard_draft "$file"
}
# Prints the mark that goes before this user's password, or nothing.
mark_of() { sed -n "s/^# mark $1 //p" "$lib/start/directives" 2>/dev/null; } # GUARD_USER
# Prints the password hashes in the user lines on stdin, except those of guard users.
hashes_in() { grep '^user ' | grep -v "^user $guard_prefix" | grep -oE '#[0-9a-f]{64}'; }

# Prints the directives on stdin, up to an empty line. It drops those with which the controller's key could
# make Redis load code or write elsewhere.
read_directives() {
  local line
  while IFS= read -r line && [ -n "$line" ]; do
    case ${line%% *} in
      '#' | tls-*[a-z]-file | tls-ca-cert-dir) case ${line%% *} in *[!a-z#-]*) continue ;; esac ;;
      '' | *[!a-z0-9-]* | *file | *filename | *dir | *dirname | include | loadmodule | enable-* | rename-command | unixsocket*) continue ;;
    esac
    printf '%s\n' "$line"
  done
}

# The controller's command save-start. stdin has the directives, an empty line, and the credentials. Returns 0
# once all is stored, and otherwise exits with the verdict "refused" or "unknown" (reply.sh).
save_start() { # EPOCH USER PRIMARY FENCE PORT PEERS
  local login_folder="$lib/start" directives epoch="${1-}"
  need number "$epoch" 'the epoch'
  need_current_epoch "$epoch"
  shift
  is_record "$@" || bad 'the start record is not valid'
  directives=$(read_directives)
  {
    { [ -d "$login_folder" ] || { mkdir -p "$login_folder" && durable "$lib"; }; } && read_login &&
      store passwords "$({ cat "$lib/start/passwords" 2>/dev/null; printf '%s\n' "$directives" | hashes_in; } | sort -u)" &&
      store directives "$directives" && with_record_lock assign "$epoch" "$@" && note_file_limit
  } || not_stored
}
# Exits with the verdict "unknown".
not_stored() { unknown "cannot write to $lib/start. Check that its disk is writable and has free space"; }
# Stores the epoch and the record, and returns non-zero if that fails. A stale epoch exits with "refused".
assign() { # EPOCH USER PRIMARY FENCE PORT PEERS
  need_current_epoch "$1"
  store epoch "$1" && shift && write_record "$@"
}

# The controller's command assign-standby: a replaced primary starts closed from now on. Returns 0, or exits
# with the verdict "refused" or "unknown".
assign_standby() {
  local own_user primary fence redis_port named_peers
  read_record || refuse NotAllowed 'this node has no start record'
  with_record_lock mark_replaced || not_stored
}

# Does that under the lock, and returns non-zero if it fails. $run/replaced tells record_running that a Redis
# which still runs may be open, but not because somebody has made it the primary again.
mark_replaced() {
  read_record && replace "$run/replaced" '' || return 1
  [ "$primary" != - ] || fence=$closed_by_controller
  assign "$epoch_here" "$own_user" "$primary" "$fence" "$redis_port" "$named_peers"
}

# Returns 0 if the start hook is installed. A daemon-reload deletes the generated units for a moment. systemd
# answers only after it.
has_start_hook() {
  local unit="understudy-redis-$group.service"
  [ ! -e "$root/run/systemd/generator/$unit" ] || return 0
  [ -e "$root/etc/systemd/system-generators/understudy-$group" ] &&
    [ "$(systemd show --property=LoadState -- "$unit")" != LoadState=not-found ]
}

# Sets $start_line to the probe's lines on the record, the assignment and the journal. It is empty unless the
# hook is installed, so the controller sends no record that nothing would read.
look_at_record() {
  local own_user primary fence redis_port named_peers role=standby epoch=0 entry entries=''
  start_line=''
  has_start_hook || return 0
  start_line="starts-with none$newline"
  read_record || return 0
  ! is_assigned_primary || role=primary
  [ ! -r "$lib/start/epoch" ] || read -r epoch <"$lib/start/epoch"
  [ ! -r "$lib/start/journal" ] || while read -r entry; do entries=$entries,$entry; done <"$lib/start/journal"
  start_line="starts-with $own_user $primary $fence $redis_port $named_peers
assignment $role $epoch
journal ${entries#,}
"
}
