# Extends the lease while a replica of the group receives the replication stream: that replica has not been promoted.
#
# Each check samples the primary's offset. A replica that acknowledges a higher one has heard from the primary since that
# sample, so the extension counts from the sample. A late or one-way acknowledgement therefore adds nothing.

# From the lines of INFO replication: $role, $offset and $id, and $acknowledged, the highest offset of a replica of the group.
forget_offsets() { role='' offset='' id='' acknowledged=0 has_stranger=no; }
take_offset_line() { # LINE
  local line="${1%"$cr"}" ip port at
  case $line in
    role:*) role=${line#*:} ;;
    master_replid:*) id=${line#*:} ;;
    master_repl_offset:*) offset=${line#*:} ;;
    slave[0-9]*:*,state=online,*)
      ip=${line#*ip=} port=${line#*,port=} at=${line#*,offset=}
      at=${at%%,*}
      case $at in '' | *[!0-9]*) return 0 ;; esac
      is_peer "${ip%%,*}" "${port%%,*}" || { has_stranger=yes && return 0; }
      [ "$at" -le "$acknowledged" ] || acknowledged=$at
      ;;
  esac
}
has_offsets() { case $role:$offset in slave:* | *: | *:*[!0-9]*) return 1 ;; esac; }

# The controller relies on these figures (reconcilers/fencing/watchdog-times.ts). After the controller's own renewal has run
# out, a replica gets $longest seconds, enough for a restart.
end_of_extension() { # SAMPLED_AT: $end, both in hundredths of a second
  hundredths "$until"
  if [ -z "$longest" ]; then
    end=$(($1 + short_extension))
  elif [ "$1" -lt "$hundredths" ]; then
    end=$(($1 + long_extension))
  else
    end=$(($1 + longest * 100))
  fi
}

# Fails unless $extended_to has grown by what its own Redis says.
extend_lease() {
  local asked_at role offset id acknowledged has_stranger
  ask_offsets || return 1
  [ -n "$role" ] || by_waker ask_offsets
  has_offsets || { [ -n "$role" ] || extend_by_peers; return 1; }
  [ "$acknowledged" != 0 ] || readmit_in_background
  take_sample
}
# No question outlasts the lease, so its end is never noticed late. Fails if there is no time for one.
ask_offsets() { # $asked_at, and what take_offset_line sets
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
# A Redis at maxclients turns a watchdog without a waker away, and still serves its replicas. One with its replication
# ID whose offset has grown has heard from it since the previous sample. $peer_samples: PEER=OFFSET:TIME.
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
# $samples: OFFSET:TIME of those that no replica has passed yet.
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

# A watchdog that systemd has restarted goes on with the last extension, if the terms are the same.
# Redis may not let it in to ask for the replication ID.
recall_extension() {
  local of to id
  { read -r of to id <"$run/extended"; } 2>/dev/null || return 0
  case $to in '' | *[!0-9]*) return 0 ;; esac
  sampled_id=$id
  [ "$of" != "$terms" ] || extended_to=$to
}
