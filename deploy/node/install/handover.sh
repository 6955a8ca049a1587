# The unit that delays a stop of Redis.

# A unit that ends before Redis does, whatever stops that: a shutdown, an upgrade of its package, a person. Until then the
# network and the login of the controller stay, too.
put_handover() {
  local hold
  hold=$(printf '%s' "$extras" | sed -n 's/^hold //p')
  [ "${hold:-0}" != 0 ] || { take_handover; return 0; }
  put "$handover" 644 <<END
# Made by understudy-node-install: before Redis stops here, another node becomes primary.
[Unit]
Description=Understudy: another node takes over before Redis stops here ($group)
PartOf=$redis
After=$redis understudy.service
After=network.target network-online.target wg-quick.target tailscaled.service
After=ssh.service ssh.socket sshd.service dbus.service systemd-logind.service systemd-user-sessions.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/rm -f /run/understudy/$group/stopping
ExecStop=/bin/sh $script await-successor $group
TimeoutStopSec=$((hold + 10))

[Install]
WantedBy=$redis
END
  [ $changed = no ] || { label "$handover" && take_wants "$handover"; }
  reload_units
  make_folder "/etc/systemd/system/$redis.wants"
  systemd enable --quiet --now -- "${handover##*/}"
  durable "$root/etc/systemd/system/$redis.wants"
}
take_handover() { take_wanted_unit "$handover"; }
