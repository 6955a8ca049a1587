# Without the start hook, Redis's config files alone decide how it starts. They are the administrator's, so only lines with
# which Redis would start wrongly are changed. CONFIG REWRITE would also change the mode, replace a link and copy includes.

live_setting() { ask_redis config get "$1" | sed -n 2p; }
# NAMES is a regular expression. The command line is left out, because it cannot be edited.
configured() { printf '%s\n' "$parsed" | awk -v names="^($1)\$" '$1 != "-" && $4 ~ names'; } # NAMES
last_value() { decoded "$(configured "$1" | tail -n 1 | cut -d' ' -f5-)"; } # NAMES
quoted() { printf '"%s"' "$(printf '%s\n' "$1" | sed 's/["\\]/\\&/g')"; }

drop() { [ -z "$1" ] || dropped=$dropped$1$newline; } # DIRECTIVES
add() { added=$added$1$newline; } # LINE
# The last line wins, so an included file can stay as it is.
need_setting() { # NAMES VALUE [DEFAULT]
  local present
  present=$(last_value "$1")
  [ "${present:-${3-}}" != "$2" ] || return 0
  drop "$(configured "$1" | FILE=$main_file awk '$1 == ENVIRON["FILE"]')"
  add "${1%%|*} $(quoted "$2")"
}

need_role() { # "HOST PORT", or nothing for a primary
  local present
  present=$(last_value 'replicaof|slaveof')
  [ "${present#[Nn][Oo] [Oo][Nn][Ee]}" != "$1" ] || return 0
  # No later line undoes a replicaof.
  drop "$(configured 'replicaof|slaveof')"
  [ -z "$1" ] || add "replicaof $1"
}

need_login() { # USER PASSWORD
  local declared hash rule rules=''
  if [ -n "$2" ] || [ "$(last_value 'masterauth|primaryauth')" = "$placeholder" ]; then
    need_setting 'masterauth|primaryauth' "$2"
  fi
  need_setting 'masteruser|primaryuser' "$1"
  [ -n "$2" ] && [ -z "$(last_value aclfile)" ] || return 0
  declared=$(configured user | NAME=${1:-default} awk '$5 == ENVIRON["NAME"]')
  if [ "${1:-default}" = default ] && { [ -z "$declared" ] || [ -n "$(last_value requirepass)" ]; }; then
    need_setting requirepass "$2"
  fi
  [ -n "$declared" ] || return 0
  hash=$(printf %s "$2" | sha256sum | cut -d' ' -f1)
  for rule in $(printf '%s\n' "$declared" | tail -n 1 | cut -d' ' -f5-); do
    rule=$(decoded "$rule")
    case $rule in
      ">$2" | "#$hash") return 0 ;;
      '>'* | '#'* | '<'* | '!'* | nopass) ;;
      *) rules="$rules $(quoted "$rule")" ;;
    esac
  done
  drop "$declared"
  add "user$rules #$hash"
}

# What an earlier CONFIG REWRITE has saved of the controller's settings and users.
need_resets() {
  local setting
  [ -n "$resets" ] && printf '%s\n' "$parsed" | grep -q '^[^ ]* [^ ]* generated ' || return 0
  for setting in $resets; do need_setting "${setting%%:*}" "${setting#*:}" "${setting#*:}"; done
  drop "$(configured user | grep "^[^ ]* [^ ]* [^ ]* user $guard_prefix")"
}

# In place, which keeps mode, owner, labels and links. The text only grows, so the file is never truncated. If Redis's user
# could have planted a link or an include, the edit has that user's rights.
amend() { # FILE LINE_NUMBERS NEW_LINES
  local rights text config_pid='' config_user=''
  rights=$(config_rights "$root$main_file") && { [ -n "$rights" ] || rights=$(config_rights "$root$1"); } || return 1
  # shellcheck disable=SC2016 # awk and the inner shell expand them.
  text=$($rights awk -v lines=" $2 " 'index(lines, " " NR " ") { printf "# Outdated when Understudy was removed: " } 1; END { print "." }' "$root$1") &&
    printf '%s%s' "${text%.}" "$3" | $rights sh -c 'cat 1<>"$0" && sync -d "$0"' "$root$1"
}

# Sets $role from Redis or, while that is down, from the start record.
find_role() {
  local primary reply
  role=''
  [ "$leaves" = no ] || return 0
  reply=$(ask_redis role)
  set -- $reply
  case ${1-} in
    master) ;;
    slave) role="$2 $3" ;;
    *)
      { read -r _ primary _ <"$run/last-start/record"; } 2>/dev/null || return 1
      [ "$primary" = - ] || role="${primary%:*} ${primary##*:}"
      ;;
  esac
}

correct_config() {
  local main_file parsed role login password name value file reply dropped='' added=''
  main_file=$(ask_redis info server | tr -d '\r' | sed -n 's|^config_file:\(/run/understudy-redis/[^/]*/root\)\{0,1\}||p')
  [ -n "$main_file" ] || main_file=$(redis_command | sed -n 's/.*-server \(\/[^ ]*\).*/\1/p')
  [ -n "$main_file" ] && parsed=$(find_config_unit "$main_file" "$redis" && read_config "$main_file") && find_role || return 1
  need_role "$role"
  { IFS= read -r login && IFS= read -r password; } <"$run/login"
  reply=$(ask_redis ping)
  # Credentials that Redis rejects are wrong, and a missing password may only have been unavailable.
  case $reply:$password in PONG:* | :?*) need_login "$login" "$password" ;; esac
  for name in appendonly tls-replication; do
    value=$(live_setting $name)
    [ -n "$value" ] || value=$(sed -n "s/^$name //p" "$run/last-start/directives" 2>/dev/null | tr -d '"')
    [ -z "$value" ] || [ "$(last_value $name | tr YESNO yesno)" = "$value" ] || need_setting $name "$value" no
  done
  need_resets
  for file in $(printf %s "$dropped" | cut -d' ' -f1 | sort -u | grep -vxF -- "$main_file"); do
    amend "$(decoded "$file")" "$(dropped_in "$file")" '' || return 1
    say "edited $(decoded "$file"), so that Redis restarts as it should"
  done
  if [ -n "$added$(dropped_in "$main_file")" ]; then
    amend "$main_file" "$(dropped_in "$main_file")" "$added" || return 1
    say "edited $main_file, so that Redis restarts as it should: $(printf %s "$(printf %s "$dropped" | cut -d' ' -f4)$newline$added" | cut -d' ' -f1 | sort -u | xargs)"
  fi
  [ "$reply" = PONG ]
}
dropped_in() { printf %s "$dropped" | FILE=$1 awk '$1 == ENVIRON["FILE"] { printf "%s ", $2 }'; } # FILE
