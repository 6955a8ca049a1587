# Finds the containers that a unit's commands name, whenever those began. It runs together with container-owner.awk.
#
# Sets, for each container:
#   is_tied       a command creates it, or ExecStart= itself starts it
#   is_named      a command may start it
#   is_direct     that command is ExecStart= itself
#   is_past_pre   that command is not one of ExecStartPre=
#   is_kept       a command stays with it, which a script does not do with a database
#   is_stopped    ExecStop= or ExecStopPost= stops it
#   is_restarted  a start command stops it first
# The commands that leave a container running are numbered up to `launches`. launched[N, c] exists for each of their
# containers, and is 1 if that command ties it. A command that cannot be read names every container, and sets
# has_unread_launch.

function match_named(is_compose, verb, at,    c, matches_before) {
  is_launch = source != "client" && (verb == "start" ? !is_attaching(verb, at) : verb == "create" || is_wrapper(verb) || is_detached(verb, at))
  matches_before = match_count
  launches += is_launch && !is_retry
  if (source != "client" && phase != "#Pre" && verb ~ /^(run|create|up|start|attach)$/) ends_with_launch = is_launch
  if (script_path != "" && verb ~ /^(run|create|up|start)$/) is_start_script[script_path] = 1
  for (c = 1; c <= count; c++) {
    if (source != "client" && stops(is_compose, verb, at, c)) is_restarted[c] = 1
    if (is_compose) match_named_service(verb, at, c)
    else if (verb ~ /^(run|create)$/) match_named_creation(verb, at, c)
    else if (names(at + 1, c, 0)) match_name(verb, at, c)
  }
  if (!is_launch || is_retry || !is_unread(is_compose, verb, at, match_count > matches_before)) return
  has_unread_launch = 1
  for (c = 1; c <= count; c++) if (!is_compose || service[c] != "") may_start(c, 0)
}
# True for a call that passes a shell function's arguments on. A script with an engine's name is read as that engine.
function is_wrapper(verb) { return verb == "" && script !~ engine_names && words(first, last) ~ /[$][{]?[@*]/ }
# True if a variable with an unknown value selects the containers.
function is_unread(is_compose, verb, at, has_match,    c) {
  if (verb == "") return 1
  if (is_compose) return !has_match && words(first, at) ~ /[$]/
  if (verb != "start") return !has_match && option(at + 1, "--name", "--name") ~ /[$]/
  while (++at <= last) {
    for (c = 1; c <= count && !stands_for(word[at], c); c++);
    if (word[at] ~ /[$]/ && c > count) return 1
  }
  return 0
}
# A throwaway container has no restart policy, and a -d after its image would be an option of its own command.
function is_detached(verb, at,    line) {
  line = words(at, last) " "
  if (verb == "run" && line ~ / --rm / && line !~ / --name[ =]/) return line ~ /^run( -[^ ]+)* (-[a-z]*d[a-z]*|--detach) /
  return verb ~ /^(run|up)$/ && line ~ / (-[a-z]*d[a-z]*|--detach(=true)?|--wait) /
}
function may_start(c, is_certain) {
  match_count++
  if (is_certain) is_tied[c] = 1
  else is_named[c] = 1
  if (source != "client" && phase != "#Pre") is_past_pre[c] = 1
  if (source == "main") is_direct[c] = 1
  if (is_launch) launched[launches, c] = is_certain
  else if (is_certain) is_kept[c] = 1
}

function match_named_service(verb, at, c) {
  if (!is_service_of_call(verb, at, c)) return
  if (verb ~ /^(up|start)$/) may_start(c, is_project_certain(c))
  else if (is_project_certain(c) && is_following(verb, at)) is_kept[c] = 1
}
# Only a script can change its folder.
function is_service_of_call(verb, at, c) {
  return service[c] != "" && !is_one_off[c] && is_in_project(c, at) && is_chosen(c, verb, at) && (!is_folder_guessed || source == "script")
}
# Any other path below a project's folder may be that of a log, a backup, or the file of another command.
function is_project_certain(c) {
  return !is_folder_guessed || has_word(text, folders[c]) || has_word(text, folders[c] "/") || has_word(text, folders[c] "/" script)
}

function match_named_creation(verb, at, c,    wanted) {
  wanted = option(at + 1, "--name", "--name")
  if (wanted == "") {
    # Engines make up names of this form.
    if (name[c] ~ /^[a-z]+_[a-z]+[0-9]?$/ && option(at + 1, "--restart", "--restart") != "" && is_made_by(at + 1, c, ""))
      may_start(c, 1)
  } else if (stands_for(wanted, c)) may_start(c, 1)
  else if (wanted ~ /[$]/ && is_made_by(at + 1, c, wanted)) may_start(c, 0)
}

function match_name(verb, at, c) {
  if (verb == "start") may_start(c, source == "main" && has_argument(at, c))
  if ((is_attaching(verb, at) || is_following(verb, at)) && has_argument(at, c)) is_kept[c] = 1
}
function is_following(verb, at) { return verb == "wait" || (verb == "logs" && words(at, last) ~ / (-t?ft?|--follow)( |$)/) }

# The folders and variables of the start commands say nothing about these.
function match_stop(is_compose, verb, at,    c, start_text) {
  # A script that both starts and stops containers may also have commands that the unit never runs.
  if (script_path in is_start_script) return
  start_text = text; text = stop_text
  for (c = 1; c <= count; c++) if ((is_tied[c] || is_named[c]) && stops(is_compose, verb, at, c)) is_stopped[c] = 1
  text = start_text
}
function only_signals(verb, at) { return verb == "kill" && option(at + 1, "-s", "--signal") !~ /^((SIG)?(KILL|TERM|INT|QUIT)|9|15|2|3)?$/ }
function stops(is_compose, verb, at, c) {
  if (only_signals(verb, at)) return 0
  if (!is_compose) return verb ~ /^(stop|kill|rm)$/ && has_argument(at, c)
  if (verb == "rm" ? words(at, last) !~ / (-[a-z]*s[a-z]*|--stop)( |$)/ : verb !~ /^(stop|kill|down)$/) return 0
  return is_service_of_call(verb, at, c) && is_project_certain(c)
}

function has_argument(at, c) {
  while (++at <= last) if (stands_for(word[at], c)) return 1
  return 0
}
# True if the argument is the container's name, or a variable that the unit's text sets to that name.
function stands_for(argument, c,    variable) {
  if (!match(argument, /^[$][{]?[A-Za-z0-9_]+/)) return is_name(argument, c)
  variable = substr(argument, 2, RLENGTH - 1)
  sub(/[{]/, "", variable)
  return has_word(text, variable " = " name[c]) || index(text, "{" variable " :- " name[c] "}") > 0
}
