# Applies the start record on top of the administrator's config files, which are only read (docs/design/start-hook.md).
#
# $staging, which Redis can read, holds:
#   own.conf  settings and passwords, included after everything else
#   copy/     only if the files have a line that no option undoes: their directives without it
#   trial/    the working directory of trial.sh
#   root      a link to copy/ while Redis starts, and then to /. So CONFIG REWRITE and INFO lead to the real file.

find_staging() { staging=$root/run/understudy-redis/$group; }

# Sets $config_root and adds to $options. Needs read_record, and $directives from read_config.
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

# $USER is that of Redis, from systemd. Under SELinux, Redis may read only what has the label of its config.
give_to_redis() { # FILE CONFIG_FILE
  [ "${USER:-root}" = root ] || chown -- "$USER" "$1" || return 1
  [ ! -e "$root/sys/fs/selinux/enforce" ] || chcon --reference="$root$2" "$1"
}

own_lines() { # CONFIG_FILE
  local keepalive lines
  keepalive=$(own_keepalive "$directives")
  case $keepalive in *' overridden') echo "tcp-keepalive ${keepalive% *}" ;; esac
  lines=$(merge_config own) && accepted_lines "$lines" "$1" || return 1
  [ "$own_user" != - ] || printf 'masteruser %s\n' "$(quoted "$login")"
  [ "$passwords" != outdated ] || [ -n "$login" ] || printf 'requirepass %s\n' "$(quoted "$password")"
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

merge_config() { # PART
  printf '%s\n' "$directives" | PART=$1 FOLDER=$lib/start LOGIN=${login:-default} PASSWORDS=${passwords-} \
    PRIMARY=$primary GUARD=$own_user awk "$user_reader$(config_merger)"
}
config_merger() {
  cat "$parts/start/config.awk"
}

# Once Redis listens, it has read its config.
drop_config_copy() {
  local own_user primary fence redis_port named_peers redis_host='' login_folder="$lib/start" staging tries=0
  find_staging
  [ -d "$staging/copy" ] && read_record || return 0
  while find_redis; ask_redis ping >/dev/null; [ $? = 1 ] && [ $((tries += 1)) -le 30 ]; do sleep 1; done
  ln -sfn "$root/" "$staging/root" && rm -r "$staging/copy"
}
