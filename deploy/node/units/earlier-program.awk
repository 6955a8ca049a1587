# Tells container-starts.awk whether a plain program counts as the unit's although a container follows it. That serves
# only the upgrade (helper-containers.sh).
#
# Reads from the environment: PLAIN_IF, which is "always", "named" if the script must name a plain program, "gated" if
#   it must itself wait at the gate, or empty.

function has_earlier_program(    condition) {
  condition = ENVIRON["PLAIN_IF"]
  return condition == "always" || (condition == "named" && names_plain) || (condition != "" && reads_gate)
}

# Sets names_plain if the command may run a plain program. One that has ended before a container replaces or outlasts
# the script has only prepared for it.
function note_plain(command,    parts, count, i, part, found) {
  if (ENVIRON["PLAIN_IF"] != "named") return
  gsub(/^(el)?if +(! +)?|[<>]&|&>/, " ", command)
  count = split(command, parts, /[|&]+/)
  for (i = 1; i <= count; i++) {
    part = without_prefix(parts[i])
    if (tolower(part) ~ start) {
      if (part ~ "^exec |" detached) names_plain = has_background
      return
    }
    found = program_in(part)
    if (found != "plain" && !(found == "" && part ~ /^eval /)) continue
    names_plain = 1
    if (command ~ /&/) has_background = 1
  }
}
