# The only reader of redis.conf. The survey and the controller's local host run it too.

# Prints "FILE LINE ORIGIN NAME ARGUMENT…" for each directive in Redis's order, passwords included. Fails without output if
# the file cannot be read. FILE is - for the command line. ORIGIN is "generated" below the marker of CONFIG REWRITE, and
# otherwise "written". NAME is in lower case; "#unread" follows an include that could not be read. Each field is one word
# for `decoded`: \0OOO stands for a space, a backslash or an unprintable byte, and \c for the empty string.
#
# It uses what is known of how Redis starts: $config_directory, $config_options (a directive per line), and $config_pid or
# $config_user.
read_config() ( # FILE
  [ -f "$root$1" ] && rights=$(config_rights "$root$1") || exit 1
  directives=$($limiter 3 env -i PATH="$PATH" LC_ALL=C ROOT="$root" FILE="$1" DIRECTORY="${config_directory-}" \
    $rights awk "$(config_parser)" 2>/dev/null 9>&- <<END
${config_options-}
END
  ) && printf '%s\n' "$directives"
)
decoded() { printf %b "$1"; }
quoted() { printf '"%s"' "$(printf '%s\n' "$1" | sed 's/["\\]/\\&/g')"; } # VALUE: as one argument in a config file
config_parser() {
  cat "$parts/redis-config.awk"
}

# Prints a command prefix that drops root's rights to those of Redis, which can edit its config and plant an include or a
# link. If Redis's user is unknown, the owner of the file or its folder stands in.
config_rights() ( # FILE
  [ "$(id -u)" = 0 ] || exit 0
  ids=$(awk '/^[UG]id:/ { print $3 } sub(/^Groups:[ \t]*/, "")' "$root/proc/${config_pid:-0}/status" 2>/dev/null) || {
    owner=${config_user:-$(stat -c %u -- "$1" "${1%/*}/" 2>/dev/null | grep -vx -m 1 0)} || exit 0
    ids=$({ id -u -- "$owner" && id -G -- "$owner"; } 2>/dev/null) || ids="$owner 65534"
  }
  set -- $ids
  [ $# -ge 2 ] || exit 1
  [ "$1" != 0 ] || exit 0
  # By its path: busybox has a setpriv that cannot change the user.
  printf '/usr/bin/setpriv --reuid %s --regid %s --groups ' "$1" "$2"
  shift
  IFS=,
  echo "$*"
)

# Sets the variables of read_config from the unit that starts Redis with this file. Redis overwrites /proc/PID/cmdline.
# Options that are unknown, or hidden in a variable, become the directive "#unread -".
find_config_unit() { # FILE UNIT_PATTERN...
  local file="$1" unit argv
  shift
  unit=$($limiter 1 systemctl show --property=ExecStart,MainPID,WorkingDirectory -- "$@" 2>/dev/null |
    sed 's/[$]{UNDERSTUDY_REDIS_ROOT}//' | awk -v RS= -v file="$file" 'index($0, "-server " file " ") { print; exit }')
  argv=$(printf '%s\n' "$unit" | sed -n 's/.* argv\[\]=\([^;]*\);.*/\1/p')
  config_pid=$(printf '%s\n' "$unit" | sed -n 's/^MainPID=//p')
  config_directory=$(printf '%s\n' "$unit" | sed -n 's|^WorkingDirectory=$|/|p; s|^WorkingDirectory=[!-]*/|/|p')
  # The start hook's options are not the administrator's.
  argv=${argv%\$UNDERSTUDY_REDIS_OPTIONS }
  config_options=$(
    case $argv in '' | *'$'*) echo '"#unread" -' ;; esac
    printf '%s\n' "${argv#*"-server $file"}" | awk '{ gsub(/ --/, "\n"); print }'
  )
}

# Prints the config file on a unit's command line, also behind a wrapper.
config_file_of() ( # UNIT
  previous=''
  for word in $($limiter 3 systemctl show --property=ExecStart -- "$1" 2>/dev/null | sed 's/[$]{UNDERSTUDY_REDIS_ROOT}//'); do
    case "$previous $word" in *'-server /'* | *' /'*.conf) [ ! -f "$root$word" ] || { printf '%s\n' "$word"; exit; } ;; esac
    previous=$word
  done
)

# Prints the config file of the INFO reply on stdin, without the start hook's link (start/config.sh).
config_file_in() { sed -n 's|^config_file:\(/run/understudy-redis/[^/]*/root\)\{0,1\}||p'; }

# An awk function that applies the rules of the current `user` directive in order. It fills `user` with enabled, unrestricted,
# nopass and passwords: the >PASSWORD and #HASH rules since the last reset, each after a space.
# shellcheck disable=SC2016 # awk expands it.
user_reader='
  function read_user(user,   at, rule) {
    split("", user)
    for (at = 6; at <= NF; at++) {
      rule = tolower($at)
      if (rule ~ /^(on|off|reset)$/) user["enabled"] = rule == "on"
      if (rule ~ /^([+]@all|allcommands)$/) user["unrestricted"] = 1
      if (rule ~ /^(nopass$|reset$|resetpass$|[>#])/) user["nopass"] = rule == "nopass"
      if (rule ~ /^(nopass|reset|resetpass)$/) user["passwords"] = ""
      if (rule ~ /^[>#]/) user["passwords"] = user["passwords"] " " $at
    }
  }
'

# Prints the last requirepass of the directives on stdin. systemd shows a variable on the command line unexpanded.
requirepass_in() {
  decoded "$(awk '$4 == "requirepass" && !($1 == "-" && index($5, "$")) { last = $5 } END { print last }')"
}
