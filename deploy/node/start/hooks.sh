# The entry points of the start hook, which makes Redis start with the role and settings that the controller
# last saved on this node, the start record (docs/design/start-hook.md). systemd runs them around Redis,
# through the units that programs/understudy-generator.sh makes. Redis starts and stops even if all of them
# fail.
#
#   before_redis_start  turns the start record into options of Redis
#   after_redis_start   opens a closed primary and admits replicas, while no controller does
#   before_redis_stop   saves the current role and position
#   after_redis_stop    records whether the stop was clean (clean-stop.sh)
#
# Their output goes to the system log, and their status is unused.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $run, $lib, $group, $newline, $placeholder, $guard_prefix, $history_name, $controller_grace,
#   $redis_seconds, the constants of fence.sh, and USER from systemd.
# Sets: only variables that an entry point declares as local. The helpers that it calls, also those of other
#   files, read and set them in place of arguments and results:
#   $own_user, $primary, $fence, $redis_port, $named_peers
#               the start record, from read_record (record.sh). A - means none: $own_user is - with the resync
#               guard off, $primary on the primary itself, and $named_peers without peers
#   $redis_host, $login_folder
#               the address and credentials for ask_redis; find_redis sets the first (redis-address.sh)
#   $directives the config, as read_config (redis-config.sh) prints it: FILE LINE ORIGIN NAME ARGUMENT...
#   $options, $config_root
#               Redis's options, and the prefix of its config path; stage_config (config.sh) changes both
#   $info       a reply to INFO
#   $value      the result of field (readmission.sh), setting (redis-client.sh) or read_fence (fence.sh)
#   $successor  the peer that has taken over, from open_unless_replaced (closed-start.sh)
#   $history    the replication ID from before a clean stop, while Redis has exactly that data; else empty
#   $process    the run ID of Redis; note_start (journal.sh) sets this and $history
#   $open_at    the uptime, in hundredths of a second, from which the node may open Redis
#   $give_up_at, $is_aof_intact, $reported_wait
#               the state of the wait for a peer's data (lost-data.sh)
#   $sightings  how many checks in a row have found a controller connected

# Writes $run/redis-options, which systemd appends to Redis's command line, where options override the config
# file. Without a start record it writes none.
before_redis_start() { # CONFIG_FILE OPTION...
  local own_user primary fence redis_port named_peers options directives config_root='' file="${1-}"
  mkdir -p "$run"
  rm -f "$run/starting" "$run/last-state" "$run/replaced" "$run/stopped-redis"
  # Redis is about to change its data, so the proof of its last clean stop (clean-stop.sh) must not survive
  # for a later start. With a record, inspect_files (journal.sh) uses it up.
  read_record || { rm -f "$lib/start/clean-stop"; return; }
  with_record_lock record_file_state
  read_record
  shift
  local config_directory="$PWD" config_user="${USER-}" config_options
  config_options=$(options_as_lines "$@")
  directives=$(read_config "$file") || directives=$(read_config "$file") || {
    echo "$file could not be read. A replicaof or an old password in it applies until a controller corrects Redis."
    # A made-up directive, with placeholders around the name "#unread". That is how read_config reports an
    # include that it could not read, so can_open and config.awk treat the config as unknown.
    directives='- 0 written #unread -'
  }
  inspect_files
  options="--min-replicas-to-write $(fence_at_start)"
  [ "$own_user" = - ] || options="$options --masteruser $own_user"
  [ "$primary" = - ] || options="$options --replicaof ${primary%:*} ${primary##*:}"
  stage_config "$file" || {
    echo "Redis starts without the settings and passwords in $lib/start: they could not be handed to it."
    [ "$own_user" = - ] || options="$options --masterauth $placeholder"
    # The recorded password may not work. The later option wins.
    options="$options --min-replicas-to-write $(UNDERSTUDY_REDIS_OPENER=no fence_at_start)"
    # Somebody's CONFIG REWRITE may have saved a dormant fence.
    options="$options --min-replicas-max-lag 3"
  }
  replace "$run/redis-options" "UNDERSTUDY_REDIS_OPTIONS=$options${newline}UNDERSTUDY_REDIS_ROOT=$config_root"
}
# Writes the variables of read_record back. Returns non-zero if that fails.
rewrite_record() { write_record "$own_user" "$primary" "$fence" "$redis_port" "$named_peers"; }
# Copies a later change of the config file into the record. Returns 0 if it has done so.
record_file_state() { read_record && adopt_file_state && rewrite_record; }
# Prints the arguments of the last line NAME in $directives, or DEFAULT.
configured() { # NAME DEFAULT
  local line
  line=$(printf '%s\n' "$directives" | sed -n "s/^[^ ]* [^ ]* [^ ]* $1 //p" | tail -n 1)
  decoded "${line:-$2}"
}
# Prints command-line options as lines of a config file.
options_as_lines() { # OPTION...
  local word
  for word; do
    case $word in --*) printf '\n%s' "${word#--}" ;; *) printf ' %s' "$(quoted "$word")" ;; esac
  done
}

# Brings the record up to date, since roles may have changed while no controller ran.
before_redis_stop() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" info value
  rm -f "$run/last-state"
  # $run/fencing exists while the controller stops Redis through stop_redis (redis.sh).
  [ ! -e "$run/fencing" ] && read_record || return 0
  # With the guard off, an edit of replicaof is meant for the next start.
  [ "$own_user" != - ] || ! adopt_file_state || return 0
  find_redis
  [ "$primary" = - ] || note_promotion
  with_record_lock record_running && note_last_state
}

# Writes the running Redis's guard user, role and fence to the record; call it through with_record_lock.
# Returns non-zero if that fails, or if the recorded primary is a replica whose link is down.
record_running() { # sets $info to INFO replication
  read_record && setting masteruser || return 1
  if is_guard_user "$value"; then own_user=$value; else own_user=-; fi
  info=$(ask_redis info replication) && field role || return 1
  if [ "$value" = master ]; then
    read_fence || return 1
    { [ "$fence" = $closed_by_controller ] && [ -e "$run/replaced" ]; } || fence=$value
    primary=-
  else
    # A primary that has only restarted from an old file is no replica yet.
    field master_link_status
    [ "$value" = up ] || [ "$primary" != - ] || return 1
    field master_host && primary=$value && field master_port && primary=$primary:$value fence=$fence_off
  fi
  rewrite_record
}

# Keeps a change at the console (console.sh), where the guard is turned off, for the next start: in the record
# or, without one, in the config file. Prints a warning if the record cannot be updated.
save_for_restart() {
  local own_user primary fence redis_port="$redis_port" named_peers info value
  { has_start_hook && read_record; } || { forget_start; rewrite_config; return; }
  rm -f "$run/replaced"
  [ "$primary" = - ] || note_promotion
  store directives "$(grep -v "^user $guard_prefix" "$lib/start/directives"; ask_redis acl list | grep "^user ${guard_prefix}[^ ]* on ")" &&
    with_record_lock record_running && return
  echo "warning: $lib/start was not updated, so a crash of Redis would bring back its former role."
}

# Adds the start to the journal. Until a controller has taken over, it then opens a primary and brings
# replication back after a clean restart. It also undoes an ACL LOAD, since there is no watchdog after a
# reboot. It returns when neither awaits_opening nor may_readmit holds.
after_redis_start() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" info value
  local history='' process='' successor='' sightings=0 open_at give_up_at is_aof_intact=no reported_wait=''
  await_start || return 0
  [ -z "$history" ] || ! awaits_opening || open_unless_replaced
  while read_record && { awaits_opening || { forget_loss; may_readmit; }; } && sleep 1; do
    # $run/starting exists from before_redis_start until note_start has seen the new process.
    # Redis may restart without this unit.
    [ ! -e "$run/starting" ] || await_start || return 0
    find_redis
    if controller_asks; then
      sightings=$((sightings + 1))
      defer_to_controller
    elif is_loaded; then
      sightings=0
      [ -z "$history" ] || is_still_whole || history=''
      ! may_readmit || if [ "$primary" = - ]; then resume_primary; else show_history; fi
      if awaits_opening; then open_unless_replaced; else sleep 1; fi
    fi
  done
}

# Returns 0 if the guard is on, no controller has taken over (three $sightings), and this is the assigned
# primary or a replica that has restarted cleanly.
may_readmit() {
  [ $sightings -lt 3 ] && [ "$own_user" != - ] || return 1
  if [ "$primary" = - ]; then is_assigned_primary; else [ -n "$history" ]; fi
}

# Waits until Redis has loaded its data, runs note_start for a new process, and sets $open_at and
# $give_up_at. Returns 1 if the start record is gone.
await_start() {
  local failures=0
  while read_record || return 1; do
    find_redis
    is_loaded && { [ ! -e "$run/starting" ] || note_start; } && break
    { field loading && [ "$value" = 1 ]; } || [ $((failures += 1)) != 50 ] ||
      echo "Redis on port $redis_port is unreachable, or rejects the credentials in $lib/start. If it refuses writes, start the controller or run: sh $0 take-over $group"
    if [ $failures -lt 50 ]; then sleep 0.2; else sleep 2; fi
  done
  uptime_now
  hundredths "$up"
  open_at=$((hundredths + controller_grace)) give_up_at=$((hundredths + peer_wait))
}
# Returns 0 if Redis answers and has loaded its data. Sets $info to INFO persistence.
is_loaded() { info=$(ask_redis info persistence) && field loading && [ "$value" = 0 ]; }

# Returns 0 if this is the process that started after the clean stop, and it has not resynced. It then has set
# $info to INFO replication.
is_still_whole() {
  info=$(ask_redis info server) && field run_id && [ "$process" = "$value" ] || return 1
  info=$(ask_redis info replication) || return 1
  if field master_link_status; then [ "$value" = down ]; else [ "$primary" = - ]; fi
}

# Admits the replicas of the assigned primary, and returns 0. A replicaof on the command line, or in a file
# that could not be copied, may have made it a replica. After a clean restart it is then promoted first, but
# only if every peer is a replica with its replication ID. Needs the $info of is_still_whole.
resume_primary() {
  local peer
  if [ -n "$history" ] && field master_link_status; then
    for peer in $(IFS=,; echo $named_peers); do is_behind "${peer#*=}" "$history" || return 0; done
    [ "$(ask_redis replicaof no one)" != OK ] || echo 'Promoted Redis again: its config file had made it a replica.'
    note_promotion
  fi
  readmit_replicas "$history"
}

# Shows a replica's $history to the primary's host for 4 s, as the name of a background connection, because an
# AOF holds no replication ID. A connection's name cannot outlive the process. Returns 0.
show_history() {
  local redis_seconds=$((${redis_seconds:-1} + 4))
  [ -n "$history" ] || return 0
  { echo "client setname $history_name$history" && sleep 4; } | ask_redis >/dev/null &
}
