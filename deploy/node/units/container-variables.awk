# Puts the values of a unit's variables into its commands. It runs together with container-owner.awk.
#
# The start commands and the stop commands each have their own variables, in the SCOPE "start" or "stop". A variable
# that gets two different values, or the output of a command, stays as it is written.

# With ONLY_DOUBTS, the line gives no variable a value.
function note_assignments(scope, line, only_doubts,    part, n, variable, value) {
  note_defaults(scope, line)
  for (n = split(line, part, /[;&|]+/); n > 0; n--) {
    value = part[n]
    sub(/^[ \t]*([^ ()=]+[)][ \t]*)?((then|else|do|export|readonly|local|declare|-[a-z]|[{])[ \t]+)*/, "", value)
    if (!match(value, /^[A-Za-z_][A-Za-z0-9_]*[+]?=/)) continue
    variable = substr(value, 1, RLENGTH - 1); value = substr(value, RLENGTH + 1)
    sub(/[ \t]+(#.*)?$/, "", value)
    if (sub(/[+]$/, "", variable) || only_doubts || value ~ /`|[$][(]/) is_opaque[scope, variable] = 1
    else if (value ~ /^("[^"]*"|'[^']*'|[(][^()]*[)])$/) assign(scope, variable, substr(value, 2, length(value) - 2))
    else if (value ~ /^[^ \t"']*$/) assign(scope, variable, value)
    else is_opaque[scope, variable] = 1
  }
}
# A sourced file's conditions are not read, so only an assignment at the start of a line counts.
function note_sourced(scope, line) { note_assignments(scope, line, line !~ /^[A-Za-z0-9_ ]*=/) }
# ${NAME:=default} may assign a variable that has no value yet.
function note_defaults(scope, line,    variable) {
  while (match(line, /[$][{][A-Za-z_][A-Za-z0-9_]*:?=/)) {
    variable = substr(line, RSTART + 2, RLENGTH - 3); line = substr(line, RSTART + RLENGTH)
    sub(/:$/, "", variable)
    if (!((scope, variable) in values)) is_opaque[scope, variable] = 1
  }
}
# systemd takes the rest of the line as the value, with its spaces, and lets the last line win.
function note_unit_variable(line,    variable) {
  if (!match(line, /^[A-Za-z_][A-Za-z0-9_]*=/)) return
  variable = substr(line, 1, RLENGTH - 1); line = substr(line, RLENGTH + 1)
  gsub(/^[ \t]*["']?|["']?[ \t]*$/, "", line)
  values["start", variable] = values["stop", variable] = line
}
function assign(scope, variable, value) {
  if ((scope, variable) in values && values[scope, variable] != value) is_opaque[scope, variable] = 1
  values[scope, variable] = value
}

# DEPTH limits how often a value's own variables are replaced, since one may refer to itself.
function expanded(scope, line, depth,    result, reference, variable) {
  while (depth > 0 && match(line, /[$]([A-Za-z_][A-Za-z0-9_]*|[{][A-Za-z_][A-Za-z0-9_]*(\[[@*]\]|:?[-?][^{}]*)?[}])/)) {
    result = result substr(line, 1, RSTART - 1)
    variable = reference = substr(line, RSTART, RLENGTH)
    line = substr(line, RSTART + RLENGTH)
    sub(/^[$][{]?/, "", variable); sub(/[^A-Za-z0-9_].*/, "", variable)
    if (is_known(scope, variable, reference)) reference = expanded(scope, values[scope, variable], depth - 1)
    result = result reference
  }
  return result line
}
function is_known(scope, variable, reference) {
  if (!((scope, variable) in values) || (scope, variable) in is_opaque) return 0
  # An empty value gives way to a default.
  return values[scope, variable] != "" || reference !~ /:-/
}
