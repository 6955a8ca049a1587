# Part of the watchdog: extends the lease while a replica of the group receives the replication stream, which
# proves that it has not been promoted. The lease lasts until both the controller's last renewal and the last
# such extension have run out. So the programs keep running while the controller is down
# (docs/design/fencing.md#the-lease). The watchdog's loop calls extend_lease.
#
# Each check samples the primary's offset. A replica that acknowledges a higher one has heard from the primary
# since that sample, so the extension counts from the sample. A late or one-way acknowledgement therefore adds
# nothing.
#
# Times are uptimes in hundredths of a second.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $run, $cr, $state (loop.sh), $until (the end of the renewal, in seconds), $short_extension and
#   $long_extension (margins.sh), and from read_terms (loop.sh) $terms (the ID of the watchdog's options),
#   $longest and $peers (HOST:PORT,… or - for none).
# Sets: the variables that a function names as its result, and these, which last from check to check:
#   $extended_to   when the last extension ends; also saved in $run/extended, as "TERMS TIME ID"
#   $sampled_id    the replication ID to which the samples belong
#   $samples       OFFSET:TIME of each sample that no replica has passed yet: "48213:512025 48250:512125"
#   $peer_samples  HOST:PORT=OFFSET:TIME of each peer, while this node's Redis cannot be asked
# Borrows: uptime_now, hundredths and in_seconds (clock.sh) set $up, $hundredths and $seconds. find_end
#   (loop.sh) sets $until, and $left to what is left of the lease.

# Resets the variables of take_offset_line, before a new reply.
forget_offsets() { role='' offset='' id='' acknowledged=0 has_stranger=no; }

# Parses one line of INFO replication into $role, $offset, $id or $acknowledged, the highest offset of a
# replica of the group. Sets $has_stranger to yes for a replica outside the group. Returns 0.
take_offset_line() { # LINE
  local line="${1%"$cr"}" ip port at
  case $line in
    role:*) role=${line#*:} ;;
    master_replid:*) id=${line#*:} ;;
    master_repl_offset:*) offset=${line#*:} ;;
    slave[0-9]*:*,state=online,*)
      # As in "slave0:ip=10.92.3.2,port=6379,state=online,offset=48213,lag=0".
      ip=${line#*ip=} port=${line#*,port=} at=${line#*,offset=}
      at=${at%%,*}
      case $at in '' | *[!0-9]*) return 0 ;; esac
      is_peer "${ip%%,*}" "${port%%,*}" || { has_stranger=yes && return 0; }
      [ "$at" -le "$acknowledged" ] || acknowledged=$at
      ;;
  esac
}
# Returns 0 if the parsed reply has an offset, and is not a replica's.
has_offsets() { case $role:$offset in slave:* | *: | *:*[!0-9]*) return 1 ;; esac; }

# Sets $end to the end of an extension that counts from SAMPLED_AT. The controller relies on these figures
# (reconcilers/fencing/watchdog-times.ts):
#   5 s             if leaseSeconds is at most 7; $longest is then empty
#   7 s             for a longer lease, if the controller's renewal still lasted at the sample
#   leaseSeconds    ($longest) after that renewal has run out, which is enough for a restart of the replica
end_of_extension() { # SAMPLED_AT
  hundredths "$until"
  if [ -z "$longest" ]; then
    end=$(($1 + short_extension))
  elif [ "$1" -lt "$hundredths" ]; then
    end=$(($1 + long_extension))
  else
    end=$(($1 + longest * 100))
  fi
}

# Samples this node's Redis, and extends the lease if a replica has passed an earlier sample. If Redis does
# not answer, it tries the waker's connection and then the peers. Returns 0 only if this Redis's own reply has
# extended the lease.
extend_lease() {
  local asked_at role offset id acknowledged has_stranger
  ask_offsets || return 1
  [ -n "$role" ] || by_waker ask_offsets
  # The programs may restart on the node that this one now replicates from (resume.sh).
  [ "$role" != slave ] || end_long_lease
  has_offsets || { [ -n "$role" ] || extend_by_peers; return 1; }
  [ "$acknowledged" != 0 ] || readmit_in_background
  take_sample || return 1
  # The replica may be able to take over again, and its extension lasts as long as it is heard.
  end_long_lease
  return 0
}

# Sends INFO replication, and sets $asked_at and the variables of take_offset_line. $role is empty without a
# reply. The timeout never outlasts the lease, so an expiry is not noticed late. Returns 1 if less than 0.1 s
# is left of a lease that is not yet in the state "expired".
ask_offsets() {
  local redis_seconds=1 seconds line
  find_end
  if [ "$state" != expired ] && [ $left -lt 100 ]; then
    [ $left -ge 10 ] || return 1
    in_seconds $left
    redis_seconds=$seconds
  fi
  uptime_now
  hundredths "$up"
  asked_at=$hundredths
  forget_offsets
  for line in $(ask_redis info replication); do take_offset_line "$line"; done
}

# Extends the lease by asking the replicas: a Redis at maxclients rejects a watchdog without a waker, and
# still serves them. A replica with this primary's replication ID whose offset has grown has heard from it
# since the previous sample. It never revives an expired lease. Sets $peer_samples and $extended_to; the
# status is unused.
extend_by_peers() {
  local peer redis_host redis_port sample end previous="$peer_samples"
  peer_samples=''
  [ "$state" != expired ] && [ -n "$sampled_id" ] || return 0
  for peer in $(IFS=,; echo $peers); do
    redis_host=${peer%:*} redis_port=${peer##*:}
    { [ "$peer" != - ] && ask_offsets && [ "$role:$id" = "slave:$sampled_id" ]; } || continue
    case $offset in '' | *[!0-9]*) continue ;; esac
    peer_samples="$peer_samples $peer=$offset:$asked_at"
    case $previous in *" $peer="*) sample=${previous#*" $peer="} sample=${sample%% *} ;; *) continue ;; esac
    end_of_extension "${sample#*:}"
    { [ "${sample%:*}" -lt "$offset" ] && [ $end -gt "$extended_to" ]; } || continue
    extended_to=$end
    note extended "$terms $extended_to $sampled_id"
  done
}

# Extends the lease from the samples that $acknowledged has passed, drops those that are of no more use, and
# adds $offset at $asked_at as a new one. Returns 0 if $extended_to has grown and was saved.
take_sample() {
  local sample open='' end before=$extended_to
  [ "$id" = "$sampled_id" ] || samples='' sampled_id=$id
  for sample in $samples; do
    end_of_extension "${sample#*:}"
    if [ "${sample%:*}" -lt "$acknowledged" ]; then
      [ $end -le "$extended_to" ] || extended_to=$end
    elif [ $end -gt "$asked_at" ] && [ "${sample%:*}" != "$offset" ]; then
      open="$open $sample"
    fi
  done
  samples="$open $offset:$asked_at"
  [ "$extended_to" -gt "$before" ] || return 1
  note extended "$terms $extended_to $sampled_id"
}

# Loads $sampled_id from $run/extended, and $extended_to too if the options are the same. A watchdog that
# systemd has restarted needs both, and Redis may not let it in to ask for the ID. Returns 0.
recall_extension() {
  local of to id
  { read -r of to id <"$run/extended"; } 2>/dev/null || return 0
  case $to in '' | *[!0-9]*) return 0 ;; esac
  sampled_id=$id
  [ "$of" != "$terms" ] || extended_to=$to
}
