# Finds the unit's among the running containers that it has not started, since the engine did that by a restart policy.
# It runs together with container-owner.awk, and reads what container-named.awk has set.

# Sets is_unclear for the containers that may be either the unit's program or a database.
function own_older_containers(    c, n, is_certain) {
  for (c = 1; c <= count; c++) if ((is_stopped[c] || is_successor(c)) && is_candidate_program(c)) owned[id[c]] = 1
  for (n = 1; has_no_process && n <= launches; n++)
    if (launches_own(n)) for (c = 1; c <= count; c++) if (is_tied_by(n, c) && is_candidate_program(c)) owned[id[c]] = 1
  if (has_no_process && has_unread_launch && !is_program_known()) own_newcomer()
  if (is_program_known()) return
  # An active unit without a process has its program in a container.
  is_certain = has_no_process && is_one_program() && !has_other_program()
  for (c = 1; c <= count; c++) {
    if (!is_candidate_program(c)) continue
    if (is_certain && is_past_pre[c]) owned[id[c]] = 1
    else is_unclear[c] = has_no_process || id[c] in was_unclear
  }
}
# Takes the container, or the Compose project, that alone has begun while the unit's commands ran. At a boot, the engine
# starts the others just before the unit, so nothing else may have begun in the minute before. One that began soon after
# may be the program, after a crash.
function own_newcomer(    c, key, newcomer, newcomers) {
  for (c = 1; c <= count; c++) {
    if (!is_candidate_program(c) || started[c] < unit_began - 60 || started[c] >= window_end) continue
    key = projects[c] != "" ? projects[c] : id[c]
    if (!is_since(started[c], unit_began) || started[c] > commands_ended + slack || id[c] in was_unclear) return
    if (newcomer != "" && key != newcomer) return
    newcomer = key
    newcomers[c] = 1
  }
  for (c in newcomers) owned[id[c]] = 1
}
function is_candidate_program(c) {
  if (pid[c] == 0 || !(is_tied[c] || is_named[c]) || id[c] in is_elsewhere || id[c] in taken) return 0
  return (is_stopped[c] || !(name[c] in independent)) && foreign_redis(c) != "group-redis"
}
# True if it has the name of a container of the unit. The check of the stopped containers has the names of all units.
function is_successor(c) { return task != "stopped" && has_no_process && name[c] in had }
function is_program_known(    c, known) {
  for (c = 1; c <= count; c++) if (is_own(c)) return 1
  # After a restart of the unit, its program may have another name.
  if (task != "stopped") for (known in had) if (had[known] == "" || had[known] == run_id) return 1
  return 0
}
function is_tied_by(n, c) { return (n, c) in launched && launched[n, c] }
function launches_own(n,    c) {
  for (c = 1; c <= count; c++) if (is_tied_by(n, c) && is_own(c)) return 1
  return 0
}
# True if there is only one candidate, or one command creates them all.
function is_one_program(    n, c, candidate_count, tied_count) {
  for (c = 1; c <= count; c++) candidate_count += is_candidate_program(c)
  for (n = 1; n <= launches; n++) {
    tied_count = 0
    for (c = 1; c <= count; c++) tied_count += is_tied_by(n, c) && is_candidate_program(c)
    if (tied_count == candidate_count) return 1
  }
  return candidate_count == 1
}
# True if the unit may go on to run something else, or one of its commands starts none of the containers that run without it.
function has_other_program(    n, c, is_running) {
  if (!ends_with_launch || has_unread_launch) return 1
  for (n = 1; n <= launches; n++) {
    is_running = 0
    for (c = 1; c <= count; c++) if ((n, c) in launched && pid[c] != 0 && !is_own(c)) is_running = 1
    if (!is_running) return 1
  }
  return 0
}
