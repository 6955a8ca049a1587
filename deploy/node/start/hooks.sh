# What systemd runs around Redis (programs/understudy-generator.sh). Redis starts and stops even if all of it fails.

# Writes the options that systemd appends to Redis's command line, where they override the config file.
before_redis_start() { # CONFIG_FILE OPTION...
  local own_user primary fence redis_port named_peers options directives config_root='' file="${1-}"
  mkdir -p "$run"
  rm -f "$run/starting" "$run/last-state" "$run/replaced" "$run/stopped-redis"
  # This process will outdate the proof.
  read_record || { rm -f "$lib/start/clean-stop"; return; }
  with_record_lock record_file_state
  read_record
  shift
  local config_directory="$PWD" config_user="${USER-}" config_options
  config_options=$(options_as_lines "$@")
  directives=$(read_config "$file") || directives=$(read_config "$file") || {
    echo "$file could not be read. A replicaof or an old password in it applies until a controller corrects Redis."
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
rewrite_record() { write_record "$own_user" "$primary" "$fence" "$redis_port" "$named_peers"; }
record_file_state() { read_record && adopt_file_state && rewrite_record; }
configured() { # NAME DEFAULT: prints the arguments of the last such line in $directives
  local line
  line=$(printf '%s\n' "$directives" | sed -n "s/^[^ ]* [^ ]* [^ ]* $1 //p" | tail -n 1)
  decoded "${line:-$2}"
}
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
  [ ! -e "$run/fencing" ] && read_record || return 0
  # With the guard off, an edit of replicaof is meant for the next start.
  [ "$own_user" != - ] || ! adopt_file_state || return 0
  find_redis
  [ "$primary" = - ] || note_promotion
  with_record_lock record_running && note_last_state
}

record_running() { # $info: INFO replication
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

# Keeps a change at the console, where the guard is turned off, for the next start.
save_for_restart() {
  local own_user primary fence redis_port="$redis_port" named_peers info value
  { has_start_hook && read_record; } || { forget_start; rewrite_config; return; }
  rm -f "$run/replaced"
  [ "$primary" = - ] || note_promotion
  store directives "$(grep -v "^user $guard_prefix" "$lib/start/directives"; ask_redis acl list | grep "^user ${guard_prefix}[^ ]* on ")" &&
    with_record_lock record_running && return
  echo "warning: $lib/start was not updated, so a crash of Redis would bring back its former role."
}

# Notes the start. Until a controller has taken over, it opens a primary and brings replication back after a clean
# restart. It also undoes an ACL LOAD, since there is no watchdog after a reboot.
after_redis_start() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" info value
  local history='' process='' successor='' sightings=0 open_at
  await_start || return 0
  [ -z "$history" ] || ! awaits_opening || open_unless_replaced
  while read_record && { awaits_opening || may_readmit; } && sleep 1; do
    # Redis may restart without this unit.
    [ ! -e "$run/starting" ] || await_start || return 0
    find_redis
    if controller_asks; then
      sightings=$((sightings + 1))
    elif is_loaded; then
      sightings=0
      [ -z "$history" ] || is_still_whole || history=''
      ! may_readmit || if [ "$primary" = - ]; then resume_primary; else show_history; fi
      if awaits_opening; then open_unless_replaced; else sleep 1; fi
    fi
  done
}
may_readmit() {
  [ $sightings -lt 3 ] && [ "$own_user" != - ] || return 1
  if [ "$primary" = - ]; then is_assigned_primary; else [ -n "$history" ]; fi
}

await_start() { # $open_at, and what note_start sets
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
  open_at=$((hundredths + controller_grace))
}
is_loaded() { info=$(ask_redis info persistence) && field loading && [ "$value" = 0 ]; }

# Whether this is the process that started after the clean stop, and it has not resynced.
is_still_whole() {
  info=$(ask_redis info server) && field run_id && [ "$process" = "$value" ] || return 1
  info=$(ask_redis info replication) || return 1
  if field master_link_status; then [ "$value" = down ]; else [ "$primary" = - ]; fi
}

# A replicaof on the command line, or in a file that could not be copied, has made the primary a replica. It is promoted only if no other node has become primary.
resume_primary() {
  local peer
  if [ -n "$history" ] && field master_link_status; then
    for peer in $(IFS=,; echo $named_peers); do is_behind "${peer#*=}" "$history" || return 0; done
    [ "$(ask_redis replicaof no one)" != OK ] || echo 'Promoted Redis again: its config file had made it a replica.'
    note_promotion
  fi
  readmit_replicas "$history"
}

# An AOF holds no replication ID. A connection's name shows it to the primary's host, and cannot outlive the process.
show_history() {
  local redis_seconds=$((${redis_seconds:-1} + 4))
  [ -n "$history" ] || return 0
  { echo "client setname $history_name$history" && sleep 4; } | ask_redis >/dev/null &
}
