# Validation of the installer's arguments.

is_user() {
  case $1 in root | '' | [!a-z_]* | *[!a-z0-9_-]*) return 1 ;; esac
  [ ${#1} -le 32 ]
}

is_path() { case $1 in [!/]* | '' | */ | *[!A-Za-z0-9_./@+-]* | */../* | */.. | *//*) return 1 ;; esac; }
is_key() {
  case $1 in
    *[!A-Za-z0-9+/=@.\ -]*) return 1 ;;
    ssh-ed25519\ AAAA* | ssh-rsa\ AAAA* | ecdsa-sha2-nistp*\ AAAA* | sk-*@openssh.com\ AAAA*) ;;
    *) return 1 ;;
  esac
}

need() { "is_$1" "$2" || die "$3"; }

read_words() { # REDISUNIT DATADIR UNIT...
  local unit
  [ $# -ge 2 ] || die 'usage: GROUP USER REDISUNIT DATADIR UNIT…'
  redis=$1 data=$2
  need service "$redis" "not a valid service name for Redis: $redis"
  [ "$data" = - ] || need path "$data" "the data folder must be a plain absolute path: $data"
  shift 2
  for unit; do need unit "$unit" "not a valid service name: $unit"; done
}
property() { # NAME UNIT
  systemd show --property="$1" -- "$2" | cut -d= -f2-
}
need_known() { # UNIT...
  local unit
  for unit; do
    # We write it ourselves.
    case $unit in understudy-address-*) continue ;; esac
    [ "$(property LoadState "$unit")" != not-found ] ||
      die "systemd has no $unit here: correct the name in the spec, or install the unit first"
  done
}
# Two start hooks would overwrite each other's drop-in, and Redis could boot from the outdated record.
refuse_second_group() {
  local file other unit
  set +f
  set -- "$root"/etc/understudy/*.conf
  set -f
  for file; do
    other=$(basename "$file" .conf)
    unit=$(sed -n 's/^redis-unit //p' "$file" 2>/dev/null) || continue
    [ "$other" = "$group" ] || [ -z "$unit" ] || [ "$(property Id "$unit")" != "$(property Id "$redis")" ] ||
      die "nothing was changed: $redis belongs to the group $other, and can have only one. To remove $other, set metadata.name to it and run: understudy node uninstall --node NODE"
  done
}
# Redis works in its data folder (CONFIG GET dir).
find_data() {
  [ "$data" = - ] || return 0
  if data=$(readlink "$root/proc/$(property MainPID "$redis")/cwd"); then
    data=${data#"$root"}
    need path "$data" "Redis keeps its data in $data, which is not a plain path. Move it"
    return 0
  fi
  data=$(sed -n 's/^data //p' "$root$conf" 2>/dev/null) || data=/var/lib/redis
  say "$redis is not running. Its data folder is assumed to be $data. If that is wrong, start $redis and run this again"
}
