# Preserves snapshots of diverged data.

# A copy goes on when this script has ended: $run/copying says "running" and then how it went, $run/copy.lock is held
# until then.
begin_copy() { # EPOCH PATH HISTORY OFFSET
  local ended
  exec 8>"$run/copy.lock" || unknown "cannot lock $run"
  flock -n 8 || refuse HostBusy 'another copy is still being made'
  replace "$run/copying" running
  (
    trap '' HUP
    saving=''
    ended=$(copy_aside "$@") || ended='refused PreserveImpossible the copy was interrupted'
    replace "$run/copying" "$ended"
  ) </dev/null >/dev/null 2>&1 9>&- &
  exec 8>&-
}
copy_state() { # $copying: running, "copy BYTES PATH", "refused REASON text", or nothing
  copying=''
  [ -r "$run/copying" ] || return 0
  read -r copying <"$run/copying" || :
  if [ "$copying" = running ] && flock -n "$run/copy.lock" true; then
    # It has just ended, or its processes were killed.
    read -r copying <"$run/copying" || :
    [ "$copying" != running ] || copying=''
  fi
}
await_copy() {
  local tries copying
  tries=0
  while read -r copying <"$run/copying" && [ "$copying" = running ] && [ $tries -lt 20 ]; do
    tries=$((tries + 1))
    sleep 0.05
  done
  case $copying in
    running) echo 'copying running' ;;
    refused*) finish "$copying" ;;
    *) printf '%s\n' "$copying" ;;
  esac
}

# The index of the copies, the newest first; "-" stands for a value that was unknown when the copy was made.
# BYTES EPOCH HISTORY OFFSET TIME NAME
index_copies() { # BYTES EPOCH HISTORY OFFSET TIME NAME: the last is new; $folder/surplus: what it replaces
  local history offset entry epoch old
  history=$3 offset=$4
  printf '%s\n' "$*" >"$folder/index.new"
  : >"$folder/surplus"
  # By epoch before the clock, which may be wrong.
  find "$folder" -name '*.rdb' ! -name "$6" | sed 's|.*/||' | sort -t- -k2.6,2nr -k1,1r -k3nr | while read -r old; do
    entry=$(grep -F -- " $old" "$folder/index" 2>/dev/null) || {
      epoch=${old#*-epoch}
      entry="$(stat -c %s "$folder/$old") ${epoch%%[!0-9]*} - 0 - $old"
    }
    set -- $entry
    # The new snapshot contains those of its replication ID up to its offset.
    if [ "$3" != - ] && [ "$3" = "$history" ] && [ "$4" -le "$offset" ]; then
      echo "$old" >>"$folder/surplus"
      continue
    fi
    printf '%s\n' "$entry" >>"$folder/index.new"
  done
  durable "$folder/index.new" && mv "$folder/index.new" "$folder/index"
}
# The owner of the data folder may put a link or a FIFO there at any moment. So only a regular file of that owner is
# read, and for ten minutes at most.
read_data() { # HOW FROM TO
  # shellcheck disable=SC2016
  timeout 600 sh -c 'exec 7<"$2" && file=/proc/$$/fd/7 && [ -f $file ] &&
    case $4 in 0 | $(stat -L -c %u $file)) cp "$1" $file "$3" ;; *) false ;; esac' \
    sh "$@" "$(stat -c %u "${2%/*}")" 2>/dev/null
}
duplicate() { # FROM TO: shares the blocks where the file system can, and needs no room then
  local free
  ! read_data --reflink=always "$1" "$2" || return 0
  free_bytes "$folder" || free=$size
  [ "$free" -ge "$size" ] || {
    rm -f "$2"
    refuse PreserveImpossible "$folder has $free bytes free, the copy takes $size"
  }
  read_data -- "$1" "$2"
}
copy_aside() { # EPOCH PATH HISTORY OFFSET
  local folder size name k target old
  [ -f "$2" ] || refuse PreserveImpossible "there is no file $2"
  folder=$lib/preserved
  mkdir -p "$folder" || refuse PreserveImpossible "cannot make $folder"
  find "$folder" -name '*.part' -exec rm -f {} +
  size=$(stat -c %s "$2")
  name=$(date -u +%Y%m%dT%H%M%SZ)-epoch$1
  # Two within a second: the name of one that was replaced is not given again.
  k=$(find "$folder" -name "$name.rdb" -o -name "$name-*.rdb" | sed "s/.*$name-*//; s/.rdb\$//; s/^\$/1/" | sort -n | tail -n 1)
  target=$folder/$name${k:+-$((k + 1))}.rdb
  # Listed before it is there: a look passes over what is not.
  if ! {
    duplicate "$2" "$target.part" && durable "$target.part" && size=$(stat -c %s "$target.part") &&
      index_copies "$size" "$1" "$3" "$4" "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "${target##*/}" &&
      mv "$target.part" "$target" && durable "$folder"
  }; then
    rm -f "$target.part"
    refuse PreserveImpossible "the copy to $folder failed"
  fi
  while read -r old; do rm -f "$folder/$old"; done <"$folder/surplus"
  rm -f "$folder/surplus"
  printf 'copy %s %s\n' "$size" "${target#"$root"}"
}
remove_copy() { # PATH
  local folder name
  folder=$lib/preserved name=${1##*/}
  [ "$root$1" = "$folder/${name%.rdb}.rdb" ] || refuse NoSuchCopy "$1 is not a preserved snapshot"
  { mkdir -p "$run" && exec 8>"$run/copy.lock"; } || unknown "cannot lock $run"
  # A probe holds the lock for a moment.
  flock -w 1 8 || refuse HostBusy 'a snapshot is being preserved; try again when that has finished'
  rm -f "$folder/$name" || unknown "cannot delete $1"
  [ -r "$folder/index" ] || return 0
  # A stale entry does no harm, so a full disk does not fail the command.
  grep -v -F -- " $name" "$folder/index" >"$folder/index.new"
  [ $? -gt 1 ] || { durable "$folder/index.new" && mv "$folder/index.new" "$folder/index"; }
}

list_copy() { # BYTES EPOCH HISTORY OFFSET TIME NAME: adds it to $copies, and fails if the file is gone
  [ $# = 6 ] && [ -e "$folder/$6" ] && copies="${copies}copy $1 $2 $3 $4 $5 ${folder#"$root"}/$6$newline"
}
# A probe lists the 40 newest snapshots and the 10 oldest, and counts those in between, so its cost is bounded.
list_index() { # reads the index from stdin
  local n entry oldest
  n=0
  while [ $n -lt 40 ]; do
    read -r entry || return 0
    ! list_copy $entry || n=$((n + 1))
  done
  oldest=$(grep -n '' | tail -n 10)
  n=${oldest%%:*}
  [ "${n:-1}" = 1 ] || copies="${copies}unlisted-copies $((n - 1))$newline"
  while read -r entry; do list_copy ${entry#*:}; done <<END
$oldest
END
}
list_copies() { # $copies: lines for a look
  local folder
  copies=''
  folder=$lib/preserved
  if [ -r "$folder/index" ]; then
    copies="copies$newline"
    list_index <"$folder/index"
  fi
}
look_at_copying() { # $copy_line
  local copying
  copy_line=''
  copy_state
  case $copying in
    running) copy_line="copying running$newline" ;;
    refused*) copy_line="copying failed ${copying#refused * }$newline" ;;
  esac
}
