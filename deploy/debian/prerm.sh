#!/bin/sh
set -e
[ "$1" = remove ] || exit 0

if [ -n "$(find /var/lib/understudy-controller/ -maxdepth 1 -name '[!.]*.y*ml' 2>/dev/null)" ]; then
  cat >&2 <<'END'
understudy: /var/lib/understudy-controller still has groups. Without a controller there is no
failover, and a primary stops its programs when its standby goes down. To release the nodes,
reinstall the package and follow "Uninstall" in /usr/share/doc/understudy/upgrading.md.
END
fi
if [ -d /run/systemd/system ]; then
  deb-systemd-invoke stop understudy.service understudy-secrets.service >/dev/null || true
fi
