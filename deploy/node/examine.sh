# Facts about the machine for understudy doctor.

# What the machine is like, a line each. A question that it cannot answer has no line.
examine() { # REDISUNIT PEER...
  local data line key value
  file() { [ ! -r "$root$2" ] || { read -r line <"$root$2" && printf '%s %s\n' "$1" "$line"; }; }
  printf 'now %s\n' "$(date +%s)"
  file overcommit /proc/sys/vm/overcommit_memory
  file huge-pages /sys/kernel/mm/transparent_hugepage/enabled
  while read -r key value _; do
    case $key in MemTotal:) printf 'memory %s\n' "$value" ;; esac
  done <"$root/proc/meminfo"
  data=$(sed -n 's/^data //p' "$root/etc/understudy/$group.conf" 2>/dev/null)
  [ -z "$data" ] || printf 'data-disk %s\n' "$(stat -f -c '%a %b' "$root$data")"
  printf 'handover %s\n' "$(systemd show --property=LoadState,ActiveState --value -- "understudy-handover-$group.service" | tr '\n' ' ')"
  [ "$mode" = piped ] || { find_version && printf 'script %s\n' "$script_version"; }
  if command -v apt-cache >/dev/null; then
    printf 'package %s\n' "$(apt-cache policy redis-server 2>/dev/null | sed -n 's/^ *\(Installed\|Candidate\): //p' | tr '\n' ' ')"
  fi
  shift
  tell_reached 2 "$@"
}
# Whether this machine can open a TCP connection to each peer.
tell_reached() { # SECONDS PEER...
  local seconds reached peer
  seconds=$1
  shift
  for peer; do
    case $peer in *[!A-Za-z0-9.:_-]* | '') bad 'a peer is not valid' ;; esac
    reached=no
    # shellcheck disable=SC2016
    ! timeout "$seconds" bash -c 'exec 3<>"/dev/tcp/$1/$2"' bash "${peer%:*}" "${peer##*:}" 2>/dev/null || reached=yes
    printf 'reaches %s %s\n' "$peer" "$reached"
  done
}
# The last lines that a unit of the group wrote.
tell_log() { # UNIT
  local line jobs job
  recall_jobs "$1"
  set -- -u "$1"
  for job in $jobs; do set -- "$@" -u "$job"; done
  timeout 5 journalctl -q -o cat -n 20 "$@" 2>/dev/null | while IFS= read -r line; do printf 'log %s\n' "$line"; done
}

# The programs of this machine that are connected to a Redis, here or elsewhere: "client OWN PEER GROUP", each address with
# its port, and where the kernel counts the process.
tell_clients() { # PORT...
  local pid port own peer process place
  for port; do
    ss -Htnp state established "( dport = :$port )" 2>/dev/null
  done | while read -r _ _ own peer process; do
    # The last is usually the oldest. Any may be gone by now: a short command, or a child that has inherited the connection.
    while [ "${process%pid=*}" != "$process" ]; do
      pid=${process##*pid=} process=${process%pid=*}
      pid=${pid%%,*}
      { is_number "$pid" && place=$(sed -n 's/^\(0::\|1:name=systemd:\)//p' "$root/proc/$pid/cgroup" 2>/dev/null); } || continue
      printf 'client %s %s %s\n' "$own" "$peer" "${place%%"$newline"*}"
      break
    done
  done
}
