#!/bin/bash
# Usage: isolate.sh COMMAND... Runs it in namespaces where a kubelet can work without changing this machine. Needs root.
set -eu
[ $$ = 1 ] || exec setpriv --pdeathsig=KILL unshare --net --mount --uts --pid --fork --kill-child --mount-proc bash "$0" "$@"

for folder in /run /var/lib /var/log; do mount -t tmpfs --make-rshared none $folder; done
findmnt -Rrno TARGET /sys/fs/cgroup | while read -r folder; do mount -o remount,bind,ro "$folder"; done
for folder in /proc/sys/vm /proc/sys/kernel; do mount --bind -o ro $folder $folder; done

replace() { # FILE TEXT
  echo "$2" >"/run/${1##*/}"
  mount --bind "/run/${1##*/}" "$1"
}
# The kubelet insists on these values.
replace /proc/sys/kernel/panic 10
replace /proc/sys/kernel/panic_on_oops 1
replace /proc/sys/vm/overcommit_memory 1
replace /etc/resolv.conf 'nameserver 192.0.2.1'

# The node and its pods, and the Services. This namespace has no other interface.
hostname understudy-node
ip link set lo up
ip link add pods address 02:00:00:00:00:01 type bridge
ip address add 192.0.2.1/24 dev pods
ip link set pods up
ip route add 198.51.100.0/24 dev pods

# Not exec: PID 1 has to reap the containers' processes.
"$@"
exit
