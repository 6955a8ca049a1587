# Part of the start hook: proves that Redis has restarted with all its data. That is so if it saved
# everything, exited with status 0, and finds the same files at its next start. Only then may the node let its
# replicas back in without a controller, since they cannot have more than it has.
#
# note_last_state runs before the stop, after_redis_stop after it, and take_clean_stop before the next start.
# They pass on what they know in two files:
#   $run/last-state        before the stop: the position and, if Redis will save everything, STORAGE
#   $lib/start/clean-stop  after the exit: the replication ID, STORAGE, and the data files' sizes and times
#
# STORAGE is the output of storage_settings, such as "rdb /var/lib/redis/dump.rdb". A position is "ID OFFSET
# ROLE" (journal.sh). Each item has a line of its own. "The proof" below is the second file.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $run, $lib, $newline, $info, and EXIT_CODE and EXIT_STATUS from systemd.
# Sets: $history and $storage (take_clean_stop), and $info and $value through is_loaded.
# Borrows: field (readmission.sh) and setting (redis-client.sh) set $value, and store (record.sh) writes a
#   file in $lib/start.

# Prints which files Redis would load: "rdb PATH" or "aof PATTERN". Returns 1 if Redis does not answer.
storage_settings() {
  local value dir
  setting dir && dir=$value && setting appendonly || return 1
  [ "$value" = yes ] || { setting dbfilename && echo "rdb $dir/$value"; return; }
  # Since Redis 7.
  ! setting appenddirname || dir=$dir/$value
  setting appendfilename && echo "aof $dir/$value*"
}

# Returns 0 if the files will hold all data after a SIGTERM: Redis has save points, or a complete AOF.
will_save_everything() { # STORAGE
  local info value
  # Since Redis 7.
  ! setting shutdown-on-sigterm || case $value in *nosave* | *force*) return 1 ;; esac
  case $1 in rdb\ *) setting save && [ -n "$value" ]; return ;; esac
  info=$(ask_redis info persistence) && is_aof_complete "$info" || return 1
  # Redis goes on writing to a file that was deleted or replaced.
  # sed and tr turn the files' sizes into a sum, such as 88+1024+0.
  field aof_current_size && [ "$value" -le $(($(data_files "$1" | sed 's/ .*/+/' | tr -d '\n')0)) ]
}

# Turns off an AOF that Redis may be writing for the first time, since Redis ignores a SIGTERM until that ends.
# That is the case if the start record still says appendonly no, and after a replica's full resync. Returns 0.
end_first_aof() { # POSITION; $info: INFO persistence
  local value
  field aof_enabled && [ "$value" = 1 ] && ! is_aof_complete "$info" || return 0
  [ "${1##* }" = replica ] || grep -qsx 'appendonly "no"' "$lib/start/directives" || return 0
  ask_redis config set appendonly no >/dev/null || :
}

# Writes $run/last-state before a stop, unless Redis is loading or unreachable. Returns non-zero if it cannot
# write.
note_last_state() { # $info: INFO replication
  local position storage
  position=$(position) && is_loaded || return 0
  end_first_aof "$position"
  { storage=$(storage_settings) && will_save_everything "$storage"; } || storage=''
  mkdir -p "$run" && replace "$run/last-state" "$position$newline$storage"
}

# Prints the size, modification time and name of each data file.
data_files() { # STORAGE
  local path="${1#* }"
  find "${path%/*}" -maxdepth 1 -name "${path##*/}" -exec stat -L -c '%s %y %n' {} + 2>/dev/null | sort
}

# Runs as ExecStopPost= of Redis. If $run/last-state exists, it adds the stop to the journal, and stores the
# proof if the stop was clean. The status is unused.
after_redis_stop() {
  local position storage files='' state=unclean
  rm -f "$run/starting"
  [ -d "$lib/start" ] && { read -r position && read -r storage; } 2>/dev/null <"$run/last-state" || return 0
  [ -z "$storage" ] || files=$(data_files "$storage")
  # An RDB from before the stop shows that Redis did not save.
  case $storage in rdb\ *) [ ! "$run/last-state" -nt "${storage#* }" ] || files='' ;; esac
  rm -f "$run/last-state"
  # Only the exit of Redis counts. The unit's result also shows a failed ExecStop=.
  [ "${EXIT_CODE-} ${EXIT_STATUS-}" = 'exited 0' ] && [ -n "$files" ] &&
    store clean-stop "${position%% *}$newline$storage$newline$files" && state=clean
  with_record_lock append_entry "stop $position $state"
}

# Reads the proof into $history (the replication ID) and $storage, and deletes it. Returns 0 if the data files
# are still those of the proof. A proof serves for one start: after a later crash the files may be unchanged,
# and lack the newest writes.
take_clean_stop() {
  local files
  { read -r history && read -r storage && files=$(cat); } 2>/dev/null <"$lib/start/clean-stop" || return 1
  rm -f "$lib/start/clean-stop" && durable "$lib/start" && [ -n "$files" ] && [ "$files" = "$(data_files "$storage")" ]
}
