# Drop-ins that let a unit start only with a permit, and give a warm unit its gate.

# For programs that cannot read their gate themselves, and load fast: ExecStart=/usr/local/bin/understudy-gate PROGRAM …
wrapper=/usr/local/bin/understudy-gate
wrapper_text() {
  cat "$parts/programs/understudy-gate.sh"
}
put_wrapper() {
  wrapper_text | put "$wrapper" 755
}

stop_whole() { # UNIT
  local groups=''
  { systemd stop -- "$1" && end_leftovers "$(property Id "$1")"; } || die "$1 does not stop. Stop it, then run this again"
}

# A program that waits at its gate has done nothing yet. It is stopped before that gate goes: a restart by systemd or a
# deployment would find none, and it would work beside the primary's. KEPT is a gate that it may go on waiting at.
stop_waiting() { # UNIT [KEPT]
  local unit_there kept of gate_there state
  unit_there=$1 kept=${2-}
  set +f
  set -- "$root/run/understudy-gates"/*/"$1"
  set -f
  for gate_there; do
    [ "$gate_there" != "$kept" ] || continue
    # Nothing would replace the watcher of that gate any more.
    [ ! -L "$gate_there" ] || { echo 0 >"$gate_there.open" && mv -f "$gate_there.open" "$gate_there"; }
    is_shut "$gate_there" || continue
    of=${gate_there%/*} state=$(property ActiveState "$unit_there")
    rm -f "$root/run/understudy/${of##*/}/permits/$unit_there"
    # Where it waits it may not hear SIGTERM.
    systemd stop --no-block -- "$unit_there"
    systemd kill --signal=KILL -- "$unit_there" 2>/dev/null || :
    stop_whole "$unit_there"
    rm -f "$gate_there" "$of/.was/$unit_there"
    case $state in inactive | failed) ;; *) say "stopped $unit_there, which waited at its gate" ;; esac
  done
}

guard_of() { echo "/etc/systemd/system/$1.d/understudy.conf"; }
# For units/exits.sh. Our own stops withdraw the permit first, so they do not wait for systemctl.
exit_recorder() {
  local folder=/run/understudy/$group shown=Result,Job,ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic
  printf 'ExecStopPost=-+/bin/sh -c %s %%n\n' \
    "'[ ! -e $folder/permits/\$\$0 ] || exec systemctl show --property=$shown -- \$\$0 >$folder/exit-\$\$0'"
}
put_guard() { # UNIT
  local permit service
  permit=$root/run/understudy/$group/permits/$1
  # Somebody started a unit that runs already: the installation does not stop it.
  if [ ! -e "$permit" ] && systemd is-active --quiet -- "$1"; then
    (umask 077 && mkdir -p "${permit%/*}" && : >"$permit")
    say "allowed $1, which is running already"
  fi
  service=''
  case $1 in *.timer | understudy-address-*) ;; *) service="
[Service]
$(exit_recorder)" ;; esac
  # systemd reads a backslash there as the beginning of a character's code.
  ! is_warm "$1" || service="
Wants=$(keepalive_unit)$service
Environment=UNDERSTUDY_GATE=/run/understudy-gates/$group/$(printf '%s\n' "$1" | sed 's/\\/&&/g')"
  put "$(guard_of "$1")" 644 <<END
# Made by understudy-node-install: the unit runs only where Understudy started it, until the next boot.
[Unit]
AssertPathExists=/run/understudy/$group/permits/$1$service
END
  [ $changed = no ] || label "$(guard_of "$1")"
  ! is_warm "$1" || has_loaded_gate "$1" || note_change "$(guard_of "$1")"
}
is_warm() { case $extras in *"warm $1
"*) ;; *) return 1 ;; esac; }
# What runs now is past its gate: it finds that open when systemd restarts it.
put_gate() { # UNIT
  local gate="$gates/$1"
  if is_warm "$1" && has_loaded_gate "$1"; then
    stop_waiting "$1" "$gate"
  else
    stop_waiting "$1"
  fi
  ! is_warm "$1" || [ -e "$gate" ] || ! systemd is-active --quiet -- "$1" || {
    mkdir -p "${gate%/*}"
    echo 0 >"$gate"
  }
}
stop_all_waiting() { # [KEPT]: but for these units, one a line
  local gate kept="${1-}"
  set +f
  set -- "$gates"/*
  set -f
  for gate; do
    [ ! -p "$gate" ] || printf '%s\n' "$kept" | grep -Fqx -- "${gate##*/}" || stop_waiting "${gate##*/}"
  done
}
# For a node that leaves its group. The guard names no permit, so it outlasts the removal; an installation replaces it.
bar_units() { # UNIT...
  local unit units=''
  stop_all_waiting
  for unit in "$@" $(jobs_of "$@"); do
    case $unit in understudy-address-*) continue ;; esac
    put "$(guard_of "$unit")" 644 <<END
# Made by understudy-node-install: this machine has left the group $group, which runs the unit elsewhere.
[Unit]
AssertPathExists=!/
END
    label "$(guard_of "$unit")"
    units="$units $unit"
  done
  rm -rf "$run/permits"
  reload_units
  for unit in $units; do
    case $(property ActiveState "$unit") in inactive | failed) unit_processes "$(property Id "$unit")" || continue ;; esac
    stop_whole "$unit"
    say "stopped $unit"
  done
}
# The drop-ins name their group, so they are found also when the conf no longer has their units.
take_other_guards() { # UNIT...: those that keep theirs
  local kept=" $* " file unit persistence
  set +f
  set -- "$root"/etc/systemd/system/*.d/understudy.conf
  set -f
  for file; do
    grep -Fqs "=/run/understudy/$group/permits/" "$file" || continue
    unit=${file%.d/*}
    unit=${unit##*/}
    case $kept in *" $unit "*) continue ;; esac
    stop_waiting "$unit"
    allow_restarts "$unit"
    persistence_of "$unit" && rm -f "$persistence"
    take "${file#"$root"}"
    rmdir "${file%/*}" 2>/dev/null || :
  done
}
