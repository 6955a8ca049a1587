# The unit that takes the restart policies from the programs' stopped containers (units/stopped-containers.sh), since a
# guard does not keep an engine from starting a container. It needs no controller.

policy_check_file() { echo "/etc/systemd/system/understudy-policies-$group.service"; }
# These apply restart policies when they start.
engine_units='docker.service snap.docker.dockerd.service podman-restart.service'

# The unit stops before the engine does, so its last check precedes every reboot and every restart of the engine.
put_policy_check() {
  local file unit wanted_by=multi-user.target
  file=$(policy_check_file)
  { has_engine && in_conf unit | grep -qv '^understudy-address-'; } || { take_policy_check; return 0; }
  for unit in $engine_units; do [ "$(property LoadState "$unit")" != loaded ] || wanted_by="$wanted_by $unit"; done
  sh "$root$script" take-policies "$group" </dev/null
  put "$file" 644 <<END_OF_UNIT
# Made by understudy-node-install.
[Unit]
Description=Understudy: keeps the container engine from starting stopped programs ($group)
After=$engine_units
PartOf=$engine_units

[Service]
ExecStart=/bin/sh $script watch-policies $group
ExecStop=/bin/sh $script take-policies $group
TimeoutStopSec=30
Restart=on-failure
RestartSec=5

[Install]
WantedBy=$wanted_by
END_OF_UNIT
  [ $changed = no ] || label "$file"
  reload_units
  # The script may have changed.
  { systemd enable --quiet -- "${file##*/}" && systemd restart -- "${file##*/}"; } ||
    die "${file##*/} does not start. Check: systemctl status ${file##*/}"
  for unit in $wanted_by; do durable "$root/etc/systemd/system/$unit.wants"; done
}
take_policy_check() { take_wanted_unit "$(policy_check_file)"; }
