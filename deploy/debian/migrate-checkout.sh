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

# The mirror replaces these lines, whose copies would not follow a change of the secret. setup leaves them out too.
mirrored='^LoadCredential=([^:]+):/etc/understudy/\1$'

# The checksums are those of the mirror's unit and the controller's, as a checkout ships them.
is_unedited() {
  case $(grep -Ev -e '^#' -e "$mirrored" "$1" | cksum) in
    '3024728479 1053' | '287819666 1704') return 0 ;;
  esac
  cmp -s "$1" "$root/opt/understudy/deploy/systemd/${1##*/}"
}

converted() {
  # shellcheck disable=SC2016
  sed -E -e "s|$launcher|/usr/bin/understudy|" -e "\\|$mirrored|d" \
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
