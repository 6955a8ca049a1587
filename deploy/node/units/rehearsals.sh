# Runs checks and hashes files on a standby.

# Seconds since the machine started as systemd counts them: in a container /proc/uptime may be the container's own.
monotonic_now() {
  local stat
  read -r stat </proc/$$/stat
  set -- ${stat##*) }
  started=$((${20} / 100))
}
# How a check last went, whoever started it: "check UNIT STATE SECONDS", and its last words if it failed. systemd soon
# forgets a unit that ended well: $run/checked/UNIT has when that was, or when it was begun.
tell_check() { # UNIT
  local load active ended job checked shown ago line
  load='' active='' ended=0 job=0 checked=''
  shown=$(systemd show --property=LoadState,ActiveState,Job,ExecMainExitTimestampMonotonic -- "$1") ||
    unknown 'systemd does not answer'
  while IFS= read -r line; do
    case $line in
      LoadState=*) load=${line#*=} ;;
      ActiveState=*) active=${line#*=} ;;
      Job=*) job=${line#*=} ;;
      ExecMainExitTimestampMonotonic=*) ended=${line#*=} ;;
    esac
  done <<END
$shown
END
  is_number "$ended" || ended=0
  [ ! -r "$run/checked/$1" ] || read -r checked <"$run/checked/$1" || :
  [ "$ended" != 0 ] || ! is_number "$checked" || ended=${checked}000000
  ago=-
  [ "$ended" = 0 ] || ago=$((started - ended / 1000000))
  case $ago in -?*) ago=0 ;; esac
  [ "${job:-0}" = 0 ] || active=activating
  case $load/$active in
    not-found/*) printf 'check %s missing -\n' "$1" ;;
    */activating | */deactivating | */reloading) printf 'check %s running -\n' "$1" ;;
    */failed)
      rm -f "$run/checked/$1"
      printf 'check %s failed %s\n' "$1" "$ago"
      timeout 5 journalctl -q -o cat -n 5 -u "$1" _SYSTEMD_UNIT="$1" 2>/dev/null | while IFS= read -r line; do
        printf 'log %s %s\n' "$1" "$line"
      done
      ;;
    *) [ "$ago" = - ] && printf 'check %s never -\n' "$1" || printf 'check %s passed %s\n' "$1" "$ago" ;;
  esac
}
# With RemainAfterExit= one counts as running for good: it is restarted.
run_checks() { # UNIT...
  local n how unit word loads actives results groups started
  for unit; do
    case $(systemd show --property=Type,CollectMode -- "$unit") in
      *inactive-or-failed*) refuse NotOneshot "$unit must not have CollectMode=inactive-or-failed: systemd would forget its failure" ;;
      *Type=oneshot*) ;;
      *) refuse NotOneshot "$unit needs Type=oneshot: a check must end by itself" ;;
    esac
  done
  { mkdir -p "$run/checked" && monotonic_now; } || unknown "cannot write to $run"
  look_at "$@"
  n=0
  for unit; do
    n=$((n + 1))
    nth $n $actives
    how=start
    [ "$word" != active ] || how=restart
    systemd $how --no-block -- "$unit" 2>/dev/null || unknown 'systemd does not answer'
    echo "$started" >"$run/checked/$unit"
  done
}
# git gc moves a ref into packed-refs. This prints what its own file would contain.
packed_ref() { # PATH
  local commit name
  [ -f "$root${1%%.git/refs/*}.git/packed-refs" ] || return 1
  while read -r commit name; do
    [ "$name" != "refs/${1#*.git/refs/}" ] || { printf '%s\n' "$commit" && return; }
  done <"$root${1%%.git/refs/*}.git/packed-refs"
  return 1
}
# Only a hash leaves the machine. Of a folder, it is that of every file in it with its name.
tell_file() { # PATH
  local digest files commit
  digest=-
  if [ -d "$root$1" ]; then
    # Half a list has no hash.
    files=$(cd "$root$1" && timeout 15 find . -name __pycache__ -prune -o -type f -exec sha256sum {} +) &&
      digest=$(printf '%s\n' "$files" | sort -k 2 | sha256sum)
  elif [ -f "$root$1" ]; then
    digest=$(timeout 15 sha256sum <"$root$1") || digest=-
  elif commit=$(packed_ref "$1"); then
    digest=$(printf '%s\n' "$commit" | sha256sum)
  fi
  printf 'file %s %s\n' "$1" "${digest%% *}"
}
rehearsal() { # CHECK… -- PATH…
  local path started
  monotonic_now
  while [ $# -gt 0 ] && [ "$1" != -- ]; do
    need unit "$1" 'a check'
    allow_more check "$1"
    tell_check "$1"
    shift
  done
  [ $# = 0 ] || shift
  for path; do
    need path "$path" 'the path'
    allow_more same "$path"
    tell_file "$path"
  done
}
