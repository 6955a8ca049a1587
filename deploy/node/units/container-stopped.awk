# With task=stopped, decides which stopped containers must lose their restart policy. It runs together with
# container-owner.awk and container-named.awk.
#
# A stopped container has the PID 0, and the time of its start is no evidence. Prints "ID NAME POLICY VERDICT":
#   own          a stopped container of the unit that has a policy
#   doubt        one that may also be a service that the unit only uses, or the group's Redis
#   independent  a running container that is such a service
#   started      one that counts as the unit's only because a script has started it, and still has its policy

function print_verdicts(    c, verdict, own_count) {
  for (c = 1; c <= count; c++) own_count += pid[c] != 0 && is_own(c)
  for (c = 1; c <= count; c++) {
    if (!is_tied[c] && !is_named[c]) continue
    verdict = pid[c] == 0 ? stopped_verdict(c) : is_independent(c) ? "independent" : is_only_started(c, own_count) ? "started" : ""
    if (verdict != "") print id[c], name[c], policy[c], verdict
  }
}

function stopped_verdict(c,    redis) {
  redis = stopped_redis(c)
  if (policy[c] == "no" || redis == "group-redis") return ""
  return redis == "" && (must_be_program(c) || (is_tied[c] && !(name[c] in independent))) ? "own" : "doubt"
}
function must_be_program(c) { return is_kept[c] || is_stopped[c] || name[c] in had }
# A script names a database as it names a program, but a database runs without the unit. A short run may be a trial of
# the program, by hand. A oneshot unit keeps no process, so it needs another container as its program.
function is_independent(c) {
  if (is_own(c) || is_unclear[c] || must_be_program(c)) return 0
  if (is_oneshot && !has_other_program() && !(name[c] in was_doubted)) return 0
  return is_first_check || started[c] + start_window <= boot + uptime
}
function is_only_started(c, own_count) {
  return is_own(c) && policy[c] != "no" && !is_direct[c] && !must_be_program(c) && foreign_redis(c) == "" && (!is_oneshot || own_count > 1)
}

# Returns the same as foreign_redis. A stopped server has no socket, so only a known Redis elsewhere rules it out. That
# does not suffice beside another group or node, whose Redis it may be.
function stopped_redis(c,    p) {
  if (name[c] in is_candidate || name[c] in was_candidate) return "group-redis"
  for (p in ports) if (has_word(bindings[c], "HostPort : " ports[p])) return "group-redis"
  if (!is_redis_itself[c] && tolower(name[c] " " service[c] " " image[c]) !~ /redis|valkey/) return ""
  return candidates && !(2 in ports) ? "" : "unknown-redis"
}
