#!/bin/sh
# Moves a service that runs from /opt/understudy to the package: its unit and command would shadow the packaged ones.
# Each changed file is saved in /var/backups/understudy. The checkout itself is not touched.
set -eu
root=${DPKG_ROOT:-}
units=$root/etc/systemd/system
unit=$units/understudy.service
launcher=/opt/understudy/deploy/understudy

save() {
  mkdir -p "$root/var/backups/understudy"
  chmod 700 "$root/var/backups/understudy"
  cp -P --backup=numbered "$1" "$root/var/backups/understudy/"
  echo "understudy: $2 $1 (the original is in /var/backups/understudy)"
}

# The checksums are those of the units that checkouts have shipped, without comments.
is_unedited() {
  case $(grep -v '^#' "$1" | cksum) in
    '3178818622 1236' | '3092688654 1365' | '2538168825 1612') return 0 ;;
  esac
  cmp -s "$1" "$root/opt/understudy/deploy/systemd/${1##*/}" ||
    cmp -s "$1" "$root/usr/lib/understudy/deploy/systemd/${1##*/}"
}

# The mirror replaces LoadCredential=, whose copies would not follow a change of the secret.
converted() {
  # shellcheck disable=SC2016
  sed -E -e "s|$launcher|/usr/bin/understudy|" \
    -e '\|^LoadCredential=([^:]+):/etc/understudy/\1$|d' \
    -e 's#(\$\{CREDENTIALS_DIRECTORY\}|%d)/#/run/credentials/understudy.service/#g' "$1"
}

if [ "$(readlink "$root/usr/local/bin/understudy")" = "$launcher" ]; then
  # Not removed, because running shells remember this path.
  save "$root/usr/local/bin/understudy" redirected
  ln -sfn /usr/bin/understudy "$root/usr/local/bin/understudy"
fi

is_checkout=false
for file in "$unit" "$units/understudy-secrets.service"; do
  grep -qs "$launcher" "$file" || continue
  is_checkout=true
  if is_unedited "$file"; then
    save "$file" removed
    rm "$file"
    link=$units/multi-user.target.wants/${file##*/}
    [ ! -L "$link" ] || ln -sfn "/lib/systemd/system/${file##*/}" "$link"
  else
    save "$file" 'kept your edits in'
    text=$(converted "$file")
    if [ "$file" = "$unit" ] && ! grep -q understudy-secrets "$file"; then
      text="$text

$(grep -E '^\[(Unit|Service)\]|^[A-Za-z]+=.*(understudy-secrets|/etc/default)' "$root/lib/systemd/system/understudy.service")"
    fi
    printf '%s\n' "$text" >"$file"
  fi
done

$is_checkout || exit 0
for file in "$unit".d/*.conf; do
  [ -f "$file" ] || continue
  text=$(converted "$file")
  [ "$text" != "$(cat "$file")" ] || continue
  save "$file" updated
  printf '%s\n' "$text" >"$file"
  if grep -q '^ExecStart=' "$file"; then
    echo "understudy: its options override /etc/default/understudy. Move them there, then delete the drop-in."
  fi
done
