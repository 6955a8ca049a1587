# Lets the held channel keep the lasting facts of a probe while they must still be true (docs/design/programs.md#probes-at-rest).

kept_for='' kept_until=0 kept_turns='' kept_bus='' kept_files='' last_states='' mark=''

# As enter_group and find_lasting_facts.
keep_lasting_facts() { # GROUP REDISUNIT UNIT...
  local question="$*" turns bus left states
  if [ "$kept_for" = "$question" ]; then
    ! is_unchanged || return 0
    kept_for=''
    ! has_only_redis_ended || { look_at_ended_redis "$2" && return; }
  fi
  kept_for=''
  # Before anything is read. The clock of files is coarse, which errs towards asking again.
  mark=$channel_mark
  echo 2>/dev/null >"$mark" || question='' mark=''
  enter_group "${1-}"
  shift
  # An order may be about to start a timer, which leaves no other sign. A later order shows in the time of the lock.
  case "$* " in *'.timer '*) flock -n "$run/lock" true 2>/dev/null || question='' ;; esac
  find_lasting_facts "$@"
  list_copies
  states=$last_states last_states=$blocks$job_blocks$watches$watch_pid
  # Changes come in bursts, and one may fall between the answer and the count of turns.
  [ "$states" = "$last_states" ] && are_settled && count_turns && await_systemd && count_turns || return 0
  list_sources "$@"
  time_bus
  uptime_now
  hundredths "$up"
  kept_for=$question kept_turns=$turns kept_bus=$bus kept_until=$((hundredths + 6500))
}

is_unchanged() {
  local file pid
  [ -n "$kept_for" ] && time_until $kept_until && [ $left -gt 0 ] && count_turns || return 1
  [ "$turns" = "$kept_turns" ] || has_announced_nothing || return 1
  # A zombie has no working directory.
  for pid in $mains $watch_pid; do [ "$pid" = 0 ] || [ -e "$root/proc/$pid/cwd" ] || return 1; done
  for file in $kept_files; do is_newer "$mark" "$file" || return 1; done
}
are_settled() {
  local line state='' tasks=''
  for line in $blocks $job_blocks unit; do
    case $line in
      ActiveState=*) state=${line#*=} ;;
      TasksCurrent=[1-9]*) [ ${#line} -gt 30 ] || tasks=+tasks ;;
      Job=[1-9]*) return 1 ;;
      unit | job)
        case $state$tasks in '' | active* | inactive | failed) state='' tasks='' ;; *) return 1 ;; esac
        ;;
    esac
  done
}

# How often PID 1 has been given a processor. A kernel that does not count says 0.
count_turns() { { read -r _ _ turns <"$root/proc/1/schedstat"; } 2>/dev/null && [ "$turns" != 0 ]; }
# The pings of WatchdogSec= wake systemd too. It tells logind of every change of a unit, which costs the message bus time.
has_announced_nothing() {
  # A timer has no process or file that would show a change as well.
  case "$kept_for " in *'.timer '*) return 1 ;; esac
  is_systemd_waiting || return 1
  [ -L "$root/run/systemd/units/invocation:systemd-logind.service" ] && time_bus && [ "$bus" = "$kept_bus" ] || return 1
  # It also wakes when the clock is set, and the times of files mean nothing if that went back.
  echo 2>/dev/null >"$mark.now" && [ ! "$mark" -nt "$mark.now" ]
}
time_bus() { # $bus: its processor time
  local name
  bus=''
  for name in dbus dbus-broker; do
    ! { read -r bus <"$root/sys/fs/cgroup/system.slice/$name.service/cpu.stat"; } 2>/dev/null || return 0
  done
  return 1
}
is_systemd_waiting() { local state; { read -r _ _ state _ <"$root/proc/1/stat"; } 2>/dev/null && [ "$state" = S ]; }
# It tidies up after systemctl has left.
await_systemd() {
  local _
  for _ in 1 2 3; do
    ! is_systemd_waiting || return 0
    $limiter 1 sleep 0.005
  done
  return 1
}

# systemd forgets a stopped unit, and reads its files anew for each question. /run/systemd/units changes with every start and end.
list_sources() { # UNIT...: $kept_files
  local folder unit file jobs
  recall_jobs "$@"
  kept_files="$root/run/systemd/units $(command -v systemctl)"
  add_sources "$root/etc/understudy" "$root/etc/understudy/$group.conf" "$run/lock"
  add_sources "${lib%/*}" "$lib" "$lib/start" "$lib/start/record" "$lib/preserved"
  for folder in etc run usr/local/lib usr/lib lib; do
    [ $folder != lib ] || [ ! -L "$root/lib" ] || continue
    folder=$root/$folder/systemd/system
    set +f
    add_sources "$folder"
    # Only links in these two folders enable a unit.
    case $folder in "$root"/etc/* | "$root"/run/*) add_sources "$folder"/*.wants "$folder"/*.requires ;; esac
    for file in "$folder/service.d" "$folder/timer.d" "$folder"/*-.service.d "$folder"/*-.timer.d; do
      add_sources "$file" "$file"/*
    done
    for unit in "$@" $jobs; do
      case $unit in *@*) file=$folder/${unit%%@*}@.${unit##*.} && add_sources "$file" "$file.d" "$file.d"/* ;; esac
      add_sources "$folder/$unit" "$folder/$unit.d" "$folder/$unit.d"/*
    done
    set -f
  done
}
add_sources() { local file; for file; do [ ! -e "$file" ] || kept_files="$kept_files $file"; done; }
