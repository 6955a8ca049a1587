# Admits replicas while no controller runs, and only with proof by history (docs/design/start-hook.md).

history_name='understudy-history:'

field() { # NAME: $value, from the INFO reply in $info
  case $info in *"$newline$1:"*) value=${info#*"$newline$1:"} ;; *) value='' && return 1 ;; esac
  value=${value%%"$cr"*}
}

# Only a primary adds to its replication ID, so a replica with that ID has nothing that the primary lacks.
is_behind() { # HOST:PORT ID...
  local info value address="$1" id
  shift
  info=$(ask_peer "$address" info replication) && field role && [ "$value" = slave ] && field master_replid || return 1
  for id; do [ "$id" != "$value" ] || return 0; done
  # It may have restarted too (show_history).
  field master_link_status && [ "$value" = down ] && info=$(ask_peer "$address" client list type normal) || return 1
  for id; do case $info in *" name=$history_name$id "*) return 0 ;; esac; done
  return 1
}

readmit_replicas() { # [ID]: an earlier replication ID, of which this server has every write. Needs read_record.
  local info value users peer user
  info=$(ask_redis info replication) && field role && [ "$value" = master ] && field master_replid || return 0
  users=$(ask_redis acl list) || return 0
  for peer in $(IFS=,; echo $named_peers); do
    user=$guard_prefix${peer%%=*}
    case $newline$users in *"${newline}user $user on "*) continue ;; esac
    { [ "$peer" != - ] && is_behind "${peer#*=}" "$value" $1; } || continue
    # As defineUser in controller/adapters/redis/guard/guard-users.ts. The password goes by stdin, since arguments are public.
    password_rule '' | ask_redis -x acl setuser "$user" reset resetchannels -@all +psync +sync +replconf +ping >/dev/null &&
      [ "$(password_rule "$(mark_of "$user")" | ask_redis -x acl setuser "$user" on)" = OK ] &&
      echo "Admitted ${peer%%=*} without a controller: Redis here has every write that it has."
  done
  return 0
}
password_rule() { # MARK
  local password=''
  { read -r _ && IFS= read -r password; } <"$login_folder/login"
  printf '>%s' "$1${password:-$placeholder}"
}

# For the watchdog of a primary without replicas: ACL LOAD drops all admissions. It runs in the background, at most every
# 2 s, so that it cannot delay the end of the lease.
readmit_in_background() {
  [ -e "$lib/start/record" ] && hundredths "$up" && [ "$hundredths" -ge "$readmit_at" ] || return 0
  readmit_at=$((hundredths + 200))
  detach readmit_unless_controlled
}
readmit_unless_controlled() {
  local limiter="${gnu}timeout -k 1" redis_seconds=1 login_folder="$lib/start"
  read_record && [ "$own_user" != - ] && ! controller_asks && readmit_replicas ''
}
