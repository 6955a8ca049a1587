# Gates, at which warm programs wait on a standby.

# A unit with standby: Warm runs on the standby too, loads everything, and then reads the file that $UNDERSTUDY_GATE names.
# While that is a FIFO, the read blocks: the gate is shut. A gate is shut only while its unit is down. So whatever runs
# behind a shut gate has done nothing yet. node install names these units, and gives them the variable.
has_warm_units() { case $newline$conf in *"${newline}warm "*) ;; *) return 1 ;; esac; }
is_warm() { is_named warm "$1"; }
is_behind_gate() { is_shut "$gates/$1" && [ ! -e "$run/lost-gates/$1" ] && is_warm "$1"; }
# Whatever runs behind this gate counts as working, until the gate is shut anew.
mark_lost_gate() { mkdir -p "$run/lost-gates" && true >"$run/lost-gates/$1"; } 2>/dev/null # UNIT
keep_gate_watcher() { keep_watcher "$gates/$1" program_of "$1"; } # UNIT
# The name may be an alias.
program_of() { unit_processes "$1" || unit_processes "$(systemd show --property=Id --value -- "$1")"; } # UNIT: $pids
# During an installation the drop-in can name a gate that the conf does not.
may_read_gate() { is_warm "$1" || [ -e "$root/etc/systemd/system/$1.d/understudy.conf" ]; }
make_gates() { [ -d "$gates/.was" ] || (umask 022 && mkdir -p "$gates/.new" "$gates/.was"); }
shut_gate() { # UNIT, which is down
  make_gates
  rm -f "$gates/.shut" "$gates/.was/$1" "$run/lost-gates/$1"
  { mkfifo -m 444 "$gates/.shut" && mv -f "$gates/.shut" "$gates/$1"; } || unknown "cannot make the gate of $1 in $gates"
  # On a tmpfs a link takes an inode, and there may be none left when the gate must open.
  ln "$gates/$1" "$gates/.was" 2>/dev/null || :
}
# A plain file takes the place of the FIFO in one step. Then who waits at the FIFO is woken; for a moment again and
# again, since a program may have been about to open it. Programs wait for this: one command does it for all of them.
open_gates() { # UNIT...
  local opened shut unlinked unit new gate pause
  opened='' shut='' unlinked=''
  for unit; do
    keep_gate_watcher "$unit"
    # A gate that was left shut would hold a program for good, though the unit is no longer named warm.
    if is_shut "$gates/$unit"; then shut="$shut $gates/$unit"; elif [ -e "$gates/$unit" ] || ! may_read_gate "$unit"; then continue; fi
    opened="$opened $gates/.new/$unit"
  done
  [ -n "$opened" ] || return 0
  make_gates
  umask 022
  # An empty file opens a gate as well.
  for new in $opened; do echo "${epoch_here:-0}" 2>/dev/null >"$new" || [ -e "$new" ] || unknown "cannot write to $gates"; done
  umask 077
  for gate in $shut; do [ "$gate" -ef "$gates/.was/${gate##*/}" ] || unlinked="$unlinked $gate"; done
  [ -z "$unlinked" ] || ln -f $unlinked "$gates/.was" || unknown "cannot open the gates in $gates"
  mv -f $opened "$gates" || unknown "cannot open the gates in $gates"
  [ -n "$shut" ] || return 0
  for gate in $shut; do wake "$gates/.was/${gate##*/}"; done
  (
    trap '' HUP
    # From then on, looks do it.
    for pause in 0.05 0.05 0.1 0.2 0.5 1; do
      sleep $pause
      for gate in $shut; do [ ! -p "$gates/.was/${gate##*/}" ] || wake "$gates/.was/${gate##*/}"; done
    done
  ) </dev/null >/dev/null 2>&1 9>&- &
}
# Opened for reading and writing it never blocks, and counts as a writer to who waits.
wake() { echo open 1<>"$1"; } # FIFO
# The unit has lost UNDERSTUDY_GATE while its gate was shut, so a restart may have set its program to work.
drop_lost_gate() { # UNIT
  local pids
  is_behind_gate "$1" || return 0
  mark_lost_gate "$1"
  begin_stop "$1"
  # Without that mark, a stop would pass over what is still running.
  ! is_behind_gate "$1" || ! unit_processes "$1" || unknown "cannot write to $run"
}
# Where each warm unit stands: "gate INDEX STATE" and "gate-watch INDEX on|off [READ]" in $gate_lines. READ is the time
# of the read that ended the watch. $mains has their main processes, and $environments their
# $gate_properties, each ended by an empty line.
look_at_gates() { # REDISUNIT UNIT...
  local n rest state unit word watching read_at
  gate_lines='' n=0
  has_warm_units || return 0
  rest=$environments
  shift
  for unit; do
    n=$((n + 1))
    rest=${rest#*"$newline$newline"}
    is_warm "$unit" || continue
    state=open
    # Whoever opened it may have been killed before all were awake.
    is_shut "$gates/$unit" || [ ! -p "$gates/.was/$unit" ] || wake "$gates/.was/$unit"
    if ! passes_gate "$unit" "${rest%%"$newline$newline"*}"; then
      drop_lost_gate "$unit"
      continue
    elif is_behind_gate "$unit"; then
      state=closed
      nth $((n + 1)) $mains
      ! asks_to_pass "$word" || state=waiting
    fi
    watching=off read_at=''
    if is_watched "$gates/$unit"; then
      watching=on
      keep_gate_watcher "$unit"
    elif [ -L "$gates/$unit" ]; then
      read -r read_at 2>/dev/null <"$gates/.watched/$unit.read" || :
    fi
    gate_lines="${gate_lines}gate $n $state${newline}gate-watch $n $watching${read_at:+ $read_at}$newline"
  done
}
# Whether a process of the unit waits for the other end of a FIFO. The main process tells where the others are.
asks_to_pass() { # MAINPID
  local pids pid line place=''
  [ "${1:-0}" != 0 ] || return 1
  ! waits "$1" || return 0
  while IFS= read -r line; do
    case $line in 0::*.service* | *:name=systemd:*.service*) line=${line#*:*:} place=${line%.service*}.service ;; esac
  done 2>/dev/null <"$root/proc/$1/cgroup"
  [ -n "$place" ] || return 1
  leftovers "$place"
  for pid in $pids; do ! waits "$pid" || return 0; done
  # A container is in a slice of its own, which takes longer to find.
  unit_processes "${place##*/}"
  for pid in $pids; do ! waits "$pid" || return 0; done
  return 1
}
waits() { # PID
  local waiting file
  set +f
  set -- "$root/proc/$1/task"/*/wchan
  set -f
  for file; do
    waiting=''
    [ ! -r "$file" ] || read -r waiting <"$file" || :
    case $waiting in *wait_for_partner*) return 0 ;; esac
  done
  return 1
}
