# Delays a stop of Redis until the other nodes are ready for it.

# systemd runs this before it stops Redis: at a shutdown, a reboot, an upgrade of Redis's package (node install makes the
# unit). The next look tells the controller, which answers with allow-stop: once another node has taken over from the primary, and
# once the primary takes writes without this replica. What is said here stands in the journal of understudy-handover-GROUP.
await_successor() {
  local redis_unit hold absence end why seen last answer redis_host redis_port
  [ ! -e "$run/fencing" ] && [ ! -s "$run/stopped-redis" ] || return 0
  redis_unit=$(sed -n 's/^redis-unit //p' "$root/etc/understudy/$group.conf")
  hold=$(sed -n 's/^hold //p' "$root/etc/understudy/$group.conf")
  ask_here "$redis_unit" || return 0
  # In hundredths of a second: how long a controller may be away.
  absence=500
  case $answer in
    *role:slave*master_link_status:up*) absence=200 ;;
    '' | *role:slave*) return 0 ;;
  esac
  # shutdown +5 puts it there in advance, and then the controller could not log in.
  rm -f "$root/run/nologin"
  mkdir -p "$run" && uptime_now && hundredths "$up" || return 0
  end=$((hundredths + ${hold:-30} * 100))
  { replace "$run/leaving-seen" "$up" && replace "$run/leaving" "$up"; } || return 0
  echo "Redis is about to stop here. The other nodes get ready for that first, which may take ${hold:-30} s at most."
  why='The controller lets Redis stop now.'
  while [ -e "$run/leaving" ]; do
    sleep 0.05
    read -r last <"$run/leaving-seen" && hundredths "$last"
    seen=$hundredths
    uptime_now
    hundredths "$up"
    if [ "$hundredths" -ge "$end" ]; then
      why="The other nodes did not get ready within ${hold:-30} s, so Redis stops now. To see why, run on the controller: understudy status"
    elif [ $((hundredths - seen)) -ge $absence ]; then
      why="No controller has looked at this node for ${absence%00} s, so Redis stops now. If it was the primary, no other node takes over before a controller runs."
    else
      continue
    fi
    break
  done
  echo "$why"
  # Until Redis starts again, or for a minute, no other node relies on this one.
  hundredths "$up"
  replace "$run/stopping" $((hundredths / 100 + 60))
  rm -f "$run/leaving" "$run/leaving-seen"
}
# leaving waits: Redis waits for the others. leaving goes: it stops now.
tell_leaving() {
  local last
  if [ -e "$run/leaving" ]; then
    replace "$run/leaving-seen" "$up"
    ended="${ended}leaving waits$newline"
  elif [ -r "$run/stopping" ] && read -r last <"$run/stopping" && is_before "$up" "$last"; then
    ended="${ended}leaving goes$newline"
  fi
}
