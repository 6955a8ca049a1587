/**
 * Stand-ins for the commands that deploy/understudy-node calls, as sh. They keep what they know in the folder
 * `state` beside theirs and write down there how they were called.
 */
const begin = `#!/bin/sh\nstate=\${0%/*}/../state\n`;

/** Units are folders: a file a property, and `on-VERB`, run in the folder instead of the usual effect. */
const systemctl = `
echo "systemctl $*" >>"$state/log"
verb=$1 units='' properties=''
shift
for word; do
  case $word in --property=*) properties=\${word#*=} ;; -* | KILL) ;; *) units="$units $word" ;; esac
done
of() { cat "$state/units/$1/$2" 2>/dev/null || case $2 in
  Id) echo "$1" ;; LoadState) echo not-found ;; ActiveState) echo inactive ;; Result) echo success ;; *) echo ;;
esac; }
[ $verb != daemon-reload ] || for at in "$state"/units/*; do
  sed -n 's/^Environment=//p' "$state/../root/etc/systemd/system/\${at##*/}.d/understudy.conf" >"$at/Environment" 2>/dev/null
done
[ $verb != list-jobs ] || exec cat "$state/jobs" 2>/dev/null
code=0 gap=''
for unit in $units; do
  at=$state/units/$unit
  case $verb in
    show)
      printf %s "$gap"
      gap='
'
      for name in $(echo "$properties" | tr , ' '); do echo "$name=$(of "$unit" "$name")"; done
      continue ;;
    reset-failed) [ ! -d "$at" ] || echo success >"$at/Result" ;;
  esac
  if [ ! -d "$at" ]; then
    echo "Failed to $verb $unit: Unit $unit not loaded." >&2
    code=5
  elif [ -f "$at/on-$verb" ]; then
    (cd "$at" && . ./on-$verb) || code=$?
  else
    case $verb in start) echo active ;; stop) echo inactive ;; kill) echo failed ;; *) of "$unit" ActiveState ;; esac >"$at/next"
    mv "$at/next" "$at/ActiveState"
  fi
done
exit $code`;

const systemdRun = `
echo "systemd-run $*" >>"$state/log"
for word; do case $word in --unit=*) unit=\${word#*=} ;; esac; done
mkdir -p "$state/units/$unit"
echo "$*" >"$state/units/$unit/ExecStart"
echo loaded >"$state/units/$unit/LoadState"
echo active >"$state/units/$unit/ActiveState"`;

/**
 * Listens on what the file \`listens\` names (127.0.0.1 without it); \`silent\`: takes the connection and says nothing.
 * In \`replication\`, @now is an offset that grows every second, and @before the one of a second earlier.
 */
const redisCli = `
echo "redis-cli $*" >>"$state/log"
echo "\${REDISCLI_AUTH-}" >>"$state/passwords"
[ ! -e "$state/silent" ] || exit 124
case $* in *'client list type master') cat "$state/replicates-from-$(echo "$*" | sed 's/.*-h \\([^ ]*\\) .*/\\1/')" 2>/dev/null; exit ;; esac
clients=$state/clients-of-$(echo "$*" | sed 's/.*-h \\([^ ]*\\) .*/\\1/')
case $* in *'client list type normal') [ ! -e "$clients" ] || exec cat "$clients" ;; esac
peer=$state/replication-of-$(echo "$*" | sed 's/.*-h \\([^ ]*\\) .*/\\1/')
case $* in *'info replication') [ ! -e "$peer" ] || { read -r up _ <"$state/../root/proc/uptime"; exec sed "s/@now/\${up%.*}/" "$peer"; } ;; esac
here=$(cat "$state/listens" 2>/dev/null || echo 127.0.0.1)
case "$*" in *"-h $here -p 6379 "*) ;; *) exit 1 ;; esac
case $* in
  *'info server') cat "$state/server" 2>/dev/null || echo redis_version:7.0.15 ;;
  *'info replication')
    read -r up _ <"$state/../root/proc/uptime"
    sed "s/@now/\${up%.*}/; s/@before/$((\${up%.*} - 1))/" "$state/replication" ;;
  *'client list type normal') cat "$state/clients" 2>/dev/null ;;
  *role) cat "$state/role" ;;
  *'config get masteruser') echo masteruser ;;
  *ping) echo PONG ;;
  *'replicaof no one') cat "$state/refusal" 2>/dev/null || { echo master >"$state/role"; echo OK; } ;;
  *'config set min-replicas-to-write '*) echo "\${*##* }" >"$state/min-replicas"; echo OK ;;
  *'config get min-replicas-to-write') echo min-replicas-to-write; cat "$state/min-replicas" ;;
esac`;

/** Prints the file `listeners`. Without it, the main process of Redis's unit listens where `redis-cli` finds it. */
const ss = `
[ ! -e "$state/listeners" ] || exec cat "$state/listeners"
here=$(cat "$state/listens" 2>/dev/null || echo 0.0.0.0)
pid=$(cat "$state/units/redis-server.service/MainPID" 2>/dev/null)
echo "LISTEN 0 511 $here:\${2##*:} *:* users:((\\"redis-server\\",pid=\${pid:-1},fd=6))"`;

/** A pause lasts no time, but moves the uptime; then comes what \`after\` has for that moment (in hundredths). */
const sleep = `
root=$state/../root
read -r up _ <"$root/proc/uptime"
case $1 in 1) step=100 ;; 0.2) step=20 ;; 0.[0-9][0-9]) step=$((1\${1#0.} - 100)) ;; *) step=5 ;; esac
now=$((\${up%.*}\${up#*.} + step))
echo "\${now%??}.\${now#"\${now%??}"} 5.00" >"$root/proc/uptime"
seen=none
for file in "$root"/run/understudy/*/state; do [ ! -r "$file" ] || read -r seen <"$file"; done
echo "$now $seen" >>"$state/trace"
# A loop that finds no end is a failure, not a hanging test.
[ "$now" -lt 110000 ] || kill $PPID
for file in "$state"/after/*; do
  [ -f "$file" ] && [ "\${file##*/}" -le "$now" ] || continue
  mv "$file" "$state/step"
  (cd "$state/.." && . state/step)
done
exit 0`;

export const stubCommands: Readonly<Record<string, string>> = {
  systemctl: begin + systemctl,
  'systemd-run': begin + systemdRun,
  'redis-cli': begin + redisCli,
  ss: begin + ss,
  sleep: begin + sleep,
  renice: `${begin}echo "$*" >>"$state/reniced"`,
  getent: `${begin}echo "getent $*" >>"$state/log"; cat "$state/hosts" 2>/dev/null || exit 2`,
  hostname: `${begin}cat "$state/own-addresses" 2>/dev/null`,
};
