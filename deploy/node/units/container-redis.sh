# Collects the evidence by which container-redis.awk tells the group's Redis from a program's own.
#
# $group_redis says how to recognise the group's Redis, as "PORTS REACH PID...". PORTS are the node's own, or "-", and
# then those of the other nodes and groups on this machine, separated by commas. REACH is "loopback" if the other nodes
# use a loopback address, and otherwise "network". The PIDs are those of Redis's unit.
#
# Reads: $root, and $group_redis.

# Sets $group_redis on a node with systemd.
expect_redis() { # UNIT PORT REACH
  local pids='' ports="$2" port
  [ -z "$1" ] || unit_processes "$1"
  for port in $(ports_of_groups); do [ "$port" = "$2" ] || ports=$ports,$port; done
  group_redis="$ports $3$pids"
}
# Another group's Redis may be in the same Compose project as this group's program.
ports_of_groups() (
  set +f
  { sed -n 's/^port //p' "$root"/etc/understudy/*.conf; cut -d' ' -f3 "$root"/run/understudy/*/terms; } | grep -x '[0-9][0-9]*'
) 2>/dev/null

# Prints the Redis servers of this machine and the sockets on the group's ports, for container-redis.awk.
describe_redis() {
  local ports="${group_redis%% *}" file pid chain stat
  echo "#expected $group_redis"
  set +f
  set -- "$root"/proc/[0-9]*/comm
  set -f
  grep -Elsx '(redis|valkey)-server' "$@" | while IFS= read -r file; do
    file=${file%/comm} chain=''
    pid=${file##*/}
    while [ "$pid" -gt 1 ] && read -r stat <"$root/proc/$pid/stat"; do
      chain="$chain $pid"
      set -- ${stat##*) }
      pid=$2
    done
    [ -z "$chain" ] || echo "#redis$chain"
  done
  [ "$ports" = - ] || timeout 2 ss -Hltnp "sport = :$(echo "${ports#-,}" | sed 's/,/ or sport = :/g')" |
    awk '{ for (i = split($0, part, "pid="); i > 1; i--) print "#listener", $4, part[i] + 0 }'
} 2>/dev/null
