#!/bin/bash
# Usage: engine.sh images.sh FOLDER COMMAND... Gives the engine the images of docs/docker.md, and runs the command.
# FOLDER has the controller's images. The others stand in for the official ones, with their users, folders and commands.
set -eu
cache=$(cd "$(dirname "$0")/../../../.cache" && pwd)

# Imports an image with BusyBox, a user and the programs. Returns 0, or exits.
stand_in() { # IMAGE USER INSTRUCTION PROGRAM...
  local image=$1 user=$2 instruction=$3 root
  shift 3
  root=$(mktemp -d -p /run)
  chmod 755 "$root"
  mkdir -p "$root"/{bin,etc,lib} && install -d -o 999 -g 999 "$root/data"
  printf 'root:x:0:0::/:/bin/sh\n%s:x:999:999::/data:/bin/sh\n' "$user" >"$root/etc/passwd"
  cp -L "$(command -v busybox)" "$@" "$root/bin"
  LD_LIBRARY_PATH=$cache/debian/usr/lib/$(uname -m)-linux-gnu ldd "$(command -v busybox)" "$@" 2>/dev/null >"$root/libraries" || :
  grep -oP '=> \K/\S+' "$root/libraries" | while read -r file; do cp -L "$file" "$root/lib"; done
  grep -oP '^\s+\K/\S+' "$root/libraries" | sort -u | xargs cp -L --parents -t "$root"
  busybox --list | grep -vx busybox | xargs -I{} ln -s busybox "$root/bin/{}"
  tar -C "$root" -c . | docker import -c 'WORKDIR /data' -c 'ENV PATH=/bin' -c "$instruction" - "$image" >/dev/null
  rm -r "$root"
}

for archive in "$1"/*.tar; do docker load --quiet --input "$archive" >/dev/null; done
stand_in redis:8-alpine redis 'CMD ["redis-server"]' "$cache"/conda/redis-8/bin/redis-{server,cli}
# Redis 8's entry point adds its modules to the command line. This one only has a name.
mkdir -p /run/additions/modules
gcc -shared -fPIC -nostdlib -o /run/additions/modules/json.so -x c - <<'C'
int RedisModule_OnLoad(int (**context)(const char *, void *)) {
  int (*is_busy)(const char *);
  void (*set_name)(void *, const char *, int, int);
  (*context)("RedisModule_IsModuleNameBusy", &is_busy);
  (*context)("RedisModule_SetModuleAttribs", &set_name);
  return is_busy("json") ? 1 : (set_name(context, "json", 1, 1), 0);
}
C
cat >/run/additions/entry.sh <<'SH'
[ "$1" != redis-server ] || set -- "$@" --loadmodule /modules/json.so
exec "$@"
SH
printf '%s\n' 'FROM redis:8-alpine' 'COPY . /' 'ENTRYPOINT ["sh", "/entry.sh"]' 'CMD ["redis-server"]' \
  >/run/additions/Dockerfile
docker build --quiet --tag redis:8-alpine /run/additions >/dev/null
stand_in haproxy:lts-alpine haproxy 'CMD ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]' \
  "$cache/debian/usr/sbin/haproxy"
shift
exec "$@"
