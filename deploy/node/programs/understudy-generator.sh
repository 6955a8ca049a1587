# A systemd generator that adds Understudy's start hook to the unit of Redis. The hook makes Redis start with
# the role and settings that the controller last saved on this node, whatever redis.conf says.
#
# The hook must add options to ExecStart, which a drop-in can do only by repeating the whole command. A fixed
# copy would hide package upgrades and your own drop-ins. So systemd runs this at each boot and daemon-reload.
# It finds the present ExecStart in the unit's files, since a generator cannot ask systemd.
#
# It writes the files below into the folder that is its first argument, or nothing if the unit does not suit
# the hook. Each runs commands of the node script (deploy/node/start in Understudy's source):
#   a drop-in for Redis      before-redis-start chooses the options; after-redis-stop records a clean stop
#   understudy-redis-GROUP   before-redis-stop saves the role with which Redis stops
#   understudy-start-GROUP   after-redis-start lets Redis accept writes and replicas if no controller comes
#   understudy-config-GROUP  drop-config-copy deletes the corrected copy of redis.conf, if a start needed one
#
# Reads: UNDERSTUDY_ROOT in tests, and what the installer puts above this text: $group, $script (the path of
#   the node script) and $names (the names of Redis's unit, the main one first).
# Sets: $root (a prefix of all paths, for tests), $folders (where unit files are, by precedence), $unit (the
#   main name) and $names, for the functions below.
# shellcheck shell=dash disable=SC2154,SC2086
set -u
LC_ALL=C
PATH=/usr/sbin:/usr/bin:/sbin:/bin
root=${UNDERSTUDY_ROOT-}
folders="/etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system"
unit=${names%% *}
# An instance, such as redis@a.service, also has the files of its template.
case $unit in *@*) names="$names ${unit%%@*}@.service" ;; esac

# Prints the file that systemd would take for the first PATH that exists in one of the $folders.
first_of() { # PATH...
  for path; do
    for folder in $folders; do
      [ ! -e "$root$folder/$path" ] || { printf '%s\n' "$root$folder/$path"; return; }
    done
  done
}
# Prints the file names of the unit's drop-ins, in the order in which they apply.
drop_in_names() {
  for folder in $folders; do
    for name in $names; do
      for file in "$root$folder/$name.d"/*.conf; do [ ! -e "$file" ] || printf '%s\n' "${file##*/}"; done
    done
  done | sort -u
}
# Prints the paths of the unit's file and of its drop-ins.
unit_files() {
  first_of $names
  drop_in_names | while IFS= read -r file; do
    set --
    for name in $names; do set -- "$@" "$name.d/$file"; done
    first_of "$@"
  done
}
# Prints their content.
unit_text() { unit_files | while IFS= read -r file; do cat "$file" && echo; done | tr -d '\r'; }
# Prints the value of the last ExecStart. The three sed commands drop comments, join lines that end in a
# backslash, and pick the ExecStart lines.
start_command() {
  unit_text | sed '/^[[:space:]]*[#;]/d' |
    sed -e :more -e '/\\$/{N;s/\\\n/ /;b more' -e '}' | sed -n 's/^[[:space:]]*ExecStart[[:space:]]*=[[:space:]]*//p' | tail -n 1
}

# Do nothing if the group is gone.
[ -e "$root/etc/understudy/$group.conf" ] || exit 0
# A Redis with its own view of the files could not read those of the hook, and would not start.
! unit_text | grep -qE '^[[:space:]]*(RootDirectory|RootImage|TemporaryFileSystem|AppArmorProfile)[[:space:]]*=[[:space:]]*[^[:space:]]' || exit 0
out=$1 command=$(start_command)
set -f
set -- $command
# A wrapper or a container may not pass options on.
case "${1-} ${2-}" in *redis-server\ /* | *valkey-server\ /*) ;; *) exit 0 ;; esac
# $1 is now the server's path. $arguments becomes the rest of the command, from the config file's path on.
arguments=${command#*"$1"}
arguments=/${arguments#*/}
# before-redis-start writes two variables into the file redis-options. UNDERSTUDY_REDIS_OPTIONS has the
# options. UNDERSTUDY_REDIS_ROOT goes before the config file's path, and is empty unless Redis must start from
# a corrected copy. UNDERSTUDY_REDIS_OPENER tells the hook that after-redis-start will run. The prefix -+ runs
# a command as root, and ignores its failure.
mkdir -p "$out/$unit.d"
cat >"$out/$unit.d/zz-understudy.conf" <<END
[Unit]
Wants=understudy-redis-$group.service understudy-config-$group.service understudy-start-$group.service

[Service]
ExecStartPre=-+/bin/rm -f /run/understudy/$group/redis-options
ExecStartPre=-+/bin/sh $script before-redis-start $group $arguments
Environment=UNDERSTUDY_REDIS_ROOT= UNDERSTUDY_REDIS_OPTIONS= UNDERSTUDY_REDIS_SERVER=$1
EnvironmentFile=-/run/understudy/$group/redis-options
ExecStart=
ExecStart=$1 \${UNDERSTUDY_REDIS_ROOT}$arguments \$UNDERSTUDY_REDIS_OPTIONS
ExecStopPost=-+/bin/sh $script after-redis-stop $group
Environment=UNDERSTUDY_REDIS_OPENER=yes
# Redis is ready only once it has loaded its data, and a new start would load no faster.
TimeoutStartSec=infinity
END
# Units stop in the reverse order of their start. So this one stops after the unit that waits for a switchover
# and before Redis, and sees the role with which Redis exits.
cat >"$out/understudy-redis-$group.service" <<END
[Unit]
Description=Understudy: records the role and position of Redis before it stops ($group)
PartOf=$unit
After=$unit
Before=understudy-handover-$group.service
StartLimitIntervalSec=0

[Service]
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=-/bin/sh $script before-redis-stop $group
TimeoutStopSec=5
END
# The unit above stays active when Redis crashes, so it does not run at every start. The next two do.
cat >"$out/understudy-start-$group.service" <<END
[Unit]
Description=Understudy: opens Redis and admits replicas while no controller runs ($group)
BindsTo=$unit
After=$unit
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh $script after-redis-start $group
Restart=on-failure
RestartSec=1
END
cat >"$out/understudy-config-$group.service" <<END
[Unit]
Description=Understudy: points Redis back at its own config file ($group)
BindsTo=$unit
After=$unit
ConditionPathExists=/run/understudy-redis/$group/copy
StartLimitIntervalSec=0

[Service]
ExecStart=-/bin/sh $script drop-config-copy $group
END
