#!/bin/sh
# The understudy command in the controller's container of compose.yaml, also for `docker compose exec`.
# It supplies the generated password, and carries the running group over a change of UNDERSTUDY_GIT.
# No -e: a full volume must not keep the controller from starting.
set -u

# The groups of /groups stay in force until a commit replaces them, so a fetch that fails drops none.
copy_groups() {
  if [ -z "$UNDERSTUDY_GIT" ]; then
    [ ! -d /data/groups ] || mv /data/groups "/data/groups.$(date +%s)"
  elif [ ! -d /data/groups ]; then
    mkdir /data/groups && cp -RL /groups/* /data/groups
  fi
}

# Without the file, Docker starts the container again until the permissions service has written it.
REDIS_PASSWORD=${REDIS_PASSWORD:-$(cat /password/redis)} || exit
export REDIS_PASSWORD
[ "${1:-}" != run ] || copy_groups
exec /usr/local/bin/understudy "$@"
