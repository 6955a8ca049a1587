#!/bin/sh
# The controller's entry point in compose.yaml. It carries the running group over a change of UNDERSTUDY_GIT.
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

[ "${1:-}" != run ] || copy_groups
exec understudy "$@"
