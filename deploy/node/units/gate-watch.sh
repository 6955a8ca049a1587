# Sees a program read its open gate. That is the proof without which the controller starts no copy on a standby.
#
# A watched gate is a symlink to the FIFO .watched/UNIT beside it. A background process, the watcher, waits at the
# FIFO's other end and lets every reader pass at once. If the reader is a process of the unit, the watcher also writes
# the time to .watched/UNIT.read, puts a plain file in the FIFO's place, and exits. It never touches the gate itself, so
# it cannot open one that has been shut since, and needs no lock.
#
# The local host and the installer use this file too, so it borrows from no other.

is_shut() { [ -p "$1" ] && [ ! -L "$1" ]; } # GATE
is_watched() { [ -p "$1" ] && [ -L "$1" ]; } # GATE

# Forgets an earlier read. Returns non-zero if it cannot, and the gate then stays as it is.
watch_gate() { # GATE
  local fifo="${1%/*}/.watched/${1##*/}"
  (umask 022 && mkdir -p "${fifo%/*}") && rm -f "$fifo.new" "$fifo.link" || return 1
  # An earlier watcher may still wait at the FIFO, or at one that has been replaced. It counts only in the first case.
  if [ ! -p "$fifo" ]; then
    # With content, the file has a block that keep_watcher can overwrite on a full disk.
    { rm -f "$fifo.pid" && echo 0 >"$fifo.pid" && mkfifo -m 644 "$fifo.new" && mv -f "$fifo.new" "$fifo"; } || return 1
  fi
  ln -s ".watched/${1##*/}" "$fifo.link" && mv -f "$fifo.link" "$1"
}

# Starts a watcher if the gate needs one and has none. FINDER sets $pids to the unit's processes.
keep_watcher() { # GATE FINDER...
  local fifo="${1%/*}/.watched/${1##*/}" pid=0
  is_watched "$1" || return 0
  read -r pid <"$fifo.pid" || :
  [ ! "/proc/$pid/fd/8" -ef "$fifo.pid" ] || return 0
  (
    trap '' HUP
    exec 8<"$fifo.pid"
    await_read "$fifo" "$@" &
    printf '%-10s\n' $! 1<>"$fifo.pid"
  ) </dev/null >/dev/null 2>&1 9>&-
}

await_read() { # FIFO GATE FINDER...
  local fifo="$1" gate="$2" waiter janitor
  shift 2
  while is_watched "$gate"; do
    pass_reader "$fifo" "$@" &
    waiter=$!
    # Nothing else would end the wait if the gate has been shut or deleted.
    {
      while is_watched "$gate"; do /bin/sleep 5; done
      kill $waiter
    } 8<&- &
    janitor=$!
    wait $waiter
    kill $janitor
    # A reader that has passed needs a moment to see the end of the file.
    /bin/sleep 0.1
  done
}

pass_reader() { # FIFO FINDER...
  local fifo="$1" _
  shift
  exec 3>>"$fifo"
  trap '' TERM
  # The reader has been woken, but its descriptor appears only when it runs.
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    if is_held_by "$fifo" "$@"; then
      date +%s >"$fifo.read" && (umask 022 && echo open >"$fifo.open") && mv -f "$fifo.open" "$fifo"
      break
    fi
    /bin/sleep 0.1
  done
  echo open >&3
}

is_held_by() { # FILE FINDER...
  local file="$1" pids='' pid descriptor
  shift
  "$@"
  for pid in $pids; do
    set +f
    set -- "/proc/$pid/fd"/*
    set -f
    for descriptor; do [ ! "$descriptor" -ef "$file" ] || return 0; done
  done
  return 1
}
