# Serves many commands over one SSH channel.

# One line, checked as a forced command is. Split at spaces and never evaluated.
is_plain() { case $1 in *[!A-Za-z0-9_.:@/\\,=+%\ -]*) return 1 ;; esac; }
run_line() { # LINE
  is_plain "$1" || {
    printf '%s\n' "$protocol"
    bad 'the command has characters that are not allowed'
  }
  set -- $1
  [ "${1-}" != understudy-node ] || shift
  [ "${1-}" != serve ] || serve
  main "$@"
}

# The file that this shell runs: node install puts another one in its place. /proc is the real one, also in tests.
find_own_file() {
  set +f
  for own_file in "/proc/$$/fd"/*; do
    [ ! "$own_file" -ef "$0" ] || break
  done
  set -f
}
is_current() { [ "$own_file" -ef "$0" ]; }

# After a cut of the network, sshd may keep the connection for hours. So the channel ends when no look comes for 20 s.
# URG has no effect before its trap is set, so none can come too early.
end_when_silent() { # PARENT
  local heard
  # By exec: otherwise the shell keeps a copy of stdout, and with it the channel open.
  exec </dev/null >/dev/null 2>&1
  heard=yes
  trap 'heard=yes' URG
  trap 'kill $!; exit 0' TERM
  while [ $heard = yes ]; do
    heard=no
    sleep 20 &
    # A signal ends wait, but not the sleep.
    while kill -0 $! 2>/dev/null; do wait $!; done
    # If it ended between two waits, the shell still remembers it.
    wait
  done
  ! is_child self "$1" || kill "$1"
}

# Answers the controller's looks, one a second, without a call of sudo for each: sudo-rs would log them all. Orders for
# which clients and programs wait come here, too. A line on stdin is "NUMBER observe …"; the answer is the usual reply and
# then "end NUMBER". An order runs in a subshell, so it leaves no lock behind. When anything is wrong, this ends
# without an answer, and the controller runs a command instead. Only an installed script does this: of one that is piped,
# the whole text would stay in the list of processes, where pgrep -f finds every word of it.
serve() {
  local group='' own_file statfs channel_mark="$root/run/understudy/.probed-$$"
  raise_priority
  cd / || exit 1
  find_own_file
  remove_stale_marks
  if can_measure; then
    # A background job would read /dev/null.
    ({ measure_each_line <&3 & } 3<&0) | serve_until_end
  else
    statfs=''
    serve_until_end
  fi
  rm -f "$channel_mark" "$channel_mark.now"
  exit 0
}
# A channel that was killed has left its own.
remove_stale_marks() {
  local file pid
  set +f
  set -- "${channel_mark%-*}"-*
  set -f
  for file; do
    pid=${file##*-}
    [ ! -e "$file" ] || [ -e "/proc/${pid%.now}" ] || rm -f "$file"
  done
}
# A probe that is refused ends its subshell with status 0.
serve_until_end() { while (serve_lines); do :; done; }
serve_lines() {
  local silence number line reply self
  read -r self _ </proc/self/stat
  end_when_silent "$self" &
  silence=$!
  trap 'kill "$silence"' EXIT
  while { [ -z "$statfs" ] || read -r measured_free; } && IFS= read -r line && is_current && kill -URG "$silence"; do
    number=${line%% *}
    line=${line#* }
    is_number "$number" || break
    case $line in
      'observe '*) ! is_plain "$line" || { serve_probe "$number" $line </dev/null && continue; } || break ;;
      'role-at-start '* | 'clock '*) ;;
      'start '* | 'stop '* | 'begin-stop '* | 'start-redis '* | 'stop-redis '* | 'expect-address '* | 'allow-stop '*) ;;
      *) break ;;
    esac
    reply=$(run_line "$line" </dev/null) || break
    # This subshell outlives a script that was killed.
    [ -e "$own_file" ] || break
    printf '%s\nend %s\n' "$reply" "$number" || break
  done
  exit 1
}
serve_probe() { # NUMBER observe GROUP WORD...
  local unsent="$protocol$newline" closing="end $1$newline"
  shift 2
  # The renewal comes before the lasting facts, and needs the group's folders.
  { [ -n "$group" ] && [ "$group" = "${1-}" ]; } || enter_group "${1-}"
  observe keep_lasting_facts "$@"
  send_verdict 'done'
}
