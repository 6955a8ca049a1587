#!/bin/sh
set -e
[ "$1" = remove ] || [ "$1" = purge ] || exit 0

rm -rf /run/understudy-secrets /var/cache/understudy /var/cache/understudy-controller /var/cache/private/understudy-controller
# migrate-checkout redirects this link.
[ "$(readlink /usr/local/bin/understudy)" != /usr/bin/understudy ] || rm /usr/local/bin/understudy
if [ "$1" = purge ]; then
  deb-systemd-helper purge understudy.service >/dev/null || true
  rm -f /etc/default/understudy
  rm -rf /run/understudy-controller /run/private/understudy-controller
  # Secrets, groups and backups may be the only copies.
  for folder in /etc/understudy /var/lib/private/understudy-* /var/lib/understudy-controller /var/lib/understudy-state; do
    case $(readlink "$folder") in
      *private/understudy-*) [ -e "$folder" ] || rm "$folder" ;;
      *) [ ! -e "$folder" ] || rmdir "$folder" 2>/dev/null || echo "understudy: $folder was kept. Delete it when you no longer need it." ;;
    esac
  done
fi
if [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload || true
fi
