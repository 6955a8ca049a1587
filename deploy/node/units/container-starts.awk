# Judges each container that a unit starts, for containers.sh. The input is the text of the unit's commands and
# files. A line "#Pre", "#Main" or "#Post" precedes the commands, and "#shell NAME", "#other NAME" or "#yaml NAME"
# a file.
#
# Reads from the environment: TIE, the pattern of an option that ties a container to the unit, and GATES, the folder of
#   the gates.
# Prints a line "FAULT [SERVICE]" for each fault (reconcilers/facts/programs/container-faults.ts).

BEGIN {
  gap = "[\"'}, \t]+"
  engine = "(docker|podman|nerdctl|compose)"
  # Matches commands like "docker run", "podman container start" and "docker compose -f FILE up".
  start = engine gap "((container|pod|-[^ ]*( +[^- ][^ ]*)?)" gap ")*"
  start = start "(run|create|up|start|restart|exec|attach|wait)(" gap "|$)"
  detached = "(^|[ \t])(-[a-z]*d[a-z]*|--detach)([ \t=]|$)"
  gate_read = "(cat|<) *\"?[$]+[{]?UNDERSTUDY_GATE"
}

/^#(Pre|Main|Post)$/ { phase = substr($0, 2); kind = "command"; file = ""; next }
/^#(shell|other|yaml) / { kind = substr($1, 2); file = $2; depth = 0; first_of_file = starts + 1; next }
kind == "yaml" { read_yaml($0); next }
phase == "Main" && kind != "other" { read_script(file, $0) }
{ read_commands($0) }

END {
  program = last_program("")
  if (has_earlier_program()) program = "plain"
  for (n = 1; n <= starts; n++) {
    is_program = program != "plain" && !is_aside[n] && (phases[n] == "Main" || (phases[n] == "Pre" && only_follows))
    needs_gate = is_program && program != "either" && !is_gated[n]
    if (commands[n] ~ /(exec|attach|wait)[^a-z]*$/ && !is_program) continue
    if (commands[n] ~ /^compose/) judge_compose(commands[n], options[n])
    else if (commands[n] ~ /(run|create)[^a-z]*$/) judge_new(options[n])
    else if (!is_own(options[n])) judge_foreign()
  }
}

# Notes each start in the line. Its options reach to the next start, and a variable may hold more of them.
function read_commands(line,    has_start) {
  # As "docker logs -f" or "sleep infinity" do, after ExecStartPre= has started the program.
  if (phase == "Main" && kind != "other" && tolower(line) ~ engine) only_follows = 1
  if (phase == "Main" && kind == "command" && line ~ /^[^;]*[=\/](sleep|true|tail) /) only_follows = 1
  # In another language, a command may span lines.
  if (kind == "other" && starts >= first_of_file && tolower(line) !~ start) options[starts] = options[starts] line
  while (match(tolower(line), start)) {
    if (has_start) options[starts] = substr(line, 1, RSTART - 1)
    else earlier = earlier " " substr(line, 1, RSTART - 1)
    commands[++starts] = tolower(substr(line, RSTART, RLENGTH))
    options[starts] = line = substr(line, RSTART + RLENGTH)
    variables[starts] = kind == "other" || line ~ /[$]/ ? earlier : ""
    phases[starts] = phase
    is_aside[starts] = kind == "other"
    is_gated[starts] = earlier ~ "understudy-gate |" gate_read
    has_start = 1
  }
  if (!has_start) earlier = earlier " " line
}

function judge_new(text) {
  if (match(text, /--name[= ]+[^ ]+/)) own = own " " substr(text, RSTART + 7, RLENGTH - 7)
  has_created = has_created || commands[n] ~ /create[^a-z]*$/
  judge(variables[n] " " text, "")
}

# Nothing shows how that container was made, and nobody would see it wait.
function judge_foreign() {
  report("foreign")
  if (needs_gate) report("gateless")
}

# True if the arguments name a container that this unit has made, which was judged then.
function is_own(args,    names, i) {
  for (i = split(own, names, /[ "']+/); i > 0; i--) if (has_word(args, names[i]) || names[i] ~ /[$]/) return 1
  # The name may be one that the engine has chosen.
  return commands[n] ~ /start[^a-z]*$/ ? has_created : n > 1 && commands[n] !~ /exec[^a-z]*$/
}

function judge_compose(command, args,    chosen, name) {
  if (!choose_services(command, args, chosen)) judge(yaml, "")
  for (name in chosen) judge(service_text(name) " " args, name)
}

function judge(text, name,    is_tied) {
  is_tied = text ~ ENVIRON["TIE"]
  if (!is_tied) report("untied " name)
  if (has_restart_policy(text)) report("restarts " name)
  # Without the tie, nobody would see the program wait.
  if (needs_gate && !(is_tied && sees_gate(text))) report("gateless " name)
  if (is_tied && commands[n] !~ /podman/) report("tied")
}

# The last one counts, as where a service overrides what it has merged.
function has_restart_policy(text) {
  sub(/.*restart[=:"' ]+no([^a-z]|$)/, "", text)
  return text ~ /restart[=:"' ]+(always|unless-stopped|on-failure)/
}

# It needs the variable and the folder. A mount of the gate itself would keep the FIFO after it has opened.
function sees_gate(text,    folder) {
  if (text !~ /UNDERSTUDY_GATE|--env-host/) return 0
  if (text ~ /dirname[ "]+[$]+[{]?UNDERSTUDY_GATE|UNDERSTUDY_GATE%\//) return 1
  gsub(/[^ ]*[.]service[^ ]*/, "", text)
  if (index(text, ENVIRON["GATES"])) return 1
  for (folder = ENVIRON["GATES"]; sub(/\/[^\/]*$/, "", folder) && folder != "";)
    if (index(text, folder ":") || index(text, folder "/:")) return 1
  return 0
}

function report(fault) {
  sub(/ $/, "", fault)
  if (!reported[fault]++) print fault
}
