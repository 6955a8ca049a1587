# What systemd runs around Redis (programs/understudy-generator.sh). Redis starts and stops even if all of it fails.

# Writes the options that systemd appends to Redis's command line, where they override the config file.
before_redis_start() { # CONFIG_FILE OPTION...
  local own_user primary fence redis_port named_peers options directives config_root='' file="${1-}"
  mkdir -p "$run"
  rm -f "$run/restarted-whole"
  read_record || return 0
  check_clean_stop
  ! adopt_file_state || write_record "$own_user" "$primary" "$fence" "$redis_port" "$named_peers" || read_record
  # 1001: a controller has closed it as a second primary.
  options="--min-replicas-to-write $((fence == 1001 ? fence : fence > 0))"
  [ "$own_user" = - ] || options="$options --masteruser $own_user"
  [ "$primary" = - ] || options="$options --replicaof ${primary%:*} ${primary##*:}"
  shift
  local config_directory="$PWD" config_user="${USER-}" config_options
  config_options=$(options_as_lines "$@")
  directives=$(read_config "$file") || directives=$(read_config "$file") || {
    echo "$file could not be read. A replicaof or an old password in it applies until a controller corrects Redis."
    directives='- 0 written #unread -'
  }
  stage_config "$file" || {
    echo "Redis starts without the settings and passwords in $lib/start: they could not be handed to it."
    [ "$own_user" = - ] || options="$options --masterauth $placeholder"
  }
  replace "$run/redis-options" "UNDERSTUDY_REDIS_OPTIONS=$options${newline}UNDERSTUDY_REDIS_ROOT=$config_root"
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
  record_running && note_last_state
}

record_running() { # needs read_record; $info: INFO replication
  setting masteruser || return 1
  if is_guard_user "$value"; then own_user=$value; else own_user=-; fi
  info=$(ask_redis info replication) && field role || return 1
  if [ "$value" = master ]; then
    setting min-replicas-to-write && [ "$value" != 1001 ] || return 1
    primary=- fence=$((value > 0))
  else
    # A primary that has only restarted from an old file is no replica yet.
    field master_link_status
    [ "$value" = up ] || [ "$primary" != - ] || return 1
    field master_host && primary=$value && field master_port && primary=$primary:$value fence=0
  fi
  write_record "$own_user" "$primary" "$fence" "$redis_port" "$named_peers"
}

# Keeps a change at the console, where the guard is turned off, for the next start.
save_for_restart() {
  local own_user primary fence redis_port="$redis_port" named_peers info value
  { has_start_hook && read_record; } || { forget_start; rewrite_config; return; }
  store directives "$(grep -v "^user $guard_prefix" "$lib/start/directives"; ask_redis acl list | grep "^user ${guard_prefix}[^ ]* on ")" &&
    record_running && return
  echo "warning: $lib/start was not updated, so a crash of Redis would bring back its former role."
}

# Brings replication back after a clean restart, until a controller takes over. On a primary it also undoes an ACL LOAD,
# since there is no watchdog after a reboot.
after_redis_start() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" info value
  local history='' storage='' process='' sightings=0
  [ ! -r "$run/restarted-whole" ] || { read -r history && read -r storage; } <"$run/restarted-whole"
  rm -f "$run/restarted-whole"
  while [ $sightings -lt 3 ] && read_record && [ "$own_user" != - ] && { [ "$primary" = - ] || [ -n "$history" ]; } && sleep 1; do
    find_redis
    if controller_asks; then
      sightings=$((sightings + 1))
    elif is_loaded; then
      sightings=0
      [ -z "$history" ] || is_still_whole || history=''
      if [ "$primary" = - ]; then resume_primary; else show_history; fi
    fi
    sleep 1
  done
}
is_loaded() { info=$(ask_redis info persistence) && field loading && [ "$value" = 0 ]; }

# Whether this is the process that started after the clean stop, it has loaded the saved files, and it has not resynced.
is_still_whole() {
  info=$(ask_redis info server) && field run_id && [ "${process:=$value}" = "$value" ] || return 1
  [ "$(storage_settings)" = "$storage" ] && info=$(ask_redis info replication) || return 1
  if field master_link_status; then [ "$value" = down ]; else [ "$primary" = - ]; fi
}

# A replicaof on the command line, or in a file that could not be copied, has made the primary a replica. It is promoted only if no other node has become primary.
resume_primary() {
  local peer
  if [ -n "$history" ] && field master_link_status; then
    for peer in $(IFS=,; echo $named_peers); do is_behind "${peer#*=}" "$history" || return 0; done
    [ "$(ask_redis replicaof no one)" != OK ] || echo 'Promoted Redis again: its config file had made it a replica.'
  fi
  readmit_replicas "$history"
}

# An AOF holds no replication ID. A connection's name shows it to the primary's host, and cannot outlive the process.
show_history() {
  local redis_seconds=$((${redis_seconds:-1} + 4))
  [ -n "$history" ] || return 0
  { echo "client setname $history_name$history" && sleep 4; } | ask_redis >/dev/null &
}
