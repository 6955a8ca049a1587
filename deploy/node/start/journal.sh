# Part of the start hook: keeps the node's journal, $lib/start/journal. It has the last eight starts, stops
# and promotions of its Redis, oldest first (docs/design/start-hook.md#the-journal). The controller takes
# entries as proofs of what data a node has, so whatever is uncertain is left out.
#
# ID and OFFSET are a position in the replication stream, and HEADER is that of the loaded RDB file. BYTES is
# the size of the loaded AOF:
#   start ID OFFSET ROLE clean|unclean RUN_ID [HEADER_ID HEADER_OFFSET | aof BYTES]
#   stop ID OFFSET ROLE clean|unclean
#   promotion ID OFFSET PREVIOUS_ID
#
# For example, "stop 5f1c…9e 48213 primary clean".
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $lib, $run, $newline, $limiter, $directives (read_config), $info, and $primary (read_record in
#   record.sh), which is - on the primary itself.
# Sets: $process, $history, $is_aof_intact, $info and $value (note_start).
# Borrows: `field NAME` (readmission.sh) sets $value from the INFO reply in $info. From clean-stop.sh,
#   storage_settings prints which files Redis loads, and data_files their sizes and times. take_clean_stop
#   returns 0 after a clean stop, and sets $history and $storage to the replication ID and the files of that
#   stop. From lost-data.sh, inspect_aof prints "INTACT BYTES STORAGE", and note_loss records that data is lost.

# Adds an entry, and flushes it to disk. Returns non-zero if that fails.
append_entry() { # ENTRY; call it through with_record_lock
  store journal "$(tail -n 7 "$lib/start/journal" 2>/dev/null; echo "$1")" && durable "$lib/start"
}

# Prints "ID OFFSET ROLE" from the INFO replication in $info. Returns 1 if a field is missing.
position() {
  local value id role=primary
  ! field master_link_status || role=replica
  field master_replid && id=$value && field master_repl_offset && echo "$id $value $role"
}

# Adds a promotion entry if Redis is a promoted primary, and the journal lacks it. The status is unused.
note_promotion() {
  local info value id offset
  info=$(ask_redis info replication) && ! field master_link_status && field master_replid && id=$value || return 0
  field second_repl_offset && is_number "$value" && offset=$((value - 1)) && field master_replid2 || return 0
  grep -qs "^promotion $id " "$lib/start/journal" || with_record_lock append_entry "promotion $id $offset $value"
}

# Runs before Redis starts, and leaves what is known of the data files in $run/starting for note_start, a line
# each: the ID and the storage settings of a clean stop, the position in the RDB's header, that file's
# size, time and name, and what inspect_aof prints. Returns non-zero if it cannot write.
inspect_files() {
  local history storage folder rdb files
  take_clean_stop || history='' storage=''
  folder=$(cd -- "$(configured dir .)" 2>/dev/null && pwd -P)
  rdb=$folder/$(configured dbfilename dump.rdb)
  files=$(rdb_position "$rdb")$newline$(data_files "rdb $rdb")$newline$(inspect_aof "$folder")
  replace "$run/starting" "$history$newline$storage$newline$files"
}

# Prints the first bytes of an RDB file. Valkey may compress it, behind an envelope of 7 bytes that begins with
# VCS and names the codec. Without that codec's program, this prints nothing.
rdb_head() { # FILE
  local unpack=cat from=1
  case $($limiter 1 od -An -tx1 -N7 "$1") in
    ' 56 43 53 01 01 00 01') unpack='lz4 -dc' from=8 ;;
    ' 56 43 53 01 02 00 01') unpack='zstd -dc' from=8 ;;
  esac
  $limiter 1 tail -c +$from "$1" | $limiter 1 $unpack | head -c 521
} 2>/dev/null

# Prints "ID OFFSET" from the header of an RDB file, or returns 1. After 9 bytes of magic, each field of the
# header is the byte 250 and two strings. A string begins with its length, or with 192, 193 or 194 for an
# integer of 1, 2 or 4 bytes. Any other encoding ends the search.
rdb_position() { # FILE
  [ -f "$1" ] && rdb_head "$1" | od -An -v -tu1 -j9 2>/dev/null | awk '
    function string(   kind, size, text, n) {
      kind = byte[++at]
      size = kind < 64 ? kind : 2 ^ (kind - 192)
      if (size < 1 || kind > 194 || at + size > count) exit
      for (n = 1; n <= size; n++) text = kind < 64 ? text sprintf("%c", byte[at + n]) : text + byte[at + n] * 256 ^ (n - 1)
      at += size
      return kind < 64 ? text : sprintf("%.0f", text)
    }
    { for (n = 1; n <= NF; n++) byte[++count] = $n + 0 }
    END {
      while (byte[++at] == 250) {
        name = string()
        found[name] = string()
        if (name == "repl-offset") print found["repl-id"], found[name]
      }
    }' | grep -m 1 -xE '[0-9a-f]{40} [0-9]+'
}

# Adds the start entry once Redis has loaded. Sets $process to its run ID, and $history to the replication ID
# of a clean stop if Redis has all the data of that stop. Returns 1 if Redis does not answer.
note_start() {
  local storage header rdb aof_bytes=0 aof='' loaded position state=unclean
  { read -r history && read -r storage && read -r header && read -r rdb && read -r is_aof_intact aof_bytes aof; } <"$run/starting"
  loaded=$(storage_settings) && info=$(ask_redis info all) && position=$(position) && field run_id || return 1
  process=$value
  rm -f "$run/starting"
  has_only_its_files || history='' header='' aof=''
  [ "$loaded" = "$storage" ] || history=''
  { [ "${loaded%% *}" = rdb ] && [ "$(data_files "$loaded")" = "$rdb" ]; } || header=''
  if [ "$loaded" = "$aof" ]; then header="aof $aof_bytes"; else is_aof_intact=no; fi
  [ -n "$history" ] || [ "$is_aof_intact" = yes ] || has_loaded_files "$loaded" "$rdb" "$aof_bytes" || note_loss
  [ -z "$history" ] || case $(tail -n 1 "$lib/start/journal" 2>/dev/null) in "stop $history "*' clean') state=clean ;; esac
  with_record_lock append_entry "start $position $state $process${header:+ $header}" || :
}

# Returns 0 if all of Redis's data is from its own files: since the start, it has neither changed its role nor
# synced with a primary.
has_only_its_files() { # $info: INFO all
  # CONFIG RESETSTAT erases the counts of the others.
  ! has_run replicaof && ! has_run slaveof && ! has_run failover && ! has_run 'config|resetstat' || return 1
  # The target of a FAILOVER is promoted without any of these.
  field master_sync_in_progress || { [ "$primary" = - ]; return; }
  [ "$value" = 0 ] && field master_link_down_since_seconds && [ "$value" = -1 ]
}

# Returns 0 if a command may have taken effect. INFO also lists those that were refused, like a controller's
# test of its rights.
has_run() { # COMMAND; $info: INFO all
  local calls failed
  field "cmdstat_$1" || return 1
  # $value is like "calls=2,usec=31,usec_per_call=15.50,rejected_calls=0,failed_calls=1".
  calls=${value#calls=} failed=${value##*failed_calls=}
  # A change of role that sends this error to a blocked client counts as failed too.
  [ "${calls%%,*}" != "${failed%%,*}" ] || field errorstat_UNBLOCKED
}
