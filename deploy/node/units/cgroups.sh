# Finds and kills a unit's processes without systemd.

# Processes that a stopped unit left behind (KillMode=process): they keep running, though systemd says stopped.
leftovers() { # CONTROLGROUP: $pids, those of its subgroups too
  local base
  pids=''
  # Only a service's own group may be emptied.
  case $1 in /?*.service) ;; *) return 0 ;; esac
  set +f
  for base in "$root/sys/fs/cgroup" "$root/sys/fs/cgroup/unified" "$root/sys/fs/cgroup/systemd"; do members "$base$1"; done
  set -f
}
# Clients wait for this, and any command would take longer.
members() { # FOLDER: more $pids
  local inner pid
  [ -d "$1" ] || return 0
  [ ! -r "$1/cgroup.procs" ] || while read -r pid; do
    # With cgroup v1 and v2 side by side, a process is listed twice.
    case "$pids " in *" $pid "*) ;; *) pids="$pids $pid" ;; esac
  done 2>/dev/null <"$1/cgroup.procs"
  for inner in "$1"/*/; do members "${inner%/}"; done
}
# Fails if they have none. Only slices are searched: a container or a user's session may have a unit of the same name.
unit_processes() { # UNIT...: $pids
  local base unit
  pids=''
  set +f
  for base in '' /unified /systemd; do members_in_slice "$root/sys/fs/cgroup$base" "$@"; done
  set -f
  for unit; do recorded_processes "${run-}/containers/$unit"; done
  [ -n "$pids" ]
}
# Adds the first process of each container in the record (container-record.sh). Its other processes end with that one.
recorded_processes() { # FOLDER: more $pids
  local id pid _
  [ ! -s "$1/containers" ] || while read -r id pid _; do
    case "$pids " in *" $pid "*) ;; *) ! is_container_process "$pid" "$id" || pids="$pids $pid" ;; esac
  done <"$1/containers"
}
# A PID may be reused, or be one of another machine. A container's ID is in the name of its control group, and among
# the arguments of its parent.
is_container_process() { # PID ID
  local stat line=''
  read -r stat <"$root/proc/$1/stat" || return 1
  set -- "$1" "$2" ${stat##*) }
  [ "$3" != Z ] || return 1
  while read -r line; do
    case $line in *"$2"*) return 0 ;; esac
  done <"$root/proc/$1/cgroup"
  read -r line <"$root/proc/$4/cmdline"
  case $line in *"$2"*) ;; *) return 1 ;; esac
} 2>/dev/null
each_has_processes() { local unit pids; for unit; do unit_processes "$unit" || return 1; done; } # UNIT...
members_in_slice() { # FOLDER UNIT...: more $pids
  local slice="$1" unit inner
  shift
  for unit; do
    members "$slice/$unit"
    # systemd escapes a name that could be one of the kernel's files, such as memory.service.
    members "$slice/_$unit"
    # A container is a child of its engine. It belongs to the unit if it was started with --cgroup-parent=UNIT.slice.
    members "$slice/$unit.slice"
  done
  for inner in "$slice"/*.slice; do [ ! -d "$inner" ] || members_in_slice "$inner" "$@"; done
}
signal_processes() { # SIGNAL
  local pid
  for pid in $pids; do
    # 0 is a process of an outer container, and to kill(1) our own group.
    [ "$pid" = 0 ] || kill -s "$1" "$pid" 2>/dev/null
  done
}
end_leftovers() { # UNIT...; $groups: where they ran
  local unit place real
  for place in $groups; do kill_all leftovers "$place"; done
  # systemd may have forgotten the control group of a unit that has stopped.
  for unit; do real_name "$unit" && kill_all unit_processes "$real"; done
}
# A control group has the real name of its unit. The probe that finds leftovers of an alias records it.
real_name() { # UNIT: $real
  [ -s "$run/real-name-$1" ] && read -r real <"$run/real-name-$1" || real=$1
}
kill_all() { # FINDER NAME
  local tries=0 pids
  while "$@" && [ -n "$pids" ]; do
    signal_processes KILL
    tries=$((tries + 1))
    [ $tries -le 20 ] || unknown "processes of ${2##*/} do not end"
    sleep 0.05
  done
}
