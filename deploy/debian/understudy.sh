#!/bin/sh
# The compile cache must stay out of /usr.
export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE:-/var/cache/understudy}"
# Backups are verified with the server in redis-tools, unless another is installed.
export PATH="$PATH:/usr/lib/understudy/bin"
exec /usr/lib/understudy/deploy/understudy "$@"
