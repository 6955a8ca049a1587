# Finds the calls of an engine in a unit's commands, and hands each to the rules of its verb. It runs together with
# container-owner.awk.

BEGIN {
  engine_names = "^((docker|podman)(-compose|-remote)?|nerdctl|conmon)$"
  compose_values = "^(-f|--file|-p|--project-name|--project-directory|--env-file|--profile|--progress|--ansi|--parallel)$"
  engine_values = "^(-H|--host|-c|--context|--config|-l|--log-level|--url|--connection|--root|--runroot|-n|--namespace)$"
}

# Finds the calls of an engine in the line. Each is in word[first] to word[last].
function read_line(line,    total, at, program) {
  if (source != "client") gsub(/[;&|()`]|[0-9]?[<>]/, " ; ", line)
  total = split(plain(line), word, " ")
  for (at = 1; at <= total; at++) {
    program = tolower(word[at])
    sub(/.*(\/|:[-=])/, "", program); gsub(/[${}]/, "", program)
    if (program !~ engine_names) continue
    # A script may be written into the unit, as with `sh -c`.
    if (source == "main" && at > 1) source = "script"
    for (last = first = at + 1; last <= total && (source == "client" || word[last] != ";"); last++);
    at = --last
    read_call(program)
  }
}

function read_call(program,    at, is_compose, verb, c) {
  is_compose = program ~ /compose/
  for (at = first; at <= last; at++) {
    if (word[at] == "compose") is_compose = 1
    else if (word[at] ~ engine_values || (is_compose && word[at] ~ compose_values)) at++
    else if (word[at] !~ /^(-|container$|[$])/) break
  }
  verb = at <= last ? word[at] : ""
  if (is_retry && verb !~ /^(run|create)$/) return
  if (phase == "#Stop" && source != "client") {
    if (task == "stop_calls" && (verb ~ /^(stop|kill|rm|down)$/ || is_wrapper(verb)) && !only_signals(verb, at))
      print (is_compose ? "compose" : program), (script == "" ? words(at, last) : verb)
    match_stop(is_compose, verb, at)
    return
  }
  if (task == "first_call") {
    if ((verb !~ /^(run|create|up|start|attach|exec)$/ && !is_wrapper(verb)) || has_printed++) return
    sub(/-.*/, "", program)
    print program, words(first, at)
    return
  }
  match_named(is_compose, verb, at)
  if (program == "conmon") {
    for (c = 1; c <= count; c++) if (option(first, "-c", "--cid") == id[c]) own(c)
  } else if (is_compose) match_compose(verb, at)
  else if (verb ~ /^(run|create)$/) match_new(at + 1)
  else for (c = 1; c <= count; c++) if (names(at + 1, c, verb == "exec")) match_existing(verb, at, c)
}

function words(from, to,    line) {
  for (line = ""; from <= to; from++) line = line (line == "" ? "" : " ") word[from]
  return line
}
# The first value of an option.
function option(at, short, long) {
  for (; at <= last; at++) {
    if (word[at] == short || word[at] == long) return at < last ? word[at + 1] : ""
    if (index(word[at], long "=") == 1) return substr(word[at], length(long) + 2)
  }
  return ""
}

# Removes the quoting of a shell, of JSON and of other languages, so that all can be compared.
function plain(line) {
  gsub(/[]["',\\\t]/, " ", line)
  gsub(/= +/, "=", line); gsub(/ +/, " ", line); gsub(/^ | $/, "", line)
  return line
}
function has_word(line, word) { return word != "" && index(" " line " ", " " word " ") > 0 }
