# Part of the installer: corrects Redis's config files when Understudy is removed from a node. Until then, the
# start hook gave Redis its role and passwords at each start, so the files may have old ones. Afterwards they
# alone decide how Redis starts.
#
# correct_config is the entry point, and works in three steps:
#   1. It finds the right values, from the running Redis or else from $run/last-start. That is a copy of the
#      start record's folder (start/record.sh), made before that was removed.
#   2. The need_ functions compare them with the files, and plan edits in $dropped and $added. Their status
#      is unused.
#   3. `amend` makes the edits.
# The files are the administrator's, so only wrong lines are changed. CONFIG REWRITE would also change their
# mode, replace a link and copy includes.
#
# A directive is a line of read_config (redis-config.sh): FILE LINE ORIGIN NAME ARGUMENT..., such as
# "/etc/redis/redis.conf 12 written port 6379". So in awk, $4 is the name and $5 the first argument. FILE is -
# for the command line, and ORIGIN is "generated" for a line that CONFIG REWRITE has added.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $run, $newline, $guard_prefix, $placeholder, and from understudy-node-install:
#   $redis   the unit of Redis
#   $leaves  yes if only this node leaves the group, and no if the whole group is removed
#   $resets  the settings to put back as they were before Understudy, as words like SETTING:VALUE
# Sets: the config_ variables of find_config_unit (redis-config.sh), and these of correct_config:
#   $main_file  the config file with which Redis starts
#   $parsed     its directives, with those of included files
#   $role       "HOST PORT" of the primary, or nothing on the primary itself
#   $dropped    the directives to comment out
#   $added      the lines to append to $main_file
# Borrows: `setting NAME` (redis-client.sh) sets $value from the running Redis. From redis-config.sh,
#   `decoded` undoes the escapes of read_config, `quoted` quotes a value for a config file, and config_rights
#   prints a command prefix that runs as Redis's user. `die` prints an error and exits with 1.

# Prints the directives whose name matches the regular expression NAMES. The command line is left out, because
# it cannot be edited.
configured() { printf '%s\n' "$parsed" | awk -v names="^($1)\$" '$1 != "-" && $4 ~ names'; } # NAMES
# Prints the arguments of the last of them.
last_value() { decoded "$(configured "$1" | tail -n 1 | cut -d' ' -f5-)"; } # NAMES

# Adds to $dropped.
drop() { [ -z "$1" ] || dropped=$dropped$1$newline; } # DIRECTIVES
# Adds to $added.
add() { added=$added$1$newline; } # LINE
# Plans the edits that give a setting this value. The last line wins, so an included file can stay as it is.
need_setting() { # NAMES VALUE [DEFAULT]
  local present
  present=$(last_value "$1")
  [ "${present:-${3-}}" != "$2" ] || return 0
  drop "$(configured "$1" | FILE=$main_file awk '$1 == ENVIRON["FILE"]')"
  add "${1%%|*} $(quoted "$2")"
}

# Plans the edits that make Redis start in this role.
need_role() { # "HOST PORT", or nothing for a primary
  local present
  present=$(last_value 'replicaof|slaveof')
  # "replicaof no one" counts as no replicaof.
  [ "${present#[Nn][Oo] [Oo][Nn][Ee]}" != "$1" ] || return 0
  # No later line undoes a replicaof.
  drop "$(configured 'replicaof|slaveof')"
  [ -z "$1" ] || add "replicaof $1"
}

# Plans the edits with which Redis accepts these credentials, and uses them for replication.
need_login() { # USER PASSWORD
  local declared hash rule rules=''
  if [ -n "$2" ] || last_value 'masterauth|primaryauth' | grep -q "$placeholder\$"; then
    need_setting 'masterauth|primaryauth' "$2"
  fi
  need_setting 'masteruser|primaryuser' "$1"
  [ -n "$2" ] && [ -z "$(last_value aclfile)" ] || return 0
  # Unless an ACL file holds the users, the password is in requirepass, in a `user` line, or in both.
  declared=$(configured user | NAME=${1:-default} awk '$5 == ENVIRON["NAME"]')
  if [ "${1:-default}" = default ] && { [ -z "$declared" ] || [ -n "$(last_value requirepass)" ]; }; then
    need_setting requirepass "$2"
  fi
  [ -n "$declared" ] || return 0
  hash=$(printf %s "$2" | sha256sum | cut -d' ' -f1)
  # If that line lacks the password, write it again with its other rules and only this password.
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

# Plans to undo what an earlier CONFIG REWRITE has saved of the controller's settings and users.
need_resets() {
  local setting
  [ -n "$resets" ] && printf '%s\n' "$parsed" | grep -q '^[^ ]* [^ ]* generated ' || return 0
  for setting in $resets; do need_setting "${setting%%:*}" "${setting#*:}" "${setting#*:}"; done
  drop "$(configured user | grep "^[^ ]* [^ ]* [^ ]* user $guard_prefix")"
}

# Copies its input with the numbered lines commented out. Where a line may hold a password, its arguments are
# overwritten with as many asterisks.
comment_out() { # LINE_NUMBERS
  awk -v lines=" $1 " '
    !index(lines, " " NR " ") { print; next }
    tolower($1) ~ /^.?(requirepass|masterauth|primaryauth|user).?$/ {
      arguments = substr($0, index($0, $1) + length($1) + 1)
      gsub(/./, "*", arguments)
      $0 = substr($0, 1, length($0) - length(arguments)) arguments
    }
    { print "# Outdated when Understudy was removed: " $0 }'
}

# Comments out the numbered lines, and appends the new ones. It edits in place, which keeps mode, owner,
# labels and links. The text only grows, so the file is never truncated. Returns non-zero if it may not or
# cannot write.
amend() ( # FILE LINE_NUMBERS NEW_LINES
  [ -f "$root$1" ] && exec 7<"$root$1" && may_edit "$1" || exit 1
  # The file is written through the descriptor that may_edit has checked, so nobody can swap it in between.
  # The final dot keeps the shell from stripping trailing newlines.
  text=$(comment_out "$2" <&7 && echo .) &&
    printf '%s%s' "${text%.}" "$3" 1<>/proc/self/fd/7 && durable /proc/self/fd/7
)

# Returns 0 if root may edit the file. Redis's user could have planted a link or an include, to make root
# write to some other file. So the open file must be in the config's folder, have that user's group, or be
# writable by that user anyway.
may_edit() { # FILE, open as 7
  local as_redis config_pid='' config_user=''
  as_redis=$(config_rights "$root$main_file") && { [ -n "$as_redis" ] || as_redis=$(config_rights "$root$1"); } || return 1
  case $(readlink /proc/self/fd/7) in "$(readlink -f "$root${main_file%/*}")"/*) return 0 ;; esac
  $as_redis sh -c '[ -w /proc/self/fd/7 ] || [ -G /proc/self/fd/7 ]'
}
# Returns 0 if $added would put the first password into a world-readable $main_file.
would_expose_password() {
  printf %s "$added" | grep -qE '^(requirepass|masterauth) "[^"]' && [ -n "$(find -L "$root$main_file" -perm -o+r)" ] &&
    ! configured 'requirepass|masterauth|primaryauth' | cut -d' ' -f1 | grep -qxF -- "$main_file"
}

# Returns 0 if the start hook was in force, and this is not a node that only leaves its group.
had_hook() { [ "$leaves" = no ] && [ -e "$run/last-start/record" ]; }

# Handles a failed edit. If had_hook holds, the files may be far behind, so the uninstallation must not
# succeed: it exits with 1, and lists the edits to make by hand, without passwords. Otherwise it returns 1.
cannot_amend() { # FILE
  local edits
  had_hook || return 1
  edits=$(
    printf %s "$dropped" | awk '{ printf " delete %s in %s:%s;", $4, $1, $2 }'
    printf %s "$added" | sed -E "s/^(requirepass|masterauth) \"[^\"].*/\\1 PASSWORD/; s/ #[0-9a-f]{64}\$/ >PASSWORD/; s/.*/ add '&';/" | tr -d '\n'
  )
  die "Redis would restart with an old role, password or data file, and $1 cannot be edited safely. Before Redis restarts, edit its config:$edits then run this again"
}

# Sets $role from Redis or, while that is down, from the start record. Returns 1 if neither gives it.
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
      # The record has - on the primary itself, and otherwise HOST:PORT.
      [ "$primary" = - ] || role="${primary%:*} ${primary##*:}"
      ;;
  esac
}

# Plans and makes the edits, and prints a line for each edited file. Returns 0 if the files are right and
# Redis has answered, and otherwise 1. If had_hook holds, a file that cannot be read or edited exits with 1.
correct_config() {
  local main_file parsed role login password name value file reply dropped='' added=''
  main_file=$(ask_redis info server | tr -d '\r' | config_file_in)
  # Redis is down, so take the path from its unit. config_file_of would guess it behind a wrapper, and a guess
  # must not be edited.
  [ -n "$main_file" ] || main_file=$(redis_command | sed -n 's/.*-server \(\/[^ ]*\).*/\1/p')
  [ -n "$main_file" ] || return 1
  parsed=$(find_config_unit "$main_file" "$redis" && read_config "$main_file") || {
    [ -e "$root$main_file" ] && had_hook || return 1
    die "$main_file cannot be read, so Redis may restart with an old role, password or data file. Make it readable for Redis, then run this again"
  }
  find_role || return 1
  need_role "$role"
  { IFS= read -r login && IFS= read -r password; } <"$run/login"
  reply=$(ask_redis ping)
  # Write the credentials if Redis accepts them, or if it is down and there is a password. An empty password
  # may only mean that it was unavailable.
  case $reply:$password in PONG:* | :?*) need_login "$login" "$password" ;; esac
  # With an old value of these, Redis would load the wrong data file, or fail to reach its primary.
  for name in appendonly tls-replication; do
    setting $name || value=''
    # The AOF may be the first one, which Redis must not start from before it is complete.
    [ $name != appendonly ] || [ "$value" != yes ] || is_aof_complete "$(ask_redis info persistence)" || value=''
    [ -n "$value" ] || value=$(sed -n "s/^$name //p" "$run/last-start/directives" 2>/dev/null | tr -d '"')
    [ -z "$value" ] || [ "$(last_value $name | tr YESNO yesno)" = "$value" ] || need_setting $name "$value" no
  done
  need_resets
  # Edit the included files first, and then the main one, which alone gets new lines.
  for file in $(printf %s "$dropped" | cut -d' ' -f1 | sort -u | grep -vxF -- "$main_file"); do
    amend "$(decoded "$file")" "$(dropped_in "$file")" '' || cannot_amend "$(decoded "$file")" || return 1
    say "edited $(decoded "$file"), so that Redis restarts as it should"
  done
  if [ -n "$added$(dropped_in "$main_file")" ]; then
    { ! would_expose_password && amend "$main_file" "$(dropped_in "$main_file")" "$added"; } || cannot_amend "$main_file" || return 1
    say "edited $main_file, so that Redis restarts as it should: $(printf %s "$(printf %s "$dropped" | cut -d' ' -f4)$newline$added" | cut -d' ' -f1 | sort -u | xargs)"
  fi
  [ "$reply" = PONG ]
}
# Prints the numbers of that file's lines in $dropped.
dropped_in() { printf %s "$dropped" | FILE=$1 awk '$1 == ENVIRON["FILE"] { printf "%s ", $2 }'; } # FILE
