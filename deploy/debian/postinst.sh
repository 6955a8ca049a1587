#!/bin/sh
set -e
[ "$1" = configure ] || [ "$1" = abort-remove ] || exit 0

[ -d /etc/understudy ] || mkdir -m 700 /etc/understudy
# The link of DynamicUser= may have outlived its folder.
find /var/lib -maxdepth 1 -name understudy-controller -xtype l -lname '*private/*' -delete
[ -e /var/lib/understudy-controller ] || [ -L /var/lib/understudy-controller ] || mkdir /var/lib/understudy-controller
sh /usr/lib/understudy/deploy/systemd/repair-state-folders.sh
# Not a conffile: setup and the guides edit it, so dpkg would stop an upgrade to ask about it.
[ -e /etc/default/understudy ] || [ -L /etc/default/understudy ] || cp /usr/share/understudy/default /etc/default/understudy
rm -rf /var/cache/understudy
/usr/lib/understudy/migrate-checkout

# True on a first installation, and false once the administrator has disabled the service.
if deb-systemd-helper --quiet was-enabled understudy.service; then
  deb-systemd-helper enable understudy.service >/dev/null || true
else
  deb-systemd-helper update-state understudy.service >/dev/null || true
fi

groups=$(find /var/lib/understudy-controller/ -maxdepth 1 -name '[!.]*.y*ml' 2>/dev/null) || true
[ ! -e /etc/understudy/store-url ] || groups=database
if [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload || true
  if [ -n "$groups" ]; then action=restart; else action=try-restart; fi
  deb-systemd-invoke "$action" understudy.service >/dev/null || true
fi
[ -n "$groups" ] || echo 'To protect two hosts, run: understudy setup HOST HOST'
