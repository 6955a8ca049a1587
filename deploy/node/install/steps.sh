# The steps of an installation and of its removal, in order. A controller may act after any of them, so the conf grants
# only what is in place: a unit is named warm after its gate is loaded, and leaves the conf before its drop-in is removed.
# A new warm unit enters the conf only with its gate, so that its first start can prove that it reads it.

put_conf() { # WARM UNIT...; WARM: the units that may be named warm, one a line
  local warm="$1" kind name
  shift
  {
    printf 'redis-unit %s\ndata %s\n' "$redis" "$data"
    [ $# = 0 ] || printf 'unit %s\n' "$@"
    printf '%s' "$extras" | while read -r kind name; do
      [ "$kind" != warm ] || printf '%s\n' "$warm" | grep -Fqx -- "$name" || continue
      printf '%s %s\n' "$kind" "$name"
    done
  } | put "$conf" 644
}
wanted_warm() { printf '%s' "$extras" | sed -n 's/^warm //p'; }

install_all() { # REDISUNIT DATADIR UNIT...
  local program key jobs unit granted=''
  read_words "$@"
  shift 2
  for program in sudo visudo useradd flock systemd-run; do
    command -v "$program" >/dev/null 2>&1 || die "$program is missing: install it (packages sudo and util-linux)"
  done
  command -v redis-cli >/dev/null 2>&1 || command -v valkey-cli >/dev/null 2>&1 ||
    die "redis-cli is missing: install it (package redis-tools, or redis on RHEL)"
  command -v ss >/dev/null 2>&1 || die "ss is missing: install it (package iproute2, or iproute on RHEL)"
  need_known "$redis" "$@"
  refuse_second_group
  check_timers "$@"
  check_address
  check_login
  IFS= read -r key || die 'no public key on stdin'
  need key "$key" 'the first line of stdin is not a public key'
  make_folder "${script%/*}"
  cat >"$root$script.given"
  if ! grep -q "^protocol='understudy-node " "$root$script.given" || ! sh -n "$root$script.given"; then
    rm -f "$root$script.given"
    die 'the text of understudy-node is missing on stdin, after the key'
  fi
  find_data
  # What --undo takes away.
  [ -e "$root$conf" ] || { make_folder "${conf%/*}" && : >"$root$conf.begun"; }
  put_script
  put_wrapper
  lock_group
  put_address
  stop_all_waiting "$(wanted_warm)"
  for unit; do
    if ! is_warm "$unit" || in_conf unit | grep -Fqx -- "$unit"; then granted="$granted $unit"; fi
  done
  put_conf "$(in_conf warm)" $granted
  jobs=$(jobs_of "$@")
  take_other_guards "$@" $jobs
  reload_units
  unlock_group
  # Before the login works: a controller that finds no hook rewrites redis.conf.
  put_start_hook
  make_login
  grant "$key"
  label "${script%/*}" "$sudoers" "${conf%/*}"
  label_keys
}

guard_all() { # REDISUNIT DATADIR UNIT...
  local unit
  read_words "$@"
  shift 2
  [ -e "$root$conf" ] || die "$group is not installed here"
  lock_group
  for unit; do
    put_gate "$unit"
    put_guard "$unit"
    put_job_guard "$unit"
  done
  put_keepalive
  put_reset
  reload_units
  restart_keepalive
  for unit in $(wanted_warm); do
    has_loaded_gate "$unit" ||
      say "warning: $unit will not wait on a standby, because its own settings override UNDERSTUDY_GATE. Check: systemctl cat $unit"
  done
  data=$(in_conf data)
  [ "$(in_conf warm)" = "$(wanted_warm)" ] || { put_conf "$(wanted_warm)" "$@" && label "$conf"; }
  unlock_group
  put_handover
  put_policy_check
  rm -f "$root$conf.begun"
}

undo_all() {
  if [ -e "$root$conf.begun" ]; then
    # The watchdog stays: it belongs to a controller that logs in another way.
    lock_group
    remove_group
    remove_shared
  elif [ -e "$root$conf" ]; then
    say "kept: the installation of $group that was here before"
  fi
}

remove_all() { # [REDISUNIT DATADIR UNIT...]
  redis=${1:-redis-server.service}
  [ "$leaves" = no ] || { read_words "$@" && shift 2; }
  # The spec no longer knows the unit of a node that has left it.
  [ -z "$(in_conf redis-unit)" ] || redis=$(in_conf redis-unit)
  lock_group
  refuse_while_leased
  [ "$leaves" = no ] || bar_units "$@"
  # For correct_config, which is too slow to come before the watchdog is stopped.
  [ ! -d "$root/var/lib/understudy/$group/start" ] ||
    { rm -rf "$run/last-start" && cp -pR "$root/var/lib/understudy/$group/start" "$run/last-start"; } ||
    die "cannot copy the start record to $run, so nothing was removed. Free space there, and run this again"
  remove_group
  if systemd is-active --quiet -- "understudy-lease-$group.service"; then
    systemd stop -- "understudy-lease-$group.service"
    say "stopped the watch of $group"
  fi
  [ -t 0 ] || release_redis
  release_containers
  rm -rf "$run/terms" "$run/lease" "$run/login" "$run/ca" "$run/client.pem" "$run/last-start"
  remove_shared
}

# The units that are still active work on this node, since those that waited at a gate have been stopped.
release_containers() {
  local record policies="$root/var/lib/understudy/$group/restart-policies" engine_path
  [ -d "$policies" ] || return 0
  find_engine_path
  set +f
  set -- "$run"/containers/*
  set -f
  for record; do
    ! systemd is-active --quiet -- "${record##*/}" || return_policies
  done
  tell_taken_policies "$@"
}

remove_group() {
  take_handover
  take_policy_check
  take_start_hook
  take_old_address ''
  # Without it, Redis would not start after the next boot.
  [ ! -e "$root/etc/sysctl.d/60-understudy-$group.conf" ] ||
    say "kept: /etc/sysctl.d/60-understudy-$group.conf, since Redis may still listen on the address. Take that out of bind in redis.conf before you remove the file"
  stop_all_waiting
  take_keepalive
  take "$conf"
  take_other_guards
  take_reset
  reload_units
  rm -rf "$root$conf.begun" "$root/var/lib/understudy/$group/helpers" "$root/var/lib/understudy/$group/ignored-gates" \
    "$root/var/lib/understudy/$group/independent-containers" "$root/var/lib/understudy/$group/unclear-containers"
  [ ! -d "$root/var/lib/understudy/$group" ] || say "kept: /var/lib/understudy/$group (epoch, copies)"
}

# What all groups on this node use.
remove_shared() {
  unlock_group
  if find "$root/etc/understudy" -name '*.conf' 2>/dev/null | grep -q .; then
    say "kept: the login $user, which other groups use"
    return 0
  fi
  # The rule first: from then on, a session that is still open can do nothing.
  take "$sudoers"
  take "$script"
  take "$wrapper"
  take "$holder"
  if id -u "$user" >/dev/null 2>&1; then
    take "$(home_of)/.ssh/authorized_keys"
    rmdir "$root$home/.ssh" "$root$home" 2>/dev/null || :
    ! selinuxenabled 2>/dev/null || semanage fcontext -d "$key_rule" 2>/dev/null || :
    take_login
  fi
  rmdir "$root${script%/*}" "$root/etc/understudy" 2>/dev/null || :
}
