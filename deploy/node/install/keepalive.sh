# The unit that runs units/keepalive.sh. Every warm unit pulls it in, so it needs no controller.

keepalive_unit() { echo "understudy-keepalive-$group.service"; }
put_keepalive() {
  [ -n "$(wanted_warm)" ] || { take_keepalive; return 0; }
  put "/etc/systemd/system/$(keepalive_unit)" 644 <<END_OF_UNIT
# Made by understudy-node-install.
[Unit]
Description=Understudy: resets the systemd watchdog of programs that wait at their gates ($group)
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh $script keep-alive $group
Restart=always
RestartSec=1
END_OF_UNIT
  [ $changed = no ] || label "/etc/systemd/system/$(keepalive_unit)"
}
# The script may have changed, and programs may be waiting already.
restart_keepalive() {
  [ -z "$(wanted_warm)" ] || systemd restart -- "$(keepalive_unit)" ||
    die "$(keepalive_unit) does not start. Check: systemctl status $(keepalive_unit)"
}
take_keepalive() {
  [ -e "$root/etc/systemd/system/$(keepalive_unit)" ] || return 0
  systemd stop -- "$(keepalive_unit)" 2>/dev/null || :
  take "/etc/systemd/system/$(keepalive_unit)"
}
