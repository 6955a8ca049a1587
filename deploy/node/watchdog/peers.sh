# Tells the group's own replicas from others, for the watchdog.

# Where each peer's Redis comes from when it replicates: a machine with two addresses may use the one that the spec
# does not have. "PEER ADDRESS" in $run/origins.
learn_origins() {
  local link others peer line
  for peer in $(IFS=,; echo $peers); do
    { [ "$peer" != - ] && has_time $slow_work_margin; } || return 0
    link=$(ask_peer "$peer" client list type master)
    case $link in *' laddr='*) ;; *) continue ;; esac
    link=${link#* laddr=}
    link=${link%% *}
    link=${link%:*}
    link=${link#"["}
    others=''
    [ ! -r "$run/origins" ] || while read -r line; do
      [ "${line% *}" = "$peer" ] || others=$others$line$newline
    done <"$run/origins"
    note origins "$others$peer ${link%"]"}"
  done
}
ask_peer() { # HOST:PORT COMMAND...
  # TLS, the login and the command take five round trips.
  local redis_host="${1%:*}" redis_port="${1##*:}" redis_seconds="${peer_seconds:-2}"
  shift
  ask_redis "$@"
}

# The addresses behind the peers' names, in $run/addresses.
learn_addresses() {
  local names found peer
  names=''
  for peer in $(IFS=,; echo $peers); do
    case ${peer%:*} in *[!0-9.]*) names="$names ${peer%:*}" ;; esac
  done
  [ -n "$names" ] || return 0
  if found=$(within 1 getent ahosts $names) || [ ! -s "$run/addresses" ]; then note addresses "$found"; fi
}

is_peer() { # IP PORT
  local rest peer line address
  rest=$peers,
  while [ -n "$rest" ]; do
    peer=${rest%%,*}
    rest=${rest#*,}
    [ "${peer##*:}" = "$2" ] || continue
    [ "${peer%:*}" != "$1" ] || return 0
    [ ! -r "$run/origins" ] || while read -r line; do [ "$line" != "$peer $1" ] || return 0; done <"$run/origins"
    case ${peer%:*} in *[!0-9.]*) ;; *) continue ;; esac
    [ ! -r "$run/addresses" ] || while read -r address _; do [ "$address" != "$1" ] || return 0; done <"$run/addresses"
  done
  return 1
}
