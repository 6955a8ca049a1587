#!/bin/sh
# The controller's entry point in compose.yaml. It carries the running group over a change of the variables.
# No -e: a full volume must not keep the controller from starting.
set -u

# The nodes accept only the previous password until the controller has given them the new one. So the volume keeps the
# last two values of REDIS_PASSWORD, a line each. A FORMER_REDIS_PASSWORD that the user has set comes first.
remember_password() {
  last=$(head -n 1 /data/passwords 2>/dev/null) || last=$REDIS_PASSWORD
  if [ ! -f /data/passwords ] || [ "$last" != "$REDIS_PASSWORD" ]; then
    (umask 077 && printf '%s\n' "$REDIS_PASSWORD" "$last" >/data/passwords.new) &&
      sync /data/passwords.new && mv /data/passwords.new /data/passwords
  else
    last=$(tail -n 1 /data/passwords)
  fi
  [ "$FORMER_REDIS_PASSWORD" != "$REDIS_PASSWORD" ] || FORMER_REDIS_PASSWORD=$last
}

# The groups of /groups stay in force until a commit replaces them, so a fetch that fails drops none.
copy_groups() {
  if [ -z "$UNDERSTUDY_GIT" ]; then
    [ ! -d /data/groups ] || mv /data/groups "/data/groups.$(date +%s)"
  elif [ ! -d /data/groups ]; then
    mkdir /data/groups && cp -RL /groups/* /data/groups
  fi
}

if [ "${1:-}" = run ]; then
  remember_password
  copy_groups
fi
exec understudy "$@"
