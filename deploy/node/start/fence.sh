# The values of the write fence. reconcilers/facts/closed-to-writes.ts has the same table, and says what they mean.
# shellcheck disable=SC2034 # No script needs all of them.
fence_off=0 fenced=1 closed_by_watchdog=1000 closed_by_controller=1001 closed_at_start=1002

ask_fence() { ask_redis config get min-replicas-to-write; }
read_fence() { setting min-replicas-to-write; } # $value
set_fence() { ask_redis config set min-replicas-to-write "$1"; } # VALUE
# Prints the value with which a node of the recorded $fence accepts writes.
open_value() { echo $((fence > 0)); }
