#!/bin/sh
set -e
[ "$1" = remove ] || exit 0

if [ -e /etc/understudy/store-url ] || [ -n "$(find /var/lib/understudy-controller/ -maxdepth 1 -name '[!.]*.y*ml' 2>/dev/null)" ]; then
  cat >&2 <<'END'
understudy: the service still has groups. Without its controller there may be no
failover, and a primary stops its programs when its standby goes down. To release the nodes,
reinstall the package and follow "Uninstall" in /usr/share/doc/understudy/upgrading.md.
END
fi
if [ -d /run/systemd/system ]; then
  deb-systemd-invoke stop understudy.service understudy-secrets.service >/dev/null || true
fi
