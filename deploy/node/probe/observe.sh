# Answers the controller's probe, the command `observe`: it reports the state of Redis's unit, the programs,
# the lease and the disk. The same command renews the lease.
#
# The lasting facts are those that change only through systemd or with a file of list_sources. unchanged.sh
# can keep them from one probe to the next. Everything else is read for each probe.
#
# The reply's line on the lease is "lease STATE UNTIL TERMS ABILITY...", or "lease absent - -" without a
# watchdog. For example: "lease armed 5120.25 TERMS long=no refuses-all". UNTIL is an uptime in seconds,
# and TERMS is the ID of the watchdog's options. deploy/node/README.md lists its files in $run.
#
# Reads: $root, $run, $lib, $conf (group.sh), $installed, $newline, $mark (the timestamp file of
#   unchanged.sh), the results of states.sh, and $mode: "forced" for the installed script, "piped" for one
#   sent over SSH.
# Sets: $unsent (the reply), and the variables that a function names as its result.
# Borrows these helpers, which set:
#   nth (systemd.sh)                              $word
#   uptime_now, boot_here (clock.sh)              $up, $boot
#   read_epoch (epochs.sh)                        $epoch_here
#   take_renewal, read_lease                      $until
#   find_address (address.sh)                     $address
#   find_free_space (disk.sh)                     $free, $low_disk, $full_run
#   find_data_space (disk.sh)                     $data_free
#   list_copies, look_at_copying (snapshots.sh)   $copies, $copy_line
#   look_at_gates (units/gates.sh)                $gate_lines
#   look_at_containers (units/container-tracking.sh) $container_lines
#   look_at_record (start/record.sh)              $start_line
#   find_stopped_redis (watchdog/last-resort.sh)  $by, $pids
#   can_wake_fence (watchdog/dormant-fence.sh)    $stranded
#   find_last_fence (watchdog/dormant-fence.sh)   $last_fence

# Sets $cpu to the CPU time of a process in hundredths of a second, or to -, and returns 0. It shows whether a
# Redis that does not answer is computing or hangs.
cpu_of() { # PID
  local stat
  cpu=-
  # That of the thread that answers, in a tenth of the bytes.
  if { read -r stat _ <"$root/proc/$1/schedstat"; } 2>/dev/null && [ "$stat" != 0 ]; then cpu=$((stat / 10000000)) && return; fi
  { read -r stat <"$root/proc/$1/stat"; } 2>/dev/null || return 0
  set -- ${stat##*) }
  # Without the PID and the name, these fields are the time in user mode and in the kernel.
  cpu=$((${12} + ${13}))
}

# Sets $data to a line for the reply if Redis works in a data folder that root did not allow, and otherwise
# empties it. No snapshot can be copied from such a folder.
check_data() { # PID
  local line IFS="$newline"
  data=''
  [ "$mode" = forced ] && [ -e "$root/proc/$1/cwd" ] || return 0
  for line in $conf; do
    case $line in 'data '*) [ ! "$root/proc/$1/cwd" -ef "$root${line#* }" ] || return 0 ;; esac
  done
  data="data-not-set-up $(readlink "$root/proc/$1/cwd")$newline"
}

# Empty until find_version has run.
script_version=''

# Sets $script_version to a hash of the installed script, or to "piped". Once for each process is enough: the
# SSH channel of serve.sh ends when the script is replaced.
find_version() {
  [ "$mode" = forced ] || script_version=piped
  [ -n "$script_version" ] || script_version=$(sha256sum 2>/dev/null <"$root$installed" | cut -c1-16)
}

# Collects the lasting facts: $probed (the units), $strange (those that root did not allow), $unguarded,
# $watch_is_old, and the results of the other helpers below. Units that root did not allow are shown too,
# since one that runs here must not be started anywhere else. Exits with a verdict (reply.sh) if a name is
# invalid or systemd does not answer.
find_lasting_facts() { # REDISUNIT UNIT...
  local unit
  need service "${1-}" 'the unit of Redis'
  probed=$* strange='' unguarded=''
  allowed redis-unit "$1" || strange=" $1"
  [ "$mode" = forced ] || note_probed_unit "$1"
  shift
  need_units "$@"
  for unit; do
    if allowed unit "$unit"; then check_guard "$unit"; else strange="$strange $unit"; fi
  done
  reserve_files "$@"
  ask_for_states $probed
  watch_is_old=no
  ! runs_replaced_script "$watch_pid" || watch_is_old=yes
  boot_here
  find_version
  find_address
  look_at_record
}

# Adds the probe's reply to $unsent, or exits with a verdict if an argument is invalid. FINDER is
# find_lasting_facts or keep_lasting_facts, and gets the words. What follows --lease is for take_renewal
# (lease.sh), except "keep", which renews nothing and leaves a long lease as it is.
observe() { # FINDER WORD... [--lease WORD...]
  local is_renewed=no held_until='' last_fence
  local finder='' data cpu lease terms watched started_pid answered by pids deadline units taken ended free low_disk full_run copy_line gate_lines word
  while [ $# -gt 0 ] && [ "$1" != --lease ]; do
    case $1 in '' | *[$IFS]*) bad 'a unit is not valid' ;; esac
    finder="$finder $1"
    shift
  done
  if [ $# -gt 0 ]; then
    shift
    [ "$*" = keep ] || take_renewal "$@"
  else
    shorten_long_lease
  fi
  $finder
  read_epoch
  cpu=- data=''
  # $word becomes the main PID of Redis, or 0.
  nth 1 $mains 0
  [ "$word" = 0 ] || { cpu_of "$word" && check_data "$word"; }
  find_stopped_redis
  # Another PID than those that were stopped means that Redis has started again.
  [ -z "$by" ] || case " 0 $pids " in *" $word "*) ;; *) forget_stopped_redis && by='' ;; esac
  [ "$by" != full ] || ! has_outlived_stop "$watch_pid" || { forget_stopped_redis && by=''; }
  lease='absent - -'
  if [ $watches = yes ] && [ -r "$run/terms" ]; then
    if [ $is_renewed = yes ]; then
      [ -z "$held_until" ] || hold_fence "$held_until"
      note_promise "$watch_pid" "$held_until"
      ! allowed redis-unit "${probed%% *}" || note redis-unit "${probed%% *}"
    else
      read_lease
    fi
    uptime_now
    read -r terms deadline _ _ units <"$run/terms"
    # 0 stands for terms that are not the controller's, so it arms the watchdog again.
    [ $watch_is_old = no ] || terms=0
    watched=expired
    [ ! -r "$run/state" ] || read -r watched <"$run/state" || :
    # Between the lease's end and the watch's next look nothing is ended yet.
    if is_before "$up" "$until"; then watched=armed; elif [ "${watched:-armed}" = armed ]; then watched=carrying-on; fi
    if has_long_lease; then lease="armed $until $terms long=yes"; else lease="$watched $until $terms long=no"; fi
    ! can_wake_fence "$watch_pid" || lease="$lease wakes-fence${stranded:+ stranded}"
    has_waker "$watch_pid" || ! find_last_fence "$word" || lease="$lease $last_fence"
    # The watchdog closes Redis, so no replica keeps this node taking writes once its lease is over.
    started_pid=none
    [ ! -r "$run/started" ] || read -r started_pid _ <"$run/started" || :
    [ "$started_pid" != "$watch_pid" ] || lease="$lease refuses-all"
    ! { read -r word <"$run/finds-no-redis"; } 2>/dev/null || [ "$word" != "$watch_pid" ] || lease="$lease finds-no-redis"
    # It stops a Redis that it cannot close. Without programs, only the start record tells it that this is the
    # primary.
    [ "$started_pid" != "$watch_pid" ] || [ ! -s "$run/redis-unit" ] || { [ -z "$units" ] && ! may_be_primary; } ||
      lease="$lease stops-redis"
    # Only a round trip to a replica extends its lease, and it kills the programs so many seconds after the
    # end.
    [ "$started_pid" != "$watch_pid" ] || lease="$lease kills-after=$deadline"
  fi
  taken=''
  [ ! -r "$run/address-taken" ] || read -r taken <"$run/address-taken" || :
  # In this order, a copy that has just ended is in the list.
  look_at_copying
  is_newer "$mark" "$lib/preserved" || list_copies
  look_at_gates $probed
  ended=''
  [ ! -r "$run/ended" ] || { read -r ended <"$run/ended" && ended="ended $ended$newline"; }
  [ ! -r "$run/refusal" ] || ! read -r word <"$run/refusal" || ended="${ended}refusal $word$newline"
  [ "$by" != watchdog ] || ended="${ended}stopped-redis$newline"
  [ "$by" != full ] || ended="${ended}stopped-full$newline"
  uptime_now
  look_at_containers $probed
  tell_leaving
  find_free_space
  nth 1 $mains 0
  [ "$word" = 0 ] || find_data_space "$word"
  unsent="${unsent}boot $boot
uptime $up
epoch $epoch_here
disk $free
cpu $cpu
lease $lease
script $script_version
${data_free:+data-disk $data_free$newline}${low_disk:+disk-low$newline}${full_run:+run-full$newline}${strange:+not-set-up$strange$newline}${address:+address $address$newline}${taken:+address-taken $taken$newline}"
  unsent=${unsent}keeps-mark$newline$data$start_line$ended$gate_lines$container_lines$copies$copy_line$unguarded$blocks$job_blocks
}
