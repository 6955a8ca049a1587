# Two parts of a probe that deal with full file systems. find_free_space measures the disk and /run, for the
# probe's reply. reserve_files creates in advance the files that a failover needs, so that a full /run cannot
# prevent one.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, $run, $up, $limiter, $gates (the folder of the warm programs' gates), and $mode, which is
#   "forced" for the installed node script and "piped" for one that is sent over SSH.
# Sets: $free, $low_disk, $full_run, $statfs, $measured_free, $data_free and $data_free_due, as described
#   below.
# Borrows: `allowed unit UNIT` (group.sh) returns 0 for one of the group's units. From units/gates.sh,
#   may_read_gate returns 0 for a unit that may have a gate, and make_gates creates their folders.

# Sets $free to the free bytes of that file system. Returns 1 if stat fails.
free_bytes() { # PATH
  free=$(stat -f -c '%a %S' "$1") || return 1
  free=$((${free% *} * ${free#* }))
}

# Ten numbers: five for the disk, and then five for /run. The five are the size of a block, the free blocks,
# all blocks, the free inodes and all inodes. serve.sh reads them from measure_each_line before each probe. If
# this is empty, find_free_space runs stat instead.
measured_free=''

# Sets $free to the free bytes on the disk for preserved snapshots, or to - if that is unknown. Sets
# $low_disk, which is empty unless that disk is over 95% full or out of inodes, and $full_run, which is empty
# unless /run is out of blocks or inodes.
find_free_space() {
  local place="$root/var/lib" counts="$measured_free"
  [ ! -d "$place/understudy" ] || place=$place/understudy
  # Nothing is printed for a path that fails, so /run alone would pass for the disk.
  [ -n "$counts" ] || [ ! -d "$place" ] || counts=$(stat -f -c '%S %a %b %d %c' "$place" "$root/run" 2>/dev/null)
  set -- $counts
  free=- low_disk='' full_run=''
  # $1 is the disk's block size, $2 and $3 are its blocks, $4 and $5 its inodes. $7 and $8 are the blocks of
  # /run, $9 and $10 its inodes.
  [ $# -lt 5 ] || free=$(($1 * $2))
  [ $# -lt 5 ] || { [ $(($2 * 20)) -ge "$3" ] && ! is_used_up "$4" "$5"; } || low_disk=yes
  [ $# != 10 ] || { ! is_used_up "$7" "$8" && ! is_used_up "$9" "${10}"; } || full_run=yes
}

# The last measurement of Redis's data folder, and the uptime in seconds from which the next is due.
data_free='' data_free_due=0

# Sets $data_free to the free bytes in the data folder of that Redis, or empties it. The folder may be on a
# disk of its own. It is measured every 30 s, so that most probes start no program.
find_data_space() { # PID
  local counts
  [ "${up%.*}" -ge $data_free_due ] || return 0
  data_free='' data_free_due=$((${up%.*} + 30))
  [ -e "$root/proc/$1/cwd" ] && counts=$($limiter 1 stat -f -c '%a %S' "$root/proc/$1/cwd/" 2>/dev/null) || return 0
  data_free=$((${counts% *} * ${counts#* }))
}

# Returns 0 if fewer than 8 blocks or inodes are free. The limit is not 0, because a few files come and go. A
# file system without a limit has a total of 0.
is_used_up() { [ "$2" != 0 ] && [ "$1" -lt 8 ]; } # FREE TOTAL

# Creates the files that a command could not create in a full /run:
#   $run/lock         the lock that commands take
#   $run/epoch        with content, so that it has a block to overwrite
#   $run/spare-UNIT   an empty file, which a start can rename to the unit's permit
#   $gates/.new/UNIT  an empty file, which a start renames to open the unit's gate
# A command may write them at the same moment, so nothing is truncated. The status is unused.
reserve_files() { # UNIT...
  local unit
  # A piped script may be examining a machine that is not set up yet, and must leave nothing there.
  [ "$mode" = forced ] || [ -d "$run" ] || return 0
  [ -d "$run/permits" ] || mkdir -p "$run/permits"
  true >>"$run/lock"
  [ -s "$run/epoch" ] || echo 0 >>"$run/epoch"
  for unit; do
    allowed unit "$unit" || continue
    true >>"$run/spare-$unit"
    ! may_read_gate "$unit" || [ -e "$gates/.new/$unit" ] || (make_gates && umask 022 && true >>"$gates/.new/$unit")
  done
} 2>/dev/null

# Returns 0 if measure_each_line can run here: it needs a 64-bit perl on a known architecture. Sets $statfs to
# the number of the system call statfs(2).
can_measure() {
  case $(uname -m) in x86_64) statfs=137 ;; aarch64) statfs=43 ;; *) return 1 ;; esac
  $limiter 1 perl -e 'exit(length(pack "L!") != 8)' </dev/null >/dev/null 2>&1
}

# Becomes a perl process that measures for all probes, and never returns. To start stat each time would cost
# as much as the rest of a probe.
#
# serve.sh pipes the controller's commands through it. Before it passes a line on, it prints another with the
# value for $measured_free, which is empty if the disk cannot be measured. The indexes after `unpack` pick the
# five numbers from struct statfs.
measure_each_line() {
  exec perl -e '
    my ($call, $lib, $run) = @ARGV;
    $| = 1;
    sub measure {
      my ($place, $result) = (shift, "\0" x 120);
      syscall($call + 0, $place, $result) ? () : (unpack "Q10", $result)[9, 4, 2, 6, 5];
    }
    while (<STDIN>) {
      my @disk = measure(-d "$lib/understudy" ? "$lib/understudy" : $lib);
      print join(" ", @disk ? (@disk, measure($run)) : ()) . "\n$_";
    }' "$statfs" "$root/var/lib" "$root/run" 2>/dev/null
}
