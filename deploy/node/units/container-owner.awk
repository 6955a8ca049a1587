# Matches a unit's commands with the containers that its engine lists, for container-record.sh.
#
# The input has these lines, in this order:
#   #container FIELD@;@...               a container (inspect_containers in engine.sh)
#   #own LINE, #taken LINE              a recorded container of this unit, or of another
#   #elsewhere ID                       a container whose process is not on this machine
#   ...                                 the lines of container-redis.awk
#   #unclear NAME ID                    a container that may be its program (unclear-containers.sh)
#   #had NAME [BEGAN]                   a container that the unit has had since it was last down, and in which run
#   #independent NAME                   one that has run without the unit (container-stopped.awk)
#   #doubted NAME                       one that has lost its restart policy while it was unclear
#   #first-check                        nothing is known yet of which those are
#   #found ID BEGAN                     a container that ran already when the unit began at BEGAN
#   #download BEGAN SEEN                a client that still had no container at the uptime SEEN
#   #ended BEGAN                        the last run whose stop is proven
#   #unit BEGAN FOLDER                  followed by the output of unit_text (containers.sh)
#   #oneshot                            the unit has that type
#   #no-process ENDED                   it is active without a process, since its commands ended at the uptime ENDED
#   #variable NAME=VALUE                a variable of its Environment= or EnvironmentFile=
#   #client BEGAN PROJECT FOLDER WORD...   a process of the unit
# BEGAN and ENDED are uptimes in hundredths of a second, the variable `boot` is the time of the boot, and `uptime` the
# seconds since. `state` is that of track_containers, and `main_began` is the BEGAN of the unit's main process.
#
# Prints "ID PID NAME POLICY" for each container of the unit. If the unit only runs a command in it, the IDs of its
# exec sessions follow. The POLICY is "group-redis" or "unknown-redis" for a container that runs the group's Redis or may
# do so, "unclear" if it may be a database, and "replaced" if a later run has started its successor.
# "#program ID" marks what the main process itself runs, and the "#found" lines are the next call's input.
# With task=first_call it prints the first command that runs something in a container instead, and with task=stop_calls
# the stop commands that may end one, with their arguments if the unit file itself has them. With task=policy it
# prints "NAME POLICY" if the first container has a restart policy. For task=stopped, see container-stopped.awk.

BEGIN {
  # Seconds. Both clocks are cut to whole seconds.
  slack = 2
  # A script's command is matched only with what has begun this soon after the unit, or after a download.
  start_window = 300
  up_values = "^(--exit-code-from|--scale|--attach|--no-attach)$"
}

$1 == "#container" { read_container(substr($0, 12)); next }
$1 == "#unclear" { was_unclear[$3] = 1; next }
$1 == "#own" { if (NF > 5) earlier_execs[$2] = $6; else if ($5 != "unclear") recorded[$2] = 1; next }
$1 == "#taken" { if (NF < 6 && $5 != "unclear") taken[$2] = 1; next }
$1 == "#elsewhere" { is_elsewhere[$2] = 1; next }
$1 == "#had" { had[$2] = $3; next }
$1 == "#independent" { independent[$2] = 1; next }
$1 == "#found" { found_at[$2] = $3; next }
$1 == "#first-check" { is_first_check = 1; next }
$0 == "#oneshot" { is_oneshot = 1; next }
$1 == "#ended" { ended_run = $2; next }
$1 == "#no-process" { has_no_process = ended_run == "" || run_id != ended_run; commands_ended = boot + $2 / 100; next }
$1 == "#variable" { note_unit_variable(substr($0, 11)); next }
$1 == "#sourced" { note_sourced(phase == "#Stop" ? "stop" : "start", substr($0, 10)); next }
$1 == "#doubted" { was_doubted[$2] = 1; next }
$1 == "#download" { download_began = boot + $2 / 100; download_seen = boot + $3; next }
$1 == "#unit" { run_id = $2; unit_began = $2 == 0 ? 0 : boot + $2 / 100; unit_folder = $3; next }
$1 == "#client" {
  source = "client"; began = boot + $2 / 100; project = $3 == "-" ? "" : $3; folder = $4
  client_began = $2
  $1 = $2 = $3 = $4 = ""
  read_line($0)
  next
}
/^#(Pre|Main|Post|Stop)$/ { phase = $0; script = script_path = ""; source = phase == "#Main" ? "main" : "script"; next }
$1 == "#script" { source = "script"; script = $2; script_path = $NF; next }
NF > 0 {
  # systemd shows the program's path before its arguments.
  sub(/^[{] path=[^;]*; argv\[\]=/, "")
  lines[++line_count] = $0; sources[line_count] = source; phases[line_count] = phase
  scripts[line_count] = script; script_paths[line_count] = script_path
  scopes[line_count] = phase == "#Stop" ? "stop" : "start"
  note_assignments(scopes[line_count], $0)
}

END {
  if (task == "policy") { if (count && policy[1] != "no") print name[1], policy[1]; exit }
  for (l = 1; l <= line_count; l++) {
    written[l] = lines[l]; lines[l] = expanded(scopes[l], lines[l], 4)
    line_text = " " plain(lines[l])
    # Both forms give a default.
    gsub(/:=/, ":-", line_text)
    # What a container gets as a variable, such as its database's name, says nothing about the unit's own.
    gsub(/ (-e|--env)[ =][A-Za-z0-9_]+=[^ ]*/, "", line_text)
    if (scopes[l] == "stop") stop_text = stop_text line_text
    else text = text line_text
  }
  gsub(/[=:]-?/, " & ", text); gsub(/[=:]-?/, " & ", stop_text)
  began = unit_began; project = ""; folder = unit_folder
  window_end = (is_since(download_began, began) && download_began < began + start_window ? download_seen : began) + start_window
  for (l = 1; l <= line_count; l++) {
    source = sources[l]; phase = phases[l]; script = scripts[l]; script_path = script_paths[l]
    earlier_matches = match_count
    read_line(lines[l])
    # A file that was not read may have given a variable another value.
    is_retry = match_count == earlier_matches && written[l] != lines[l]
    if (is_retry) read_line(written[l])
    is_retry = 0
  }
  find_candidates()
  for (c = 1; c <= count; c++) if (is_followed[c] && is_started[c]) owned[id[c]] = 1
  own_older_containers()
  if (task == "stopped") { print_verdicts(); exit }
  for (c = 1; c <= count; c++) {
    if (is_leftover(c)) continue
    if (is_own(c)) {
      redis = foreign_redis(c)
      print id[c], pid[c], name[c], (redis != "" ? redis : is_replaced(c) ? "replaced" : policy[c])
      if (is_program[c] && redis == "") print "#program", id[c]
    } else if (foreign_redis(c) == "group-redis") continue
    else if (is_unclear[c]) print id[c], pid[c], name[c], "unclear"
    else if ((sessions = own_sessions(c)) != "") print id[c], pid[c], name[c], policy[c], sessions
    else if (pid[c] != 0 && (is_tied[c] || is_named[c]) && unit_began && !is_since(started[c], unit_began)) found_at[id[c]] = run_id
  }
  for (c in found_at) if (found_at[c] == run_id) print "#found", c, run_id
}

function is_own(c) { return id[c] in owned || id[c] in recorded }
function own(c) {
  owned[id[c]] = 1
  if (is_main_call()) is_program[c] = 1
}
# True for an exited container that this run has not started, such as a service of another Compose profile. Its policy may
# have been taken while it was stopped, which is no reason to restart it.
function is_leftover(c) {
  return state == "working" && pid[c] == 0 && policy[c] == "no" && !(id[c] in recorded) && !is_since(started[c], unit_began)
}
function is_main_call() { return source == "main" || (source == "client" && client_began == main_began) }
# True for a container of an earlier run, if this run has started another like it. A name would have prevented that.
function is_replaced(c,    other) {
  if (id[c] in owned || unit_began == 0 || is_since(started[c], unit_began)) return 0
  for (other = 1; other <= count; other++)
    if (is_unnamed[other] && is_since(created[other], unit_began) && image[other] == image[c] && arguments[other] == arguments[c]) return 1
  return 0
}

function read_container(line,    field, c) {
  # JSON escapes the white space that a command line has as it is.
  gsub(/\\\\/, " ", line); gsub(/\\[nrt]/, " ", line)
  if (split(line, field, "@;@") < 17 || field[1] !~ /^[0-9a-f]+$/ || field[3] !~ /^[0-9]+$/) return
  c = ++count
  id[c] = field[1]; pid[c] = field[3]; name[c] = field[2]
  gsub(/[^A-Za-z0-9_.-]/, "", name[c])
  policy[c] = field[4] ~ /^(always|unless-stopped|on-failure)$/ ? field[4] : "no"
  if (policy[c] == "on-failure" && field[19] + 0 > 0) policy[c] = policy[c] ":" field[19] + 0
  published[c] = plain(field[18]); bindings[c] = plain(field[20])
  created[c] = seconds_of(field[5]); started[c] = seconds_of(field[6])
  image[c] = short_image(field[7]); arguments[c] = field[8] == "null" ? "" : plain(field[8])
  settings[c] = " " plain(field[9] " " field[10]); execs[c] = field[11] == "null" ? "" : plain(field[11])
  is_redis_itself[c] = (field[12] " " arguments[c]) ~ /^([^ ]+ )?([^ ]*\/)?(redis|valkey)-server( |$)/
  projects[c] = field[13]; folders[c] = field[14]; files[c] = field[15]; service[c] = field[16]; is_one_off[c] = field[17] == "True"
  gsub(/ /, "?", folders[c])
}

function short_image(word) {
  sub(/^(localhost\/|docker.io\/(library\/)?)/, "", word); sub(/:latest$/, "", word)
  return word
}
# Converts a time in the form of RFC 3339.
function seconds_of(time,    part, year, month, days, zone) {
  gsub(/"/, "", time)
  if (match(time, /[+-][0-9][0-9]:[0-9][0-9]$/))
    zone = (substr(time, RSTART, 1) "1") * (substr(time, RSTART + 1, 2) * 3600 + substr(time, RSTART + 4, 2) * 60)
  split(time, part, /[-T:Z+]/)
  year = part[1] - (part[2] + 0 < 3); month = (part[2] + 9) % 12
  days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month + 2) / 5) + part[3] - 719469
  return days * 86400 + part[4] * 3600 + part[5] * 60 + part[6] - zone
}

# True if an argument is the container's name or ID. Of `exec`, the rest is the command, so only the first name counts.
function names(at, c, only_first,    other) {
  for (; at <= last; at++) {
    if (is_name(word[at], c)) return 1
    if (source != "client" && word[at] ~ /[$]/ && (has_word(text, "= " name[c]) || stands_for(word[at], c))) return 1
    for (other = 1; only_first && other <= count; other++) if (is_name(word[at], other)) return 0
  }
  return 0
}
function is_name(argument, c) { return argument == name[c] || (length(argument) >= 12 && index(id[c], argument) == 1) }
function is_since(time, since) { return since > 0 && time >= since - slack }
# True if a command of the unit that was not seen to run can have started the container. Anybody may restart a database
# that a script names, so a late start, or that of a container which the unit has found running, counts only if the
# unit has created it, follows it or has had it. On a shared engine, the same command also names another node's container.
function is_of_this_run(c) {
  if (id[c] in is_elsewhere && (state == "down" || !is_since(started[c], began))) return 0
  if (source == "main") return 1
  if (!is_since(started[c], began)) return 0
  if (is_followed[c] || name[c] in had || is_early(created[c])) return 1
  return is_early(started[c]) && (is_restarted[c] || !(id[c] in found_at && found_at[id[c]] == run_id))
}
function is_early(time) { return is_since(time, began) && time < window_end }
function is_new(c) { return is_since(created[c], began) && !(id[c] in taken) && (source == "client" || (created[c] < window_end && is_of_this_run(c))) }

function is_attaching(verb, at) { return verb == "attach" || (verb == "start" && words(at, last) ~ / (-i?ai?|--attach)( |=|$)/) }
function match_existing(verb, at, c,    is_attached) {
  is_attached = is_attaching(verb, at)
  if (source == "main" && is_attached) is_run_by_unit[c] = 1
  if (source == "client") {
    if (verb == "exec") enter(c)
    else if (is_attached) own(c)
    else if (verb ~ /^(logs|wait)$/) {
      is_followed[c] = 1
      if (is_since(started[c], unit_began) && started[c] <= began + slack) own(c)
    }
  } else if (verb == "start") {
    is_started[c] = 1
    if (is_of_this_run(c)) own(c)
  }
}

# Without a name, the container is the first one since the command that has its image, arguments and settings.
function match_new(at,    wanted, c, best) {
  wanted = option(at, "--name", "--name")
  # After the image, that is an option of the program.
  for (c = 1; c <= count; c++) if (arguments[c] ~ /(^| )--name[ =]/ && is_made_by(at, c, "") && !is_name(wanted, c)) wanted = ""
  for (c = 1; c <= count; c++) {
    if (wanted != "" && wanted !~ /[$]/) {
      if (wanted != name[c]) continue
      is_started[c] = 1
      if (source == "client" || is_of_this_run(c)) own(c)
      if (source == "main") is_run_by_unit[c] = 1
    } else if (is_new(c) && is_made_by(at, c, wanted)) {
      if (source == "client" && c in has_client) continue
      if (!best || created[c] < created[best]) best = c
    }
  }
  if (!best) return
  own(best)
  if (wanted == "") is_unnamed[best] = 1
  if (source == "main") is_run_by_unit[best] = 1
  if (source == "client") has_client[best] = 1
}
function is_made_by(at, c, wanted,    rest) {
  if (stands_for(wanted, c)) return 1
  for (; at <= last; at++) {
    if (word[at - 1] ~ /^(-e|--env|-v|--volume)$/) {
      if (word[at] ~ /^[A-Za-z0-9_]+=[^$]*$|^\/[^$:]*:[^$]*$/ && !has_setting(c, word[at])) return 0
    } else if (short_image(word[at]) == image[c] || (source != "client" && word[at] ~ /[$]/ && is_assigned(image[c]))) {
      rest = words(at + 1, last)
      if (rest == "" || rest == arguments[c] || (source != "client" && rest ~ /[$]/)) return 1
    }
  }
  return 0
}
# An engine may add to the options of a mount.
function has_setting(c, setting) {
  if (setting !~ /^\//) return has_word(settings[c], setting)
  sub(/\/?:.*/, "", setting)
  return index(settings[c], " " setting) > 0
}
function is_assigned(value) {
  gsub(/:/, " : ", value)
  return has_word(text, "= " value) || has_word(text, ":- " value)
}

function match_compose(verb, at,    c, is_attached) {
  if (verb !~ /^(up|run|start|exec|logs|wait)$/) return
  is_attached = verb != "start" && !is_detached(verb, at)
  for (c = 1; c <= count; c++) {
    if (service[c] == "" || is_one_off[c] != (verb == "run") || !is_in_project(c, at) || !is_chosen(c, verb, at)) continue
    if (verb ~ /^(logs|wait)$/) is_followed[c] = is_followed[c] || source == "client"
    else if (verb == "exec") { if (source == "client") enter(c) }
    else if (verb == "run") { if (is_new(c) && created[c] < began + start_window) own(c) }
    else if (source == "client" ? is_attached : is_of_this_run(c)) own(c)
  }
}
# True if the command names the container's service, or none.
function is_chosen(c, verb, at,    has_services) {
  for (at++; at <= last; at++) {
    if (word[at] ~ up_values || word[at] ~ /^(--timeout|--wait-timeout|--pull|-n|--tail|--since|--rmi)$/ || (word[at] == "-t" && verb ~ /^(up|stop|down)$/)) at++
    else if (word[at] == service[c]) return 1
    else if (word[at] !~ /^[-$]/) has_services = 1
  }
  return !has_services
}
# Compose labels a container with its project, the project's folder and its files. VERB_AT ends the options. Sets
# is_folder_guessed if the command itself does not lead to the project.
function is_in_project(c, verb_at,    whole, file, wanted, place) {
  is_folder_guessed = 0
  whole = last; last = verb_at
  file = option(first, "-f", "--file"); wanted = option(first, "-p", "--project-name")
  place = option(first, "--project-directory", "--project-directory")
  last = whole
  if (wanted == "") wanted = project
  if (wanted != "" && wanted !~ /[$]/) return wanted == projects[c]
  if (file != "" && file !~ /[$]/ && !index(files[c], base_name(file))) return 0
  if (place == "" && file ~ /\//) place = substr(file, 1, length(file) - length(base_name(file)))
  if (resolved(place) == folders[c] "/") return 1
  # Without a file, Compose searches the parent folders too. A script may change its folder first.
  if (source == "client") return file place == "" && index(folder, folders[c] "/") == 1 && !has_project_in(folder)
  is_folder_guessed = 1
  return has_word(text, folders[c]) || index(text, " " folders[c] "/") > 0
}
function has_project_in(place,    c) {
  for (c = 1; c <= count; c++) if (folders[c] "/" == place) return 1
  return 0
}
function base_name(path) { sub(/.*\//, "", path); return path }
function resolved(path) {
  path = (path ~ /^\// ? "" : folder) path "/"
  while (sub(/\/\.?\//, "/", path) || sub(/\/[^\/]+\/\.\.\//, "/", path));
  return path
}

function enter(c) {
  entering[c] = entering[c] ",@" client_began
  if (!index(earlier_execs[id[c]] ",", ",@" client_began ",")) has_new_client[c] = 1
}
# The exec sessions that may be the unit's, and then ",@BEGAN" for each client that has its session among them. An engine
# does not say whose a session is. So a new client takes all, and what is opened later is somebody else's.
function own_sessions(c,    session, i, earlier, kept, others) {
  earlier = earlier_execs[id[c]]
  for (i = split(execs[c], session, " "); i > 0; i--)
    if (index(earlier, session[i])) kept = kept "," session[i]
    else others = others "," session[i]
  if (others != "" && (has_new_client[c] || (kept == "" && c in entering))) return substr(kept others entering[c], 2)
  return kept == "" ? "" : substr(kept, 2) (match(earlier, /,@/) ? substr(earlier, RSTART) : "")
}
