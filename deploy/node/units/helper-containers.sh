# Keeps a plain program warm across an upgrade, if its containers only help it.
#
# A script's text cannot tell a helper that follows the program from a container that is the program. Both count as
# gateless, which node scripts up to 0.7.0 do not check. But a warm unit's processes can show a plain program. So the
# upgrade from such a script records a hash of the unit's text in $lib/helpers/UNIT. While that matches, its
# containers need no gate.
#
# Later installations record nothing: the running copy may be older than an edit that put the program in a container.

# Leaves out the program's own code, and what systemd appends about the last run.
hash_start() { # TEXT
  printf '%s\n' "$1" | sed -E -e '/^#other /,/^#(shell |yaml |Main|Post)/d' -e 's/ ; ignore_errors=.*//' | sha256sum
}

# Prints that hash if the text is in doubt, and the unit runs a plain program and no container.
prove_helpers() { # TIE GATES TEXT PID...
  local text="$3"
  [ $# -gt 3 ] && container_faults "$1" "$2" "$3" '' | grep -q ^gateless || return 0
  shift 3
  ! has_container "$@" || return 0
  # A program in shell may run only tools. It is known by its wait at the gate.
  has_program "$@" || printf '%s\n' "$text" | grep -Eq '(cat|<) *"?[$][{]?UNDERSTUDY_GATE' || return 0
  hash_start "$text"
}
# True also for the client of an engine. A container's control group has its ID.
has_container() { # PID...
  local pid pattern='^(docker|podman|nerdctl|conmon)(-compose|-remote)?$|[0-9a-f]{64}'
  for pid; do ! grep -Eqs "$pattern" "$root/proc/$pid/comm" "$root/proc/$pid/cgroup" || return 0; done
  return 1
}
# False for a script that only waits: for a detached container, or before its next one.
has_program() { # PID...
  local pid
  for pid; do readlink "$root/proc/$pid/exe"; done | grep -Evq '/((ba|da)?sh|busybox|coreutils|sleep|tail|tee|cat)( |$)'
}

find_record() { # UNIT: $record. Fails unless the unit is warm.
  local conf
  set +f
  set -- "warm $1" "$root"/etc/understudy/*.conf
  set -f
  conf=$(grep -Flsx -- "$@") || return 1
  record=$root/var/lib/understudy/$(basename "$conf" .conf)/helpers/${1#warm }
}
precedes_gate_check() {
  local script="$root/usr/local/lib/understudy/understudy-node"
  [ -e "$script" ] && ! grep -q check_container_gate "$script"
}

# Prints the hash that is recorded, or that the upgrade would record.
service_helpers() { # UNIT; and what read_service has set
  local record pids
  find_record "$1" || return 0
  if precedes_gate_check && unit_processes "$real"; then
    prove_helpers "$tie" /run/understudy-gates "$text" $pids
  else
    cat "$record" 2>/dev/null
  fi
}

# For the installer, before it replaces the script. That serves every group on the node.
record_helpers() {
  local unit real tie text record hash
  precedes_gate_check || return 0
  for unit in $(set +f && sed -n 's/^warm //p' "$root"/etc/understudy/*.conf 2>/dev/null); do
    read_service "$unit" && find_record "$unit" || return 1
    hash=$(service_helpers "$unit")
    [ -n "$hash" ] || continue
    { mkdir -p "${record%/*}" && printf '%s\n' "$hash" >"$record"; } || return 1
    durable "$record" && durable "${record%/*}" && durable "${record%/*/*}" || return 1
  done
}
