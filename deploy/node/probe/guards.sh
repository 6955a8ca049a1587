# Finds units whose guard (install/guards.sh) was deleted or overridden. It starts no process, since a failover waits for the probe.

# Adds a line to $unguarded. An empty Assert…= in a later drop-in cancels all assertions before it.
check_guard() { # UNIT
  local unit="$1" file name value is_guarded=no
  [ "$mode" = forced ] || return 0
  set +f
  set -- "$root/etc/systemd/system/$unit.d"/*.conf
  set -f
  for file; do
    [ -f "$file" ] || continue
    [ $is_guarded = yes ] || [ "${file##*/}" = understudy.conf ] || continue
    while IFS="$IFS=" read -r name value || [ -n "$name" ]; do
      case $name:${value%"$cr"} in
        AssertPathExists:/run/understudy/"$group"/permits/*) is_guarded=yes ;;
        Assert*:) is_guarded=no ;;
      esac
    done <"$file"
  done
  [ $is_guarded = yes ] || unguarded="${unguarded}unguarded $unit$newline"
}
