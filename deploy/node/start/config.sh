# Part of the start hook: hands Redis the settings and passwords of the start record, on top of the
# administrator's config files, which are only read (docs/design/start-hook.md#applying-it). An extra include
# overrides most lines. For those that nothing overrides, such as a replicaof on the primary, Redis starts
# from a corrected copy of its config. stage_config and drop_config_copy are the entry points.
#
# $staging, which Redis can read, holds:
#   own.conf  settings and passwords, included after everything else
#   copy/     only if the files have a line that no option undoes: their directives without it
#   trial/    the working directory of trial.sh
#   root      a link to copy/ while Redis starts, then to /, so CONFIG REWRITE and INFO lead to the real file
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $group, $lib, $parts, $placeholder (the password where the group has none), $directives and
#   $user_reader (redis-config.sh), USER from systemd, and from read_record (record.sh) $own_user and
#   $primary, which are - with the resync guard off and on the primary itself.
# Sets: $staging, and two variables of before_redis_start (hooks.sh): $options, which are added to Redis's
#   command line, and $config_root, which goes before the path of its config file.
# Borrows: mark_of (record.sh) prints the group's mark, which goes before the password in masterauth.
#   accepted_lines (trial.sh) prints those lines that the installed Redis accepts.

# Sets $staging.
find_staging() { staging=$root/run/understudy-redis/$group; }

# Fills $staging, and adds the --include of own.conf to $options. Sets $config_root if Redis must start from
# the copy. Returns 1 if the credentials cannot be read or own.conf cannot be handed to Redis.
stage_config() { # CONFIG_FILE
  local staging login='' password='' passwords copy=''
  find_staging
  { IFS= read -r login && IFS= read -r password; } 2>/dev/null <"$lib/start/login" || return 1
  passwords=$(state_of_passwords)
  rm -rf "$staging" && (umask 022 && mkdir -p "$staging") && own_lines "$1" 3>&1 >"$staging/own.conf" || return 1
  give_to_redis "$staging/own.conf" "$1" || return 1
  options="--include $staging/own.conf $options"
  copy=$(merge_config copy) && [ -n "$copy" ] && (umask 022 && mkdir -p "$staging/copy${1%/*}") &&
    printf '%s\n' "$copy" >"$staging/copy$1" && give_to_redis "$staging/copy$1" "$1" && ln -s copy "$staging/root" &&
    config_root=$staging/root
  return 0
}

# Makes FILE readable for $USER, the user of Redis, and returns non-zero if that fails. Under SELinux, Redis
# may read only what has the label of its config.
give_to_redis() { # FILE CONFIG_FILE
  [ "${USER:-root}" = root ] || chown -- "$USER" "$1" || return 1
  [ ! -e "$root/sys/fs/selinux/enforce" ] || chcon --reference="$root$2" "$1"
}

# Prints the administrator's tcp-keepalive if it is hidden by a 3 that CONFIG REWRITE saved for an earlier release.
# The three other values identify such a file, which nothing rewrites any more.
own_keepalive() { # DIRECTIVES
  printf '%s\n' "$1" | awk '
    BEGIN { other = 300 }
    { last[$4] = $5 }
    $4 == "tcp-keepalive" && $5 != 3 { other = $5 }
    END {
      found = last["tcp-keepalive"] " " last["repl-backlog-ttl"] " " last["repl-ping-replica-period"] " " last["min-replicas-max-lag"]
      if (found == "3 0 1 3") print "tcp-keepalive", other
    }'
}

# Prints the content of own.conf, from the record and the caller's $login, $password and $passwords (the
# output of state_of_passwords). Returns non-zero if it cannot.
own_lines() { # CONFIG_FILE
  local lines
  own_keepalive "$directives"
  lines=$(merge_config own) && accepted_lines "$lines" "$1" || return 1
  # With the resync guard off, Redis replicates as the group's user. With it on, an option names the user.
  [ "$own_user" != - ] || printf 'masteruser %s\n' "$(quoted "$login")"
  [ "$passwords" != outdated ] || [ -n "$login" ] || printf 'requirepass %s\n' "$(quoted "$password")"
  # If the administrator has changed the password, the masterauth of the files stands.
  [ "$passwords" != new ] || [ -z "$(merge_config masterauth)" ] || return 0
  # Redis logs in as its masteruser only if it has a password.
  [ "$own_user" = - ] || : "${password:=$placeholder}"
  printf 'masterauth %s\n' "$(quoted "$(mark_of "$own_user")$password")"
}

# Compares the passwords that the files give the group's user with the record, and prints:
#   current   they agree, or an ACL file holds them
#   outdated  the files lack a password of the group, or have one that was replaced
#   new       none was ever the group's, so the administrator has changed it
state_of_passwords() {
  local rules rule hashes known recorded
  rules=$(merge_config passwords)
  [ "$rules" != elsewhere ] || { echo current; return; }
  # A rule is #HASH or >PASSWORD. Both become #HASH.
  hashes=$(for rule in $rules; do
    case $rule in '#'*) echo "$rule" ;; *) decoded "${rule#?}" | sha256sum | sed 's/^/#/; s/ .*//' ;; esac
  done | sort -u)
  known=$(printf '%s\n' "$hashes" | grep -xFf "$lib/start/passwords" 2>/dev/null)
  recorded=$(hashes_in <"$lib/start/directives" | sort -u)
  if [ -n "$hashes" ] && [ -z "$known" ]; then
    echo new
  elif [ -z "$recorded" ] || [ "$known" = "$recorded" ]; then
    echo current
  else
    echo outdated
  fi
}

# Merges $directives with the record (config.awk), and prints one PART of the result:
#   own         the recorded settings and users, for own.conf
#   copy        the corrected config, or nothing if none is needed
#   passwords   the password rules that the files give the group's user, or "elsewhere" with an ACL file
#   masterauth  "yes" if the files set one
#   modules     the loadmodule lines that have an absolute path
#   limit       the new content of file-limit (record.sh)
merge_config() { # PART
  printf '%s\n' "$directives" | PART=$1 FOLDER=$lib/start LOGIN=${login:-default} PASSWORDS=${passwords-} \
    PRIMARY=$primary GUARD=$own_user awk "$user_reader$(config_merger)"
}
# Notes the config file's maxmemory, if the record has a limit to compare it with. Returns 1 if the write fails.
note_file_limit() {
  local file directives primary=- own_user=-
  grep -q '^# memory ' "$lib/start/directives" && read -r _ file <"$lib/start/directives" || return 0
  directives=$(read_config "$file")
  store file-limit "$(merge_config limit)"
}
# Prints the awk program of merge_config.
config_merger() {
  cat "$parts/start/config.awk"
}

# Points the link back at / and deletes the copy, once Redis listens and so has read its config, or after 30
# retries. The unit understudy-config-GROUP runs it. The status is unused.
drop_config_copy() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" staging tries=0
  find_staging
  [ -d "$staging/copy" ] && read_record || return 0
  # Status 1 means that nothing listens yet.
  while find_redis; ask_redis ping >/dev/null; [ $? = 1 ] && [ $((tries += 1)) -le 30 ]; do sleep 1; done
  ln -sfn "$root/" "$staging/root" && rm -r "$staging/copy"
}
