# Finds the containers that a unit's commands name, whenever those began. It runs together with container-owner.awk.
#
# Sets, for each container:
#   is_tied   a command creates it, or ExecStart= itself starts it
#   is_named  a command may start it
#   is_kept   a command stays with it, which a script does not do with a database
# and `creations`, the number of commands that create containers.

function match_named(is_compose, verb, at,    c) {
  if (source != "client" && verb ~ /^(run|create|up)$/) creations++
  for (c = 1; c <= count; c++) {
    if (is_compose) match_named_service(verb, at, c)
    else if (verb ~ /^(run|create)$/) match_named_creation(verb, at, c)
    else if (names(at + 1, c, 0)) match_name(verb, at, c)
  }
}

function match_named_service(verb, at, c,    is_certain) {
  if (service[c] == "" || is_one_off[c] || !is_in_project(c, at) || !is_chosen(c, verb, at)) return
  # Only a script can change its folder.
  if (is_folder_guessed && source != "script") return
  is_certain = !is_folder_guessed || is_project_folder(c)
  if (verb ~ /^(up|start)$/ && is_certain) tie(c, verb, at)
  else if (verb ~ /^(up|start)$/) is_named[c] = 1
  else if (is_certain && is_following(verb, at)) is_kept[c] = 1
}
# Any other path below a project's folder may be that of a log, a backup, or the file of another command.
function is_project_folder(c) {
  return has_word(text, folders[c]) || has_word(text, folders[c] "/") || has_word(text, folders[c] "/" script)
}

function match_named_creation(verb, at, c,    wanted) {
  wanted = option(at + 1, "--name", "--name")
  if (wanted == "") {
    # Engines make up names of this form.
    if (name[c] ~ /^[a-z]+_[a-z]+[0-9]?$/ && option(at + 1, "--restart", "--restart") != "" && is_made_by(at + 1, c, ""))
      tie(c, verb, at)
  } else if (stands_for(wanted, c)) tie(c, verb, at)
  else if (wanted ~ /[$]/ && is_made_by(at + 1, c, wanted)) is_named[c] = 1
}
function tie(c, verb, at) {
  is_tied[c] = 1
  if (verb ~ /^(run|up)$/ && words(at, last) !~ / (-[a-z]*d[a-z]*|--detach(=true)?|--wait)( |$)/) is_kept[c] = 1
}

function match_name(verb, at, c,    is_staying) {
  is_staying = is_attaching(verb, at) || is_following(verb, at)
  if (verb == "start") is_named[c] = 1
  for (at++; at <= last; at++) {
    if (!stands_for(word[at], c)) continue
    if (verb == "start" && source == "main") is_tied[c] = 1
    if (is_staying) is_kept[c] = 1
  }
}
function is_following(verb, at) { return verb == "wait" || (verb == "logs" && words(at, last) ~ / (-t?ft?|--follow)( |$)/) }

# True if the argument is the container's name, or a variable that the unit's text sets to that name.
function stands_for(argument, c,    variable) {
  if (!match(argument, /^[$][{]?[A-Za-z0-9_]+/)) return is_name(argument, c)
  variable = substr(argument, 2, RLENGTH - 1)
  sub(/[{]/, "", variable)
  return has_word(text, variable " = " name[c]) || index(text, "{" variable " :- " name[c] "}") > 0
}

# An active unit without a process has its program in a container, though the engine may have started that by its restart
# policy. Where the program is known, only the rest of its Compose project joins it: anything else may be a database.
function own_detached_program(    c, known, is_known, is_own_project) {
  # The check of the stopped containers has the names of all units.
  if (task != "stopped") for (known in had) is_known = 1
  for (c = 1; c <= count; c++) if (is_own(c)) is_known = is_own_project[projects[c]] = 1
  for (c = 1; c <= count; c++) {
    if (pid[c] == 0 || !is_tied[c] || name[c] in independent || id[c] in is_elsewhere || id[c] in taken) continue
    if (!is_known || (projects[c] != "" && projects[c] in is_own_project)) owned[id[c]] = 1
  }
}
