# Part of the start hook: keeps a restarted primary closed while a peer may have data that it has lost
# (docs/design/start-hook.md#a-primary-that-may-have-lost-data). This matters only if the start record has no
# write fence. A fenced primary needs a replica, and readmission.sh admits none that may have more.
#
# Its files:
#   $lib/start/lacks-data  exists from a known loss until Redis is opened, so that a restart does not hide it
#   $run/aof               STORAGE of the AOF (clean-stop.sh), such as "aof /var/lib/redis/appendonlydir/appendonly.aof*"
#   $run/left-aof          that AOF's files when Redis last ended. A power cut leaves none
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $run, $lib, $group, $named_peers (record.sh), and these locals of after_redis_start (hooks.sh):
#   $history        the replication ID from before a clean stop, or nothing
#   $is_aof_intact  yes if Redis has loaded the AOF that its last process left, without a reboot in between
#   $sightings      how many checks in a row have found a controller connected
# Sets: $peer_wait, and two more of those locals: $give_up_at (the uptime at which the wait ends) and
#   $reported_wait.
# Borrows: `field NAME` (readmission.sh) and setting (redis-client.sh) set $value. time_until (clock.sh) sets
#   $left, and uptime_now and hundredths set $up and $hundredths.

# How long a primary without a known loss waits for a controller, in hundredths of a second.
peer_wait=9000

# Runs before Redis starts. Prints "INTACT BYTES STORAGE": $is_aof_intact, and the size and files of the AOF.
inspect_aof() { # DATA_FOLDER
  local folder storage files is_intact=no
  # Redis 6.2 has no such folder.
  folder=$1/$(configured appenddirname appendonlydir)
  [ -d "$folder" ] || folder=$1
  storage="aof $folder/$(configured appendfilename appendonly.aof)*"
  files=$(data_files "$storage")
  [ -z "$files" ] || [ "$files" != "$(cat "$run/left-aof" 2>/dev/null)" ] || is_intact=yes
  rm -f "$run/left-aof"
  replace "$run/aof" "$storage"
  printf '%s\n' "$files" | awk '!/\.manifest$/ { bytes += $1 } END { printf "%s %.0f ", intact, bytes }' intact=$is_intact
  printf '%s\n' "$storage"
}

# Runs after each end of Redis. A crash of the process alone loses nothing that it has appended.
note_left_aof() {
  local storage
  { read -r storage <"$run/aof"; } 2>/dev/null && replace "$run/left-aof" "$(data_files "$storage")"
}

# Returns 0 if Redis had a file to load. An AOF of up to 100 bytes has only the header of its base.
has_loaded_files() { # STORAGE RDB_FILE AOF_BYTES
  case $1 in rdb\ *) [ -n "$2" ] ;; *) [ "$3" -gt 100 ] ;; esac
}

note_loss() { store lacks-data yes && durable "$lib/start"; }
forget_loss() { [ ! -e "$lib/start/lacks-data" ] || rm -f "$lib/start/lacks-data"; }

# Runs at each sighting of a controller, so that a restart of the controller does not end its wait. One that
# has kept Redis closed for two minutes knows of a loss, or waits for a standby that is loading.
defer_to_controller() {
  uptime_now
  hundredths "$up"
  give_up_at=$((hundredths + peer_wait))
  [ $sightings != 120 ] || note_loss
}

# Returns 0 if Redis must stay closed for now, because a peer may have more data. Logs each new reason.
awaits_peer_data() {
  local own peer awaited='' left
  [ "$(open_value)" = 0 ] || return 1
  [ -e "$lib/start/lacks-data" ] || { [ -z "$history" ] && [ "$is_aof_intact" != yes ]; } || return 1
  ! is_cache || return 1
  own=$(ask_redis info) || return 0
  for peer in $(IFS=,; echo ${named_peers#-}); do
    case $(compare_peer "$(ask_peer "${peer#*=}" info)" "$own") in
      more) note_loss; awaited=${peer%%=*} ;;
      unknown) awaited=${awaited:-${peer%%=*}} ;;
    esac
  done
  [ -n "$awaited" ] || return 1
  if [ -e "$lib/start/lacks-data" ]; then
    report_wait "Redis refuses writes, because it is back with less data, which $awaited may still have. Start the controller. To give that data up instead, run: sh $0 take-over $group"
  else
    time_until "$give_up_at"
    [ $left -gt 0 ] || return 1
    report_wait "Redis refuses writes for up to $((peer_wait / 100)) s, until a controller has compared its data with that of $awaited."
  fi
}
report_wait() { [ "$reported_wait" = "$1" ] || echo "$1"; reported_wait=$1; } # TEXT

# Returns 0 if Redis has no persistence.
is_cache() {
  local value
  setting appendonly && [ "$value" = no ] && setting save && [ -z "$value" ]
}

# Prints "more" if the peer evidently has writes that this Redis lacks, "less" if it has none, or "unknown".
compare_peer() { # PEER_INFO OWN_INFO
  local info="$2" value loaded_id loaded_end lead
  { field master_replid2 && loaded_id=$value && field second_repl_offset; } || { echo unknown; return; }
  loaded_end=$value
  info=$1
  { field loading && [ "$value" = 0 ]; } || { echo unknown; return; }
  if field master_replid && [ "$value" = "$loaded_id" ] && field slave_repl_offset; then
    lead=$((value + 1 - loaded_end))
    # A PING in the replication stream has 14 bytes.
    if [ $lead -le 0 ]; then echo less; elif [ $((lead % 14)) != 0 ]; then echo more; else echo unknown; fi
  elif ! printf '%s\n' "$1" | grep -q '^db[0-9]*:keys='; then
    echo less
  elif field slave_repl_offset && [ "$(lasting_keys "$1")" -gt $((2 * $(lasting_keys "$2"))) ]; then
    echo more
  else
    echo unknown
  fi
}

# Prints the number of keys without a TTL, from lines such as "db0:keys=12,expires=2,avg_ttl=0".
lasting_keys() { printf '%s\n' "$1" | awk -F '[=,]' '/^db[0-9]+:keys=/ { keys += $2 - $4 } END { printf "%.0f", keys }'; } # INFO
