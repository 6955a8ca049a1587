# Finds where Redis's ACL users and modules are declared. Since Redis 7, CONFIG REWRITE copies all of them into
# redis.conf, and Redis does not start if an included file or its command line declares one again.

# Prints "declares KIND NAME PLACE" for each user, loadmodule, aclfile and include. PLACE is a file, or - for the command
# line. KIND is "unread" for a place that cannot be checked. A user of the resync guard gets a second line, whose KIND is
# "enabled" or "disabled". Rules and passwords are never printed.
print_declarations() { # CONFIG_FILE
  [ -r "$root$1" ] || return 0
  echo declarations
  file_declarations "$1" 8
  redis_options "$1" | filter_declarations - 8
}

file_declarations() { # FILE DEPTH
  if [ "$2" -gt 0 ] && [ -f "$root$1" ] && [ -r "$root$1" ]; then
    tr '\t\r"'"'" '    ' <"$root$1" | grep -iE '^ *(user|loadmodule|aclfile|include) ' | filter_declarations "$1" "$2"
  else
    printf 'declares unread - %s\n' "$1"
  fi
}

filter_declarations() ( # PLACE DEPTH; directives on stdin
  while read -r directive argument more; do
    [ -n "$argument" ] || continue
    case $directive in *[A-Z]*) directive=$(printf %s "$directive" | tr '[:upper:]' '[:lower:]') ;; esac
    case $directive in user | loadmodule | aclfile | include | unread) ;; *) continue ;; esac
    printf 'declares %s %s %s\n' "$directive" "$argument" "$1"
    case "$directive $argument" in 'user understudy-replica-'*) print_user_state "$argument" "$1" "$more" ;; esac
    [ "$directive" != include ] || included_declarations "$argument${more:+ $more}" $(($2 - 1))
  done
)

print_user_state() { # NAME PLACE RULES
  local rule state=disabled
  for rule in $3; do
    case $rule in [Oo][Nn]) state=enabled ;; [Oo][Ff][Ff] | [Rr][Ee][Ss][Ee][Tt]) state=disabled ;; esac
  done
  printf 'declares %s %s %s\n' "$state" "$1" "$2"
}

included_declarations() ( # PATTERN DEPTH
  # A relative path depends on the directory in which Redis was started.
  case $1 in /*) ;; *) file_declarations "$1" 0; exit ;; esac
  words=$IFS IFS=''
  set +f
  # shellcheck disable=SC2086 # The pattern must expand.
  for included in "$root"$1; do
    set -f
    IFS=$words
    # Redis accepts a pattern that matches nothing.
    case $included in *[*?[]*) [ -e "$included" ] || continue ;; esac
    file_declarations "${included#"$root"}" "$2"
  done
)

# Prints the options of the unit that starts Redis with this file, one per line. Redis overwrites /proc/PID/cmdline.
redis_options() ( # CONFIG_FILE
  named=$(sed -n 's/^redis-unit //p' "$root/etc/understudy/$group.conf" 2>/dev/null)
  argv=$(timeout 1 systemctl show --property=ExecStart -- "${named:-redis*.service}" 'valkey*.service' 2>/dev/null |
    sed -n 's/.* argv\[\]=\([^;]*\);.*/\1/p' | grep -F -m 1 -e "redis-server $1 " -e "valkey-server $1 ")
  # The start hook's options declare nothing.
  argv=${argv%\$UNDERSTUDY_REDIS_OPTIONS }
  case $argv in '' | *'$'*) echo 'unread -' ;; esac
  printf '%s\n' "$argv" | sed "s/ --/\\$newline/g"
)

# Prints why CONFIG REWRITE could leave a file that Redis cannot start from, or nothing.
rewrite_hazard() (
  server=$(ask_redis info server | tr -d '\r')
  case $server in *redis_version:6.*) exit ;; *redis_version:*) ;; *) echo 'Redis did not answer INFO'; exit ;; esac
  config=$(printf '%s\n' "$server" | sed -n 's/^config_file://p')
  [ -n "$config" ] || exit 0
  [ -r "$root$config" ] || { echo "$config cannot be read"; exit; }
  print_declarations "$config" | while read -r _ directive argument place; do
    [ "$place" != - ] || place='the command line of Redis'
    case $directive in
      unread) echo "$place cannot be checked for users and modules" ;;
      user | loadmodule) [ "$place" = "$config" ] || echo "$place has '$directive $argument'" ;;
    esac
  done | head -n 1
)

# Runs CONFIG REWRITE where that is safe, and otherwise tells the operator.
rewrite_config() {
  hazard=$(rewrite_hazard)
  if [ -z "$hazard" ]; then
    ask_redis config rewrite >/dev/null
  else
    echo "Redis's config file was not rewritten, because Redis might not start from it: $hazard. Edit the file so that this change survives a restart."
  fi
}
