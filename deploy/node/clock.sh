# Time since boot.

# Seconds since the machine started: a wall clock may be set.
uptime_now() { read -r up _ <"$root/proc/uptime"; }
hundredths() { # SECONDS[.FRACTION]: $hundredths
  case $1 in *.??) hundredths=$((${1%???} * 100 + 1${1#*.} - 100)) && return ;; esac
  local fraction
  case $1 in *.*) fraction=${1#*.}00 ;; *) fraction=00 ;; esac
  hundredths=$((${1%%.*} * 100 + 1${fraction%"${fraction#??}"} - 100))
}
in_seconds() { # HUNDREDTHS: $seconds
  seconds=$((100 + $1 % 100))
  seconds=$(($1 / 100)).${seconds#1}
}
time_until() { # UPTIME: $left, both in hundredths of a second
  uptime_now
  hundredths "$up"
  left=$(($1 - hundredths))
}
# Whether the first comes before the second; both in seconds.
is_before() {
  local before
  hundredths "$1"
  before=$hundredths
  hundredths "$2"
  [ "$before" -lt "$hundredths" ]
}

# A soft reboot keeps the kernel's ID, so install/soft-reboot.sh leaves a new one.
boot_here() { { [ -r "$run/boot" ] && read -r boot <"$run/boot"; } || read -r boot <"$root/proc/sys/kernel/random/boot_id"; }

# Whether the first file was written after the second. Unlike -nt in bash, it fails if that is missing.
is_newer() { [ "$1" -nt "$2" ] && { [ -z "${BASH-}" ] || [ -e "$2" ]; }; }
