#!/bin/sh
# Usage: image-build.sh CONTEXT TARGET. Builds the image and prints its metadata. See image-build.ts.
# TARGET is a folder to unpack it into, or docker-archive:FILE:NAME.
set -eu
export BUILDAH_ISOLATION=chroot
b() { buildah --root "$STORE/layers" --runroot "$STORE/run" --storage-driver overlay "$@"; }

# Stands in for node:26-bookworm-slim: the lab's Debian without its extra programs, plus Node and npm.
base_image() {
  container=$(b from scratch)
  root=$(b mount "$container")
  cp -a "$DEBIAN/." "$root"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  b run --env SUDO_FORCE_REMOVE=yes "$container" apt-get purge -y -qq 'redis-*' 'openssh-*' sudo openssl busybox iproute2 procps
  root=$(b mount "$container")
  cp "$NODE" "$root/usr/local/bin/node"
  npm=$(readlink -f "$(command -v npm)")
  cp -RL "${npm%/bin/*}" "$root/usr/local/lib/npm"
  ln -s ../lib/npm/bin/npm-cli.js "$root/usr/local/bin/npm"
  cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/authorities.pem"
  b config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    --env NODE_EXTRA_CA_CERTS=/etc/authorities.pem --env "npm_config_registry=$(npm config get registry)" "$container"
  b commit --quiet --rm "$container" "$BASE"
}

{
  b rm --all
  b inspect --type image "$BASE" >/dev/null 2>&1 || base_image
  # The tag keeps the layers of the first stage from being pruned.
  b bud --layers --pull=never --build-arg "NODE_IMAGE=$BASE" --target build --tag "$IMAGE-build" "$1"
  b bud --layers --pull=never --build-arg "NODE_IMAGE=$BASE" --tag "$IMAGE" "$1"
  case $2 in
    docker-archive:*) b push --quiet "$IMAGE" "$2" ;;
    *)
      container=$(b from --pull=never "$IMAGE")
      cp -aT "$(b mount "$container")" "$2"
      b rm "$container"
      ;;
  esac
  b rmi --prune
} >&2
b inspect --type image "$IMAGE"
