# Keeps a plain program warm across an upgrade, if its containers only help it.
#
# A script's text cannot tell a helper that follows the program from a container that is the program. Both count as
# gateless, which node scripts up to 0.7.0 do not check. But they have started the unit on standbys, and marked it if it
# did not wait. So the upgrade from such a script records a hash of the unit's text in $lib/helpers/UNIT, if a plain
# program runs alone, or if it has one and no such mark. A mark does not count if a plain program runs alone on another
# node. While the hash matches, its containers need no gate.
#
# Later installations record nothing: the running copy may be older than an edit that put the program in a container.
#
# Reads: $gate_evidence, what tell_marks and tell_plain have printed on all nodes.

# Leaves out the program's own code, and what systemd appends about the last run.
hash_start() { # TEXT
  printf '%s\n' "$1" | sed -E -e '/^#other /,/^#(shell |yaml |Main|Post)/d' -e 's/ ; ignore_errors=.*//' | sha256sum
}

# Prints that hash if the text is in doubt, and the unit has a plain program.
prove_helpers() { # TIE GATES TEXT MARKED PID...; MARKED is "yes" if it has ignored its gate
  local tie="$1" gates="$2" text="$3" marked="$4"
  shift 4
  judge_starts "$tie" "$gates" "$text" '' | grep -q ^gateless || return 0
  [ "$marked" != yes ] || runs_alone "$@" || return 0
  judge_starts "$tie" "$gates" "$text" "$(plain_if "$@")" | grep -q ^gateless || hash_start "$text"
}
runs_alone() { [ $# != 0 ] && ! has_container "$@"; } # PID...
# Prints PLAIN_IF of earlier-program.awk: the less the processes show, the more the text must.
plain_if() { # PID...
  if [ $# = 0 ]; then echo named
  elif ! has_program "$@"; then echo gated
  elif has_container "$@"; then echo named
  else echo always
  fi
}
# True also for the client of an engine. A container's control group has its ID.
has_container() { # PID...
  local pid pattern='^(docker|podman|nerdctl|conmon)(-compose|-remote)?$|[0-9a-f]{64}'
  for pid; do ! grep -Eqs "$pattern" "$root/proc/$pid/comm" "$root/proc/$pid/cgroup" || return 0; done
  return 1
}
# False for a script that only runs a container, or waits: for a detached one, or before its next one.
has_program() { # PID...
  local pid tools='(ba|da)?sh|busybox|coreutils|sleep|tail|tee|cat|logger'
  tools="$tools|sudo|su|runuser|timeout|flock|slirp4netns|pasta"
  for pid; do has_container "$pid" || readlink "$root/proc/$pid/exe"; done | grep -Evq "/($tools)( |\$)"
}

find_record() { # UNIT: $record. Fails unless the unit is warm.
  local conf
  set +f
  set -- "warm $1" "$root"/etc/understudy/*.conf
  set -f
  conf=$(grep -Flsx -- "$@") || return 1
  record=$root/var/lib/understudy/$(basename "$conf" .conf)/helpers/${1#warm }
}
# True if the installed script lacks the command with which the installer makes the records.
is_upgrade_due() {
  local script="$root/usr/local/lib/understudy/understudy-node"
  [ -e "$script" ] && ! grep -q record-helpers "$script"
}

# Prints "ignores=UNIT" for each unit that is known not to wait on this node.
tell_marks() {
  local mark
  set +f
  set -- "$root"/var/lib/understudy/*/ignored-gates/* "$root"/run/understudy/*/ignored-gate-*
  # An installation deletes those marks, while other nodes may still need them.
  is_upgrade_due || set -- "$@" "$root"/run/understudy/*/gateless-*
  set -f
  for mark; do
    [ -e "$mark" ] || continue
    mark=${mark##*/} mark=${mark#ignored-gate-}
    printf 'ignores=%s\n' "${mark#gateless-}"
  done
}
# Prints "plain=UNIT" for each unit in doubt that runs a plain program alone. Its mark on another node then means only
# that it has once loaded too slowly.
tell_plain() { # UNIT...
  local unit pids real tie text
  for unit; do
    { read_service "$unit" && unit_processes "$real" && runs_alone $pids; } || continue
    [ -z "$(service_helpers "$unit")" ] || printf 'plain=%s\n' "$unit"
  done
}
has_ignored_gate() { # UNIT
  case " ${gate_evidence-} $(tell_marks | tr '\n' ' ')" in
    *" plain=$1 "*) return 1 ;;
    *" ignores=$1 "*) return 0 ;;
  esac
  return 1
}

# Prints the hash that is recorded, or that the upgrade would record.
service_helpers() { # UNIT; and what read_service has set
  local record pids
  find_record "$1" || return 0
  if is_upgrade_due; then
    unit_processes "$real" || :
    prove_helpers "$tie" /run/understudy-gates "$text" "$(! has_ignored_gate "$1" || echo yes)" $pids
  else
    cat "$record" 2>/dev/null
  fi
}

# For the installer, before it replaces the script. That serves every group on the node.
record_helpers() { # EVIDENCE...
  local unit real tie text record hash gate_evidence="$*"
  is_upgrade_due || return 0
  for unit in $(set +f && sed -n 's/^warm //p' "$root"/etc/understudy/*.conf 2>/dev/null); do
    read_service "$unit" && find_record "$unit" || return 1
    hash=$(service_helpers "$unit")
    [ -n "$hash" ] || continue
    { mkdir -p "${record%/*}" && printf '%s\n' "$hash" >"$record"; } || return 1
    durable "$record" && durable "${record%/*}" && durable "${record%/*/*}" || return 1
  done
}
