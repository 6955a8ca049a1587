# Follows a lease that is being renewed, without starting processes for each check.
#
# Two timers and a redis-cli write to one pipe. Each timer causes a check before the renewal can run out, so either may hang,
# and so may Redis. Anything unusual ends the rest, and loop.sh takes over while the lease still lasts.

# Fails if it has not begun.
rest() {
  [ -x "$root/bin/bash" ] && may_rest || return 1
  hundredths "$up"
  # shellcheck disable=SC2046
  set -- $( (start_sources &) | follow_sources "$hundredths")
  # A change of primary ends the rest, and needs the CPU more than the lookups do.
  uptime_now
  hundredths "$up"
  [ $learn_at -gt $((hundredths + 200)) ] || learn_at=$((hundredths + 200))
  [ $# -ge 2 ] || { recall_extension && return; }
  extended_to=$1 sampled_id=$2
  shift 2
  samples=$*
}
may_rest() {
  local current
  { read -r current _ <"$run/terms"; } 2>/dev/null && [ "$current" = "$terms" ] || return 1
  [ ! -e "$run/refusing" ] && has_time $rest_margin
}

# They end when nobody reads them any more.
start_sources() {
  local limiter=instead self
  exec </dev/null 2>/dev/null 3>&1
  read -r self _ </proc/self/stat
  trap '' PIPE
  ask_every_second | ask_redis &
  while /bin/sleep 3 && echo tick; do :; done
  echo ended
  ! is_child $! "$self" || kill -s KILL $!
}
# bash can wait without starting a process, so a stalled disk does not stop it. The time goes out before the question: a
# reply that has waited in the pipe extends the lease no further for that.
ask_every_second() {
  # shellcheck disable=SC2016
  exec "$root/bin/bash" -c '
    exec 4<> <(:) || exit
    while read -r up _ <"$1" && echo "asked $up" >&3 && printf "client setname understudy-watchdog\ninfo replication\n"; do
      read -r -t 1 _ <&4
      [ $? -gt 128 ] || exit
    done' bash "$root/proc/uptime"
}
instead() { shift && exec "$@" 2>&1; } # a $limiter without a limit; an error message ends the rest

follow_sources() { # STARTED_AT: prints $extended_to, $sampled_id and $samples
  local asked_at="$1" tick_at="$1" awaits=no line role offset id acknowledged has_stranger
  while IFS= read -r line; do
    case $line in
      'asked '*) take_question ;;
      tick) may_rest && hundredths "$up" && tick_at=$hundredths && [ $((tick_at - asked_at)) -le 200 ] ;;
      role:* | master_replid:* | slave[0-9]*) take_offset_line "$line" ;;
      master_repl_offset:*) take_reply ;;
      OK | *"$cr") ;;
      *) false ;;
    esac || break
  done
  echo "$extended_to $sampled_id $samples"
}
take_question() {
  [ $awaits = no ] && may_rest || return 1
  hundredths "${line#* }"
  asked_at=$hundredths awaits=yes
  forget_offsets
  [ $((asked_at - tick_at)) -le 500 ]
}
take_reply() {
  awaits=no
  take_offset_line "$line"
  if has_offsets; then
    take_sample
    [ "$acknowledged" != 0 ] || return 1
  fi
  [ "$asked_at" -ge $learn_at ] || return 0
  [ $has_stranger = no ] && ! has_reloaded || return 1
  learn_at=$((asked_at + 3000))
  may_rest && learn_addresses
}
# systemd makes this folder anew at each reload, which may change the aliases of units.
# The lease has been renewed since, so an older time on it means that the clock was set back.
has_reloaded() { ! is_newer "$run/learned" "$root/run/systemd/generator" || is_newer "$run/learned" "$run/lease"; }
