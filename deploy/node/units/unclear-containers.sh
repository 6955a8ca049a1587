# Follows the running containers that may be either a unit's program or a database, until the unit's stop shows which is
# which (docs/design/containers.md#unclear-containers).
#
# Only a systemd unit can be active without a process, so a local host has no such containers.
#
# Reads: $policies (restart-policies.sh), and $record (container-record.sh), whose file `seen` has a line
#   "ID NAME UPTIME" for each such container. The UPTIME is 0 unless it ran shortly before the unit's stop.

# Sets $unclear_file, which has a line "unclear NAME ID" for each. It outlasts a reboot, as their restart policies do.
# "$unclear_file.ever" also has the lines of those that have exited since.
find_unclear_file() { unclear_file=${policies:+${policies%/*}}/unclear-containers/${record##*/}; }
has_had_unclear() { find_unclear_file && { [ -e "$unclear_file" ] || [ -s "$record/seen" ]; }; }

# Sets $doubt to "KIND [NAME]", and returns 1 if there is none.
read_doubt() {
  local unclear_file
  find_unclear_file
  { read -r doubt <"$record/doubt" || read -r doubt <"$unclear_file"; } 2>/dev/null
}

forget_unclear() { ! has_had_unclear || rm -f "$unclear_file" "$unclear_file.ever" "$record/seen"; }

note_unclear() { # FOUND STATE UPTIME
  local unclear_file lines
  case $1 in *' unclear'*) find_unclear_file ;; *) has_had_unclear || return 0 ;; esac
  # A question from before the stop may be answered after it.
  [ "$2" = down ] || case $(active_state) in inactive | failed) return 0 ;; esac
  lines=$(printf '%s\n' "$1" | awk '$4 == "unclear" { print $4, $3, $1 }' | sort)
  if [ -z "$lines" ]; then
    rm -f "$unclear_file" "$unclear_file.ever"
  elif [ "$lines" != "$(cat "$unclear_file" 2>/dev/null)" ]; then
    # The number is limited, since each job without a name gets a new one.
    { cat "$unclear_file.ever" 2>/dev/null; echo "$lines"; } | awk '!has[$2]++ && ++n <= 100' | save_list "$unclear_file.ever"
    echo "$lines" | save_list "$unclear_file"
  fi
  [ "$2" != down ] || { rm -f "$record/seen"; return; }
  # An answer that was asked for just before the stop may already lack the program, so a line keeps its time for a
  # minute. A name that appears later is that of some job.
  { cat "$record/seen"; echo "$lines"; } 2>/dev/null | awk -v state="$2" -v now="$3" '
    $1 == "unclear" { if (!has_earlier || $2 in line) line[$2] = $3 " " $2 " " now; next }
    NF != 3 { next }
    state == "working" && $3 <= now - 60 { $3 = 0 }
    { line[$2] = $0; has_earlier += $3 > 0 }
    END { for (name in line) print line[name] }' >"$record/seen.new" && mv -f "$record/seen.new" "$record/seen"
}
save_list() { mkdir -p "${1%/*}" && cat >"$1.new" && sync -d "$1.new" && mv -f "$1.new" "$1"; } # FILE

# For a unit that is down. An unclear container that has exited may be the program, so it loses its restart policy like
# any stopped container of the unit. If the unit's own stop has ended it, or names it, it is the program, and the others
# are not.
settle_unclear() { # LISTED
  local unclear_file id name calls ended=''
  has_had_unclear || return 0
  for id in $({ cut -d' ' -f3 "$unclear_file"; cut -d' ' -f1 "$record/seen"; } 2>/dev/null | sort -u); do
    case $1 in *"$id@;@"*) continue ;; esac
    name=$(awk -v id="$id" '$1 == id && $3 > 0 { print "#had", $2 }' "$record/seen" 2>/dev/null)
    ended=$ended${name:+$name
}
    take_exited_policy "$id" || return 1
  done
  calls=$(awk -v task=stop_calls "$(container_owner)" "$record/declared")
  { [ -n "$ended" ] && [ -n "$calls" ] && [ "$(active_state)" = inactive ]; } || ended=$(exited_among "$calls")
  [ -z "$ended" ] || echo "$ended" >>"$record/history"
}
# Prints "#had NAME" for each exited container that a stop command names. container-owner.awk matches the running ones.
# One that has succeeded without ever being unclear is some job.
exited_among() { # CALLS
  local name
  for name in $(printf '%s\n' "$1" | grep -v '^compose ' | cut -d' ' -f3- | tr ' ' '\n' | grep -Ex '[A-Za-z][A-Za-z0-9_.-]*'); do
    case $(ask_engine 3 container inspect --format '{{.State.Running}} {{.State.ExitCode}}' "$name") in
      'false 0') ! grep -Fqs " $name " "$unclear_file.ever" || echo "#had $name" ;;
      false*) echo "#had $name" ;;
    esac
  done
}
# Returns 1 if the container may still have its policy. One that has been removed has none.
take_exited_policy() { # ID
  local listed
  listed=$(list_containers 3 --all --filter "id=$1") || return 1
  listed=$(printf '#container %s\n' "$listed" | awk -v task=policy "$(container_owner)")
  [ -z "$listed" ] || take_policy "$1" $listed 'unclear stopped'
}

# Prints why the unit's stop is no proof, and the way out.
tell_unclear() {
  local unclear_file names engine _
  find_unclear_file
  names=$(awk '{ printf "%s%s", (NR > 1 ? ", " : ""), $2 }' "$unclear_file")
  read -r engine _ <"$record/client"
  echo "it is unclear which container is its program. Still running: $names. Add the line ExecStop=-$engine stop NAME to that unit on every node, with the name of the program's container. Then run systemctl daemon-reload on each"
}
