#!/bin/sh
# Runs as root in this folder before the other services of compose.yaml start. Their volumes are below /volumes.
set -eu

# The other containers have users of their own, who cannot read a clone made with a umask of 077.
chmod a+rX groups groups/*.y*ml haproxy.cfg || :
chmod a+rx start-controller.sh || :

# The password that the servers already have, which their clients use: the controller's latest, or else their first.
password_in_use() {
  {
    sed -n '/"redis-a:6379"/s/.*"passwords":\["\([^"]*\)".*/\1\n/p' /volumes/controller/passwords-* || :
    sed -n 's/^requirepass "\(.*\)"$/\1/p' /volumes/redis-?/redis.conf || :
  } 2>/dev/null | head -n 1
}

store_password() {
  stored=$(cat /password/redis 2>/dev/null || :)
  password=${REDIS_PASSWORD:-${stored:-$(password_in_use)}}
  [ -n "$password" ] || password=$(od -An -N32 -tx1 /dev/urandom | tr -d ' \n')
  : "${password:?could not be generated. Set REDIS_PASSWORD in .env.}"
  if [ "$password" != "$stored" ]; then
    # Redis and the controller are different users. No other container mounts this volume.
    (umask 022 && printf '%s\n' "$password" >/password/next)
    sync /password/next
    mv /password/next /password/redis
  fi
  echo 'To see the password of Redis, run: docker compose exec controller cat /password/redis'
  [ "$password" != only-for-a-trial ] ||
    echo 'Warning: that password is published. It was kept for your clients. To replace it, see docs/docker.md#a-new-password.'
}

# Whether a server keeps its data in snapshots only. One without any persistence is a cache.
has_snapshots_only() { # FOLDER
  if [ ! -s "$1/redis.conf" ]; then
    [ -e "$1/dump.rdb" ]
  elif grep -qx -e 'appendonly yes' -e 'save ""' "$1/redis.conf"; then
    return 1
  fi
}

# The group's file does not ship with this setting: after a git pull, the controller that still runs would read it,
# and that one may save the setting before the AOF is complete.
ask_for_aof() {
  group=groups/trial.yaml setting='appendonly: "yes"'
  if [ -f $group ] && ! grep -q appendonly $group; then
    if grep -q '^    config:' $group; then
      sed -i -e "s/^    config: *{/& $setting,/" -e "/^    config:\$/{n;s/^      [a-z]/      $setting\\n&/;}" $group || :
    else
      sed -i "s/^  redis:\$/&\\n    config: { $setting }/" $group || :
    fi
  fi
  grep -qs appendonly $group && [ -z "${UNDERSTUDY_GIT:-}" ] ||
    echo "Redis has no AOF, so a power cut loses the writes since its last snapshot. In your group's spec.redis.config, set $setting."
}

store_password
if has_snapshots_only /volumes/redis-a || has_snapshots_only /volumes/redis-b; then ask_for_aof; fi
