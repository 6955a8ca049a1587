# Asks a unit's container engine, as the unit's own client would: as its user, and at its socket.
#
# The local host runs this file without the node script (container-record.sh).
#
# Reads: $root; $record, the unit's folder, in which the file `client` has the lines "ENGINE OPTION...",
#   "UID GID GROUPS" and "NAME=VALUE"; and $engine_path, the PATH in which the client is found.

# Only these select an engine. Others with the same prefixes may hold secrets.
engine_variables='HOME|XDG_(RUNTIME_DIR|CONFIG_HOME|DATA_HOME)|DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS|TLS_VERIFY|API_VERSION)'
engine_variables="^($engine_variables|CONTAINER_(HOST|CONNECTION|SSHKEY)|CONTAINERS_(STORAGE_)?CONF(_OVERRIDE)?|CONTAINERD_(ADDRESS|NAMESPACE))="

has_engine() {
  local folder name
  for folder in usr/bin usr/local/bin snap/bin; do
    for name in docker podman nerdctl; do [ ! -x "$root/$folder/$name" ] || return 0; done
  done
  return 1
}
# On a node. Podman needs the helpers in sbin.
find_engine_path() {
  engine_path=$root/usr/local/sbin:$root/usr/local/bin:$root/usr/sbin:$root/usr/bin:$root/sbin:$root/bin:$root/snap/bin
}

# Sets $engine if a process of that name is an engine's client. conmon is Podman's monitor of one container.
engine_of() { # NAME
  case $1 in
    docker | docker-compose) engine=docker ;;
    podman | podman-compose | podman-remote | conmon) engine=podman ;;
    nerdctl) engine=nerdctl ;;
    *) return 1 ;;
  esac
}

# Writes the file `client`. The environment is on standard input, a variable to a line.
save_client() { # ENGINE IDS ARGUMENT...
  local call="$1" ids="$2" draft
  shift 2
  # Of the options before the verb, these choose the engine.
  while [ $# -gt 1 ]; do
    case ${1%%=*} in
      -H | --host | -c | --context | --config | --url | --connection | --root | --runroot | -n | --namespace)
        case $1 in *=*) call="$call $1" ;; *) call="$call $1 $2" && shift ;; esac
        ;;
      -*) ;;
      *) break ;;
    esac
    shift
  done
  # A stop and a probe may write at once.
  draft=$(mktemp "$record/client.XXXXXX") || return 1
  { printf '%s\n' "$call" "$ids" && { grep -E "$engine_variables" || :; }; } >"$draft" && mv -f "$draft" "$record/client"
}
ids_of() { # PID: prints "UID GID GROUPS"
  awk '/^[UG]id:/ { printf "%s ", $3 } /^Groups:/ { for (i = 2; i <= NF; i++) printf "%s%s", (i > 2 ? "," : ""), $i }' \
    "$root/proc/$1/status"
}
# Prints the same for a unit's User=, Group= and SupplementaryGroups=. An unknown user or group counts as nobody.
ids_named() { # USER GROUP SUPPLEMENTARY...
  local user="$1" primary="$2" uid=0 gid=0 others='' name
  shift 2
  if [ -n "$user" ]; then
    uid=$(id -u -- "$user") || case $user in *[!0-9]*) uid=65534 ;; *) uid=$user ;; esac
    gid=$(id -g -- "$user") || gid=65534
    others=$(id -G -- "$user" | tr ' ' ,)
  fi
  [ -z "$primary" ] || gid=$(group_id "$primary")
  for name; do others=${others:+$others,}$(group_id "$name"); done
  echo "$uid $gid $others"
} 2>/dev/null
group_id() { # GROUP
  case $1 in *[!0-9]*) getent group "$1" | cut -d: -f3 | grep . || echo 65534 ;; *) echo "$1" ;; esac
}

# The unit chooses the socket and the configuration, so the client gets no more rights than the unit has.
ask_engine() { # SECONDS ARGUMENT...
  local seconds="$1" call uid gid others
  shift
  {
    read -r call && read -r uid gid others || return 1
    # The variables are the rest of the file. As arguments they would show in the process list.
    # shellcheck disable=SC2016
    set -- env -i PATH="$engine_path" /bin/sh -c \
      'while IFS= read -r variable; do export "$variable"; done; exec "$@" </dev/null' sh $call "$@"
    [ -z "$uid" ] || [ "$uid" = "$(id -u)" ] || set -- setpriv --reuid="$uid" --regid="$gid" --groups="${others:-$gid}" "$@"
    (cd / && exec timeout -s KILL "$seconds" "$@") 7>&- 8>&- 9>&-
  } <"$record/client"
} 2>/dev/null

# Prints a line for each running container, or each that the options of `ps` select, with the fields that
# container-owner.awk reads. Returns 137 if the engine hangs.
list_containers() { # [SECONDS OPTION...]
  local seconds="${1:-3}" ids listed _
  [ $# = 0 ] || shift
  # The second command fails if a container is removed between the two.
  for _ in 1 2 3; do
    ids=$(ask_engine "$seconds" ps --quiet --no-trunc "$@") || return
    [ -n "$ids" ] || return 0
    listed=$(inspect_containers "$seconds" $ids)
    case $? in 0) printf '%s\n' "$listed" && return 0 ;; 137) return 137 ;; esac
  done
  return 1
}
inspect_containers() { # SECONDS ID...
  local seconds="$1" format='' field
  shift
  for field in .ID .Name .State.Pid .HostConfig.RestartPolicy.Name 'json .Created' 'json .State.StartedAt' .Config.Image \
    'json .Config.Cmd' 'json .Config.Env' 'json .HostConfig.Binds' 'json .ExecIDs' .Path; do
    format="$format{{$field}}@;@"
  done
  for field in project project.working_dir project.config_files service oneoff; do
    format="$format{{index .Config.Labels \"com.docker.compose.$field\"}}@;@"
  done
  format="$format{{json .NetworkSettings.Ports}}@;@{{.HostConfig.RestartPolicy.MaximumRetryCount}}@;@"
  format="$format{{json .HostConfig.PortBindings}}@;@"
  ask_engine "$seconds" container inspect --format "$format" "$@"
}

# Prints what this machine's processes show about the LISTED containers, for container-owner.awk.
describe_processes() { # LISTED
  local id pid
  printf '%s\n' "$1" | awk -F '@;@' 'NF > 3 { print $1, $3 }' | while read -r id pid; do
    if ! is_container_process "$pid" "$id"; then
      echo "#elsewhere $id"
    elif grep -Fq "/${record##*/}.slice/" "$root/proc/$pid/cgroup"; then
      echo "#in-slice $id"
    fi
  done
} 2>/dev/null

# True if the engine confirms that none of the containers has UNDERSTUDY_GATE. Compose creates a project's containers
# before it starts the first, so the program may be one that does not run yet.
lack_gate_variable() { # ID...
  local label=com.docker.compose.project project more shown
  shown=$(ask_engine 3 container inspect --format "{{index .Config.Labels \"$label\"}}" "$@") || return 1
  for project in $(printf '%s\n' "$shown" | grep -Ex '[a-z0-9_-]+' | sort -u); do
    more=$(ask_engine 3 ps --all --quiet --filter "label=$label=$project") || return 1
    set -- "$@" $more
  done
  shown=$(ask_engine 3 container inspect --format '{{json .Config.Env}}' "$@") || return 1
  case $shown in *\"UNDERSTUDY_GATE=/*) return 1 ;; esac
}

is_remote_engine() { grep -Eq '(tcp|ssh)://' "$record/client"; }
# True if the engine is on this machine, and no container runs there: each has a shim or a conmon.
has_no_containers() {
  ! is_remote_engine && ! grep -Eq -- '-(c|context|connection)[ =]|_CONTEXT=|_CONNECTION=' "$record/client" || return 1
  set +f
  set -- "$root"/proc/[0-9]*/comm
  set -f
  ! grep -Eqs '^(containerd-shim|conmon)' "$@"
}
