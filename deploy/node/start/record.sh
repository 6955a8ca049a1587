# The start record: how Redis must start on this node, whatever its config file says (docs/design/start-hook.md).
#
# $lib/start/record has one line: USER PRIMARY FENCE PORT PEERS. USER is the node's guard user, PRIMARY is HOST:PORT or -
# on the primary itself, FENCE is 0 or 1, and PEERS is NAME=HOST:PORT,… or -. The Redis credentials are beside it.

is_guard_user() { case $1 in *[!A-Za-z0-9_.-]*) return 1 ;; "$guard_prefix"?*) ;; *) return 1 ;; esac; }
is_endpoint() {
  case $1 in [!A-Za-z0-9:]* | *[!A-Za-z0-9_.:%-]*) return 1 ;; ?*:*) ;; *) return 1 ;; esac
  is_number "${1##*:}" && [ "${1##*:}" -le 65535 ]
}
is_record() { # USER PRIMARY FENCE PORT PEERS
  [ $# = 5 ] && is_guard_user "$1" && is_number "$4" || return 1
  [ "$2" = - ] || is_endpoint "$2" || return 1
  case $3 in 0 | 1) ;; *) return 1 ;; esac
  case $5 in *[!A-Za-z0-9_.:,=%-]*) return 1 ;; esac
}

# Sets $own_user, $primary, $fence, $redis_port and $named_peers. A damaged record counts as none.
read_record() {
  local line
  { read -r line <"$lib/start/record"; } 2>/dev/null || return 1
  set -- $line
  is_record "$@" || return 1
  own_user=$1 primary=$2 fence=$3 redis_port=$4 named_peers=$5
}
write_record() { # USER PRIMARY FENCE PORT PEERS
  local file="$lib/start/record"
  is_record "$@" && echo "$*" >"$file.$$" && durable "$file.$$" && mv "$file.$$" "$file" && durable "$lib/start"
}

# It takes no lock, so that a slow disk cannot delay the start of a program.
record_start() { # EPOCH [USER PRIMARY FENCE PORT PEERS]; stdin: the credentials. Without a record, deletes it.
  local login_folder="$lib/start"
  need number "${1-}" 'the epoch'
  read_epoch
  [ "$1" -ge "$epoch_here" ] || refuse EpochTooOld "epoch $1 is too old: this node has already accepted epoch $epoch_here"
  shift
  [ $# != 0 ] || { forget_start; return; }
  is_record "$@" || bad 'the start record is not valid'
  { mkdir -p "$login_folder" && read_login && durable "$login_folder/login" && write_record "$@" && durable "$lib"; } ||
    unknown "cannot write to $lib/start"
}

# For observe: $start_line is empty unless the hook is installed, so the controller sends no record that nothing would read.
look_at_record() {
  local own_user primary fence redis_port named_peers
  start_line=''
  [ -e "$root/run/systemd/generator/understudy-redis-$group.service" ] || return 0
  start_line="start-record none$newline"
  ! read_record || start_line="start-record $own_user $primary $fence $redis_port $named_peers$newline"
}
