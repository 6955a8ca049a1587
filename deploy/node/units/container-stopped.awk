# With task=stopped, matches a unit's commands with the stopped containers. It runs together with container-owner.awk.
#
# A stopped container has the PID 0. The time of its start is no evidence, so a command has to say more about it than
# about a running one. Prints "ID NAME POLICY VERDICT" for each that has a restart policy. The VERDICT is "own", or
# "doubt" if the container may also be a service that the unit only uses, or the group's Redis.

function match_stopped(is_compose, verb, at,    c) {
  for (c = 1; c <= count; c++) {
    if (pid[c] != 0) continue
    if (is_compose) match_stopped_service(verb, at, c)
    else if (verb ~ /^(run|create)$/) match_stopped_creation(at + 1, c)
    else if (names(at + 1, c, 0)) match_stopped_name(verb, at, c)
  }
}

function match_stopped_service(verb, at, c) {
  if (verb !~ /^(up|start)$/ || service[c] == "" || is_one_off[c] || !is_in_project(c, at) || !is_chosen(c, verb, at)) return
  if (!is_folder_guessed) is_tied[c] = 1
  # Only a script can change its folder.
  else if (source != "script") return
  else if (is_project_folder(c)) is_tied[c] = 1
  else is_named[c] = 1
}
# Any other path below a project's folder may be that of a log, a backup, or the file of another command.
function is_project_folder(c) {
  return has_word(text, folders[c]) || has_word(text, folders[c] "/") || has_word(text, folders[c] "/" script)
}

function match_stopped_creation(at, c,    wanted) {
  wanted = option(at, "--name", "--name")
  if (wanted == "") {
    # Engines make up names of this form.
    if (name[c] ~ /^[a-z]+_[a-z]+[0-9]?$/ && option(at, "--restart", "--restart") != "" && is_made_by(at, c, "")) is_tied[c] = 1
  } else if (stands_for(wanted, c)) is_tied[c] = 1
  else if (wanted ~ /[$]/ && is_made_by(at, c, wanted)) is_named[c] = 1
}

# A script may start a database too, but it does not stay with one.
function match_stopped_name(verb, at, c,    is_kept) {
  is_kept = is_attaching(verb, at) || verb == "wait" || (verb == "logs" && words(at, last) ~ / (-t?ft?|--follow)( |$)/)
  if (verb == "start") is_named[c] = 1
  for (at++; at <= last; at++) {
    if (!stands_for(word[at], c)) continue
    if (verb == "start" && source == "main") is_tied[c] = 1
    if (is_kept) is_followed[c] = 1
  }
}

# True if the argument is the container's name, or a variable that the unit's text sets to that name.
function stands_for(argument, c,    variable) {
  if (!match(argument, /^[$][{]?[A-Za-z0-9_]+/)) return is_name(argument, c)
  variable = substr(argument, 2, RLENGTH - 1)
  sub(/[{]/, "", variable)
  return has_word(text, variable " = " name[c]) || index(text, "{" variable " :- " name[c] "}") > 0
}

# Returns the same as foreign_redis. A stopped server has no socket, so only a known Redis elsewhere rules it out. That
# does not suffice beside another group or node, whose Redis it may be.
function stopped_redis(c,    p) {
  if (name[c] in is_candidate || name[c] in was_candidate) return "group-redis"
  for (p in ports) if (has_word(bindings[c], "HostPort : " ports[p])) return "group-redis"
  if (!is_redis_itself[c] && tolower(name[c] " " service[c] " " image[c]) !~ /redis|valkey/) return ""
  return candidates && !(2 in ports) ? "" : "unknown-redis"
}

function print_stopped(    c, redis, is_own) {
  for (c = 1; c <= count; c++) {
    if (pid[c] != 0 || policy[c] == "no" || !(is_tied[c] || is_named[c])) continue
    redis = stopped_redis(c)
    is_own = is_tied[c] || is_followed[c] || name[c] in had
    if (redis != "group-redis") print id[c], name[c], policy[c], (is_own && redis == "" ? "own" : "doubt")
  }
}
