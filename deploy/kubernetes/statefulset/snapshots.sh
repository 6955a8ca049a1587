#!/bin/sh
# The main process of the sidecar, the pod's second container. It lets the controller store and read preserved
# snapshots on the pod's volume. The image has no other server than Redis, so a second Redis, without data,
# serves as the mailbox: the controller (controller/adapters/backup/preserved/sidecar-store.ts) pushes a
# request to a list, and `serve` answers in another. It also runs follow-secrets.sh, and `hooks.sh announce`
# every 10 s.
#   snapshots.sh [FOLDER [PASSWORD_FILE [PORT [BIND_ADDRESS]]]]
#
# Reads: $transport (common.sh, which also explains the terms).
# Sets: $folder, $password_file, $port and $address from its arguments, $hooks (the folder of these scripts),
#   $block_bytes, $reserve_bytes, and SIDECAR_PASSWORD, which it exports.
set -uf
# shellcheck source-path=SCRIPTDIR
. "${0%/*}/common.sh"
hooks=$(cd "${0%/*}" && pwd)
folder=${1:-/data/preserved} password_file=${2:-/auth/password} port=${3:-6380} address=${4-}
block_bytes=4194304
# Redis must still be able to write its own files.
reserve_bytes=67108864

# Sends a command to the sidecar's Redis, and prints the reply. Returns non-zero if it fails.
relay() { ask_with "$SIDECAR_PASSWORD" 60 $transport 127.0.0.1 -p "$port" --raw "$@"; }
# Prints the free bytes of the volume.
free_bytes() { echo $(($(stat -f -c '%a * %S' .))); }
# Deletes an unfinished upload, prints the reason, and returns 1.
abandon() { rm -f "draft/$1" && echo "$2" && return 1; } # NAME REASON

# Prints the names in the folder. For each folder of damaged.sh, it also prints NAME_BYTES with its size.
list() (
  set +f
  ls
  for damaged in *-damaged; do
    bytes=0
    for file in "$damaged"/*; do [ ! -f "$file" ] || bytes=$((bytes + $(stat -c %s "$file"))); done
    [ ! -d "$damaged" ] || echo "${damaged}_$bytes"
  done
)

# Carries out one request, and prints its result. Returns non-zero, and prints the reason, if it fails. An
# upload is begin, an append for each block, and a commit. ARGUMENT depends on the verb:
#   append  the length of the block, which the controller has put into the key input:ID
#   commit  the SHA-256 of the whole file
#   read    the number of the block
carry_out() { # ID VERB NAME ARGUMENT
  case $3$4 in .* | -* | *[!A-Za-z0-9_.-]*) echo 'the request is not valid' && return 1 ;; esac
  case $2 in
    list) list ;;
    free) free_bytes ;;
    begin) rm -rf draft && mkdir draft ;;
    append)
      [ "$(free_bytes)" -gt $reserve_bytes ] || abandon "$3" "the pod's volume is nearly full" || return
      relay getdel "input:$1" | head -c "$4" >>"draft/$3"
      ;;
    commit)
      [ "$(sha256sum <"draft/$3")" = "$4  -" ] || abandon "$3" 'the data did not arrive whole' || return
      sync "draft/$3" && mv "draft/$3" "$3" && sync . ..
      ;;
    read) dd if="$3" bs=$block_bytes skip="$4" count=1 iflag=fullblock status=none ;;
    remove) rm -rf "$3" ;;
    *) echo "this sidecar does not know $2" && return 1 ;;
  esac
}

# Takes requests from the list `requests`, and never returns. Each one's output goes to the list reply:ID,
# followed by + for success or - for failure.
serve() {
  while :; do
    # shellcheck disable=SC2046 # the words of the request
    set -- $(relay blpop requests 10 2>/dev/null)
    [ "${1-}" = requests ] || { sleep 0.2 && continue; }
    { carry_out "${2-}" "${3-}" "${4-}" "${5-}" 2>&1 && printf + || printf -; } | relay -x rpush "reply:${2-}" >/dev/null
    relay expire "reply:${2-}" 60 >/dev/null
  done
}

mkdir -p "$folder" && cd "$folder" || exit
# A random password with which these scripts log in to the sidecar's Redis. Unlike the group's password, it
# never changes while they run. follow-secrets.sh adds the group's, for the controller.
SIDECAR_PASSWORD=$(head -c 32 /dev/urandom | sha256sum | cut -c 1-64)
export SIDECAR_PASSWORD
serve &
sh "$hooks/follow-secrets.sh" "${folder%/*}/redis.conf" "$password_file" "$port" &
# In a subshell, since dash and ash remember a background job until it is waited for.
while sleep 10; do (sh "$hooks/hooks.sh" announce &); done >/dev/null 2>&1 &
# The sidecar's Redis reads its config from stdin. The container ends when it exits.
printf '%s\n' "requirepass $SIDECAR_PASSWORD" "port $port" "$(tls_settings "$port")" |
  redis-server - ${address:+--bind "$address"} --save '' --maxmemory 64mb --hz 1 --loglevel warning &
trap exit TERM
wait $!
