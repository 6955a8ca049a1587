# Takes a container's restart policy from its engine, and gives it back (docs/design/containers.md#restart-policies).
#
# The installer and the local host use this file too, so it borrows only from engine.sh.
#
# Reads: $record (container-record.sh), and $policies, a folder that outlasts a reboot. That has a file "ID POLICY" for
#   each container, under the container's name. The word "stopped" follows until the container has run as the unit's,
#   behind the word "unclear" if it was (unclear-containers.sh).

take_policy() { # ID NAME POLICY [WORDS]
  mkdir -p "$policies" && echo "$1 $3${4:+ $4}" >"$policies/$2" && ask_engine 3 update --restart=no "$1" >/dev/null
}
read_policy() { # ID NAME: $policy
  local saved_id _
  { read -r saved_id policy _ <"$policies/$2"; } 2>/dev/null && [ "$saved_id" = "$1" ]
}
confirm_policy() { # ID NAME
  ! grep -qs "^$1 .* stopped$" "$policies/$2" || sed -i 's/ stopped$//' "$policies/$2"
}
return_policy() { # ID NAME: $policy
  read_policy "$@" && ask_engine 3 update --restart="$policy" "$1" >/dev/null && rm -f "$policies/$2"
}

# For an uninstallation, and only for a unit that works on this node: at the next boot, the engine would start the
# container of any other beside its working copy. Prints a line for each container, and returns 0.
return_policies() {
  local id name doubt policy engine _
  { [ -e "$record/containers" ] && read -r engine <"$record/client"; } || return 0
  {
    flock -w 7 8 || :
    while read -r id _ name doubt _; do
      # An engine that refused the change still has the policy.
      { [ "$doubt" != restarts ] && read_policy "$id" "$name"; } || continue
      if return_policy "$id" "$name"; then
        echo "restored the restart policy $policy of the container $name"
      else
        echo "warning: the engine has not restored the restart policy of the container $name. Run: $engine update --restart=$policy $name"
      fi
    done <"$record/containers"
  } 8>>"$record/lock"
}
# Prints a line for each container that still exists without its policy, and returns 0.
tell_taken_policies() { # RECORD...
  local record name id policy engine _
  for name in $([ ! -d "$policies" ] || ls "$policies"); do
    read -r id policy _ <"$policies/$name" || continue
    for record; do
      { read -r engine <"$record/client"; } 2>/dev/null || continue
      [ "$(ask_engine 3 container inspect --format '{{.HostConfig.RestartPolicy.Name}}' "$id")" = no ] || continue
      echo "the container $name stays without its restart policy, so that the engine does not start it at a boot. If it is a database, or once its program should run on this node and on no other, run: $engine update --restart=$policy $name"
      break
    done
  done
}
