# Free disk space.

free_bytes() { # PATH: $free
  free=$(stat -f -c '%a %S' "$1") || return 1
  free=$((${free% *} * ${free#* }))
}

# On the disk for preserved snapshots.
measured_free=''
find_free_space() { # $free
  local place="$root/var/lib"
  free=$measured_free
  [ -z "$free" ] || return 0
  [ ! -d "$place/understudy" ] || place=$place/understudy
  free_bytes "$place" || free=-
}

# To start stat would cost as much as the rest of a probe. So perl, where there is one, stays and calls statfs(2).
can_measure() { # $statfs: the number of that call
  case $(uname -m) in x86_64) statfs=137 ;; aarch64) statfs=43 ;; *) return 1 ;; esac
  $limiter 1 perl -e 'exit(length(pack "L!") != 8)' </dev/null >/dev/null 2>&1
}
# Copies stdin to stdout, with a line before each: the free bytes at that moment, or nothing.
measure_each_line() {
  exec perl -e '
    my ($call, $lib) = @ARGV;
    $| = 1;
    while (<STDIN>) {
      my ($place, $result) = (-d "$lib/understudy" ? "$lib/understudy" : $lib, "\0" x 120);
      my ($blocks, $size) = syscall($call + 0, $place, $result) ? () : unpack "x32 Q x32 Q", $result;
      print +($size ? $blocks * $size : "") . "\n$_";
    }' "$statfs" "$root/var/lib" 2>/dev/null
}
