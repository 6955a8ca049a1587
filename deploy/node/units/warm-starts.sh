# The commands for warm programs. The controller sends `warm` only for a unit that has been seen to read its gate.

# To load, and to wait: done when systemd has begun.
warm_units() { # UNIT...
  local unit said ungated=''
  need_gates "$@"
  allow_restarts "$@"
  clear_ended "$@"
  for unit; do
    if ! has_loaded_gate "$unit"; then
      ungated=$unit
      continue
    fi
    if ! is_behind_gate "$unit"; then
      stop_units "$unit"
      shut_gate "$unit"
    fi
    permit "$unit" || unknown "cannot write to $run"
    systemd reset-failed -- "$unit" 2>/dev/null
    # The usual mode would cancel the stop of a unit that this one requires, such as Redis.
    said=$(systemd start --no-block --job-mode=fail -- "$unit" 2>&1) || unknown "${said:-systemd does not answer}"
  done
  [ -z "$ungated" ] ||
    refuse NotAllowed "$ungated was not started: systemd does not show UNDERSTUDY_GATE for it. Run understudy setup or, without the service: understudy node install --node NAME"
}

need_gates() { # UNIT...
  local unit
  for unit; do
    is_warm "$unit" || refuse NotAllowed "$unit has no gate here. Run understudy setup or, without the service: understudy node install --node NAME"
  done
}

# Stops programs that may work although their gates are shut.
shut_out() { # UNIT...
  local unit
  for unit; do mark_lost_gate "$unit"; done
  begin_stop "$@"
}

# A watched gate is open. So a shut one stays shut, unless its unit is down and cannot start.
watch_gates() { # UNIT...
  local unit real pids
  need_gates "$@"
  make_gates
  for unit; do
    if is_shut "$gates/$unit"; then
      real_name "$unit"
      withdraw "$unit"
      ! unit_processes "$real" || continue
    fi
    watch_gate "$gates/$unit" || unknown "cannot write to $gates"
    keep_gate_watcher "$unit"
  done
}
