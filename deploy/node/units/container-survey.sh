# Tells the survey which containers run on this machine, and which services have started them.
#
# It borrows from containers.sh and the parts that container-record.sh names. The engines are only read, and the records
# are temporary. The caller must have turned off globbing with `set -f`.
#
# Reads: $root.

# Prints "container ID NAME CGROUP ADDRESS..." for each running container, and "owner ID UNIT" for each unit that has
# started one. The operator's UNITs come first, since the search ends early on a host that is too slow for the survey.
container_owners() { # REDISUNIT PORT UNIT...
  local records record group_redis unit deadline
  runs_process containerd-shim || runs_process conmon || return 0
  deadline=$(($(date +%s) + 15))
  records=$(mktemp -d) || return 0
  find_engine_path
  expect_redis "$1" "$2" network
  shift 2
  # Docker would start for the call, and Podman would create its storage.
  ! runs_process dockerd || tell_all_containers docker
  ! runs_process conmon || tell_all_containers podman
  for unit in "$@" $(systemctl list-units --type=service --state=active,activating --plain --no-legend | cut -d' ' -f1); do
    [ "$(date +%s)" -lt $deadline ] || break
    record=$records/$unit
    [ -d "$record" ] || tell_own_containers "$unit"
  done
  rm -rf "$records"
}
runs_process() ( # NAME
  set +f
  grep -qs "^$1" "$root"/proc/[0-9]*/comm
)

tell_all_containers() { # ENGINE
  local record="$records/$1" ids
  { open_record && save_client "$1" '' </dev/null && ids=$(ask_engine 3 ps --quiet --no-trunc); } || return 0
  describe_containers $ids
}
tell_own_containers() { # UNIT
  local listed owned id
  { note_service "$1" && [ -e "$record/client" ] && ! is_remote_engine && listed=$(list_containers); } || return 0
  # A timer's job may restart containers that are not its own, so only its clients count.
  case $(systemctl show -P TriggeredBy -- "$1") in *.timer*) rm -f "$record/declared" ;; esac
  # A fifth field is an exec session in somebody else's container.
  owned=$(match_containers "$listed" "$(cat "$record/clients" 2>/dev/null)" working |
    awk '!/^#/ && NF == 4 && $4 != "group-redis" && $4 != "unclear" { print $1 }')
  # The unit may have an engine of its own, as without root.
  describe_containers $owned
  for id in $owned; do printf 'owner %s %s\n' "$id" "$1"; done
}

describe_containers() { # ID...
  local id name pid addresses place
  [ $# -gt 0 ] || return 0
  ask_engine 3 container inspect --format \
    '{{.ID}} {{.Name}} {{.State.Pid}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}' "$@" |
    while read -r id name pid addresses; do
      place=$(sed -n 's/^\(0::\|1:name=systemd:\)//p' "$root/proc/$pid/cgroup" 2>/dev/null | head -n 1)
      printf 'container %s %s %s%s\n' "$id" "${name#/}" "${place:-/}" "${addresses:+ $addresses}"
    done
}
