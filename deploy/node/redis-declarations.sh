# Finds where Redis's role, ACL users and modules are declared. Since Redis 7, CONFIG REWRITE copies all users and modules
# into redis.conf, and Redis does not start if an included file or its command line declares one again.

# Prints "role FILE HOST PORT" for the last replicaof in the files, and "declares KIND NAME PLACE" for each user, ACL role,
# loadmodule, aclfile and include, encoded as by read_config. PLACE is a file, or - for the command line. KIND is "unread" for
# a place that cannot be checked. A user of the resync guard gets a second line, whose KIND is "enabled" or "disabled". Rules
# and passwords are never printed.
print_declarations() ( # CONFIG_FILE
  directives=$(read_config "$1") || exit 0
  printf '%s\n' "$directives" | FILE=$1 awk "$user_reader"'
    BEGIN { print "declarations"; role = ENVIRON["FILE"] " no one" }
    $4 ~ /^(replicaof|slaveof)$/ && $1 != "-" { role = $1 " " $5 " " $6 }
    { gsub(/\\0040/, " ", $1) }
    $4 == "#unread" { print "declares unread -", $5 }
    $4 ~ /^(user|role|loadmodule|aclfile|include)$/ && NF > 4 { print "declares", $4, $5, $1 }
    $4 == "user" && $5 ~ /^understudy-replica-/ {
      read_user(user)
      print "declares", (user["enabled"] ? "enabled" : "disabled"), $5, $1
    }
    END { print "role", role }'
)

# Runs a function that reads the config of this group's Redis.
with_config_unit() ( # FUNCTION CONFIG_FILE
  named=$(sed -n 's/^redis-unit //p' "$root/etc/understudy/$group.conf" 2>/dev/null) || :
  find_config_unit "$2" "${named:-redis*.service}" 'valkey*.service'
  "$@"
)

# Prints why CONFIG REWRITE could leave a file that Redis cannot start from, or nothing.
rewrite_hazard() (
  server=$(ask_redis info server | tr -d '\r')
  case $server in *redis_version:6.*) exit ;; *redis_version:*) ;; *) echo 'Redis did not answer INFO'; exit ;; esac
  config=$(printf '%s\n' "$server" | config_file_in)
  [ -n "$config" ] || exit 0
  declared=$(with_config_unit print_declarations "$config")
  [ -n "$declared" ] || { echo "$config cannot be read"; exit; }
  printf '%s\n' "$declared" | while read -r _ directive argument place; do
    [ "$place" != - ] || place='the command line of Redis'
    case $directive in
      unread) printf '%s\n' "$place cannot be checked for users and modules" ;;
      user | role | loadmodule) [ "$(decoded "$place")" = "$config" ] || printf '%s\n' "$place has '$directive $argument'" ;;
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
