# The hook that starts Redis with its start record (start/hooks.sh).

generator_file() { echo "/etc/systemd/system-generators/understudy-$group"; }
hook_unit() { echo "understudy-redis-$group.service"; }
generator_text() {
  local names
  names="$(property Id "$redis") $(property Names "$redis")"
  printf '#!/bin/sh\n# Made by understudy-node-install.\n'
  printf "group='%s' script='%s' names='%s'\n" "$group" "$script" "$(printf %s "$names" | tr -d "\"'")"
  cat "$parts/programs/understudy-generator.sh"
}
redis_command() { property ExecStart "$redis" | sed -n 's/[$]{UNDERSTUDY_REDIS_ROOT}//; s/.* argv\[\]=\([^;]*\) ;.*/\1/p'; }
# shellcheck disable=SC2016 # systemd expands it.
hook_options=' $UNDERSTUDY_REDIS_OPTIONS'

# Redis is not restarted: the hook applies from its next start. The generator reads unit files itself, so systemd must
# confirm that nothing but the options was added.
put_start_hook() {
  local before
  before=$(redis_command)
  case $before in
    *redis-server\ /* | *valkey-server\ /*) ;;
    *) no_start_hook && return ;;
  esac
  generator_text | put "$(generator_file)" 755
  label "$(generator_file)"
  case $before in *"$hook_options") ;; *) note_change "$(generator_file)" ;; esac
  reload_units
  if [ "$(redis_command)" != "${before%"$hook_options"}$hook_options" ]; then
    no_start_hook
  elif systemd is-active --quiet -- "$redis" && ! systemd is-active --quiet -- "$(hook_unit)"; then
    systemd start --no-block -- "$(hook_unit)"
  fi
}
no_start_hook() {
  take_start_hook
  say "note: $redis has no start hook, so the controller rewrites its config file. The hook needs an ExecStart that runs redis-server or valkey-server with a config file, and no RootDirectory, RootImage, TemporaryFileSystem or AppArmorProfile"
}
# The record goes last: until systemd has reloaded, a controller would send it again.
take_start_hook() {
  if [ -e "$root$(generator_file)" ]; then
    systemd stop -- "$(hook_unit)" 2>/dev/null || :
    take "$(generator_file)"
    reload_units
  fi
  rm -f "$run/redis-options" "$root/run/understudy-redis/$group/own.conf"
  forget_start
}
