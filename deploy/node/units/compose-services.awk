# Reads the services of Compose files for container-starts.awk. It knows just enough YAML to tell which service
# a line belongs to: indentation, flow style, anchors and aliases. Files that name the same service add up.
#
# Sets: service[NAME], all text of a service; needs[NAME], its depends_on; base[NAME], the service that it
#   extends; and yaml, all text that was read.

function read_yaml(line,    indent, nesting, mark) {
  sub(/[ \t]#.*/, "", line)
  match(line, /^ */)
  indent = RLENGTH
  # A list may have the indentation of its key.
  if (line ~ /^ *- /) indent++
  # An opening bracket counts as more indentation than any line has.
  while (match(line, /[][{},]/)) {
    mark = substr(line, RSTART, 1)
    line = take_entry(line, RSTART, indent + 1000 * nesting)
    if (mark == "{" || mark == "[") nesting++
    else if (mark != "," && nesting > 0) nesting--
  }
  take_entry(line, length(line) + 1, indent + 1000 * nesting)
}

# Files the text before position END under the keys that enclose it, and returns the text after it.
function take_entry(line, end, level,    text, words, count, i) {
  text = substr(line, 1, end - 1)
  if (text !~ /[^ \t\r]/) return substr(line, end + 1)
  while (depth > 0 && levels[depth] >= level) depth--
  levels[++depth] = level
  keys[depth] = match(text, /[A-Za-z0-9_.-]+/) ? substr(text, RSTART, RLENGTH) : ""
  anchors[depth] = match(text, /(^| )&[A-Za-z0-9_.-]+/) ? substr(text, RSTART, RLENGTH) : ""
  sub(/^ ?&/, "", anchors[depth])
  count = split(text, words, /[ \r]+/)
  for (i = 1; i <= count; i++) if (words[i] ~ /^[*]./) text = text anchored[substr(words[i], 2)]
  for (i = 1; i <= depth; i++) if (anchors[i] != "") anchored[anchors[i]] = anchored[anchors[i]] " " text
  yaml = yaml " " text
  if (depth > 1 && keys[1] == "services") {
    service[keys[2]] = service[keys[2]] " " text
    if (depth > 2 && keys[3] == "depends_on") needs[keys[2]] = needs[keys[2]] " " text
    if (depth == 4 && keys[3] == "extends" && keys[4] == "service") base[keys[2]] = text
  }
  return substr(line, end + 1)
}

function has_word(text, word) {
  gsub(/[^A-Za-z0-9_.-]/, " ", text)
  return word != "" && index(" " text " ", " " word " ") > 0
}

function service_text(name,    other) {
  for (other in service) if (other != name && has_word(base[name], other)) return service[other] service[name]
  return service[name]
}

# Fills CHOSEN with the services that a Compose command with these arguments starts, and returns their number.
function choose_services(command, args, chosen,    name, other, count, before) {
  split("", chosen)
  # These options name a service without leaving the others out.
  gsub(/--(exit-code-from|scale|attach|no-attach)[= ]+[^ ]+/, "", args)
  for (name in service) if (has_word(args, name)) chosen[name] = ++count
  if (count == 0)
    for (name in service) if (service[name] !~ / "?profiles"?:/ || command ~ /profile/) chosen[name] = ++count
  while (count != before && args !~ /--no-deps/) {
    before = count
    for (name in service)
      for (other in service)
        if ((other in chosen) && !(name in chosen) && has_word(needs[other], name)) chosen[name] = ++count
  }
  return count
}
