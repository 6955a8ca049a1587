# Keeps a timer from catching up on a due time that passed while it was stopped: another node may have served that.
#
# systemd counts OnCalendar= from the stamp of Persistent=true. Without one it counts from the timer's previous start, which
# it remembers while anything keeps the unit loaded. Only a stamp overrides that, so such a timer is made persistent.

persistence_of() { persistence=$root/run/systemd/system/$1.d/zz-understudy-persistent.conf; } # TIMER: $persistence

# Fails, with $why, if the timer could repeat a run.
skip_missed_runs() { # TIMER PROPERTIES
  local stamp="$root/var/lib/systemd/timers/stamp-$1" persistence
  persistence_of "$1"
  why="cannot update $persistence, so it could repeat a run"
  case $2 in
    *TimersCalendar='{'*)
      case $2 in *Persistent=yes*) ;; *InactiveExitTimestampMonotonic=[1-9]*) make_persistent || return 1 ;; *) return 0 ;; esac
      ;;
    *)
      # A stamp would cancel OnBootSec= of a timer that was edited since.
      [ ! -e "$persistence" ] || { rm -f "$persistence" && systemd daemon-reload; } || return 1
      [ -e "$stamp" ] || return 0
      ;;
  esac
  why="cannot update $stamp, so it could repeat a run"
  { [ -d "${stamp%/*}" ] || (umask 022 && mkdir -p "${stamp%/*}"); } && touch "$stamp"
} 2>/dev/null
make_persistent() { # $persistence
  (umask 022 && mkdir -p "${persistence%/*}" && printf '[Timer]\nPersistent=true\n' >"$persistence") && systemd daemon-reload
}
