# shellcheck shell=bash
# Reads a table of stages and runs single ones, for .ci/proof and .ci/soak. A row is: NAME KIND MINUTES COMMAND.
# MINUTES is the usual duration on two cores. A stage that takes three times as long, plus five minutes, has hung.
# The indented lines below a row list its inputs, which test/support/gate reads.

declare -a stages=()
declare -A kind_of=() minutes_of=() command_of=()
# The running stages, by the pid of their `timeout`.
declare -A running=() begun_at=()

usage_error() {
  echo "$*" >&2
  exit 2
}

# Fills `stages` with the rows that the names or kinds select, or with all of them.
read_stages() { # TABLE [NAME|KIND]...
  local table=$1 name kind minutes command known=''
  shift
  while read -r name kind minutes command; do
    known+=" $name"
    kind_of[$name]=$kind minutes_of[$name]=$minutes command_of[$name]=$command
    if [[ $# = 0 || " $* " = *" $name "* || " $* " = *" $kind "* ]]; then stages+=("$name"); fi
  done < <(grep '^[^#[:space:]]' "$table")
  for name in "$@"; do
    [[ "$known ${kind_of[*]} " = *" $name "* ]] ||
      usage_error "$table has no stage $name. Choose from:$known. Or name a kind: $(printf '%s\n' "${kind_of[@]}" | sort -u | xargs)."
  done
}

list_stage() { printf '%-20s %-9s %3s min  %s\n' "$1" "${kind_of[$1]}" "${minutes_of[$1]}" "${command_of[$1]}"; }

hung_after() { echo $(((${minutes_of[$1]} * 3 + 5) * 60)); }

start_stage() { # NAME LOG SECONDS [WRAPPER]
  echo "$1: started, usually ${minutes_of[$1]} min, log in $2" >&2
  UNDERSTUDY_LAB=ci-$1 PATH=$PWD/node_modules/.bin:$PATH:$PWD/.cache/bin \
    "${@:4}" timeout --kill-after 60 "$3" bash -ec "${command_of[$1]}" </dev/null >"$2" 2>&1 &
  running[$!]=$1 begun_at[$1]=$SECONDS
}

# Waits for the next stage to exit. Sets `ended` to its name, and `code` and `took` (s).
# shellcheck disable=SC2034
await_stage() {
  local pid
  while :; do
    # Polled, because `wait -n` does not see a job that exited before it was called.
    for pid in "${!running[@]}"; do kill -0 "$pid" 2>/dev/null || break 2; done
    sleep 0.2
  done
  code=0
  wait "$pid" || code=$?
  ended=${running[$pid]}
  took=$((SECONDS - ${begun_at[$ended]}))
  unset "running[$pid]"
}

# `timeout` passes the signal on to everything that its stage started.
stop_stages() {
  [ ${#running[@]} != 0 ] || return 0
  kill "${!running[@]}" 2>/dev/null || :
  echo "Stopping ${running[*]}." >&2 || :
  wait
  running=()
}

trap 'stop_stages; exit 129' HUP
trap 'stop_stages; exit 130' INT
trap 'stop_stages; exit 143' TERM
