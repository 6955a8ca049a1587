#!/bin/sh
# Made by understudy-node-install. Waits until this node is primary, then runs the program.
[ "$1" != -- ] || shift
cat "${UNDERSTUDY_GATE:-/dev/null}" >/dev/null || exit 1
exec "$@"
