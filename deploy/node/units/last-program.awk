# Tells container-starts.awk whether a unit's program runs outside any container. A service ends with its program, so
# that is the last one in its script. The containers before it have only prepared for it.
#
# Any command counts as a program, unless it is a known tool or only handles an error.

# Collects the text of ExecStart=, under the name "", and that of each shell script and function.
function read_script(name, line,    is_one_line) {
  if (name != script_name) here_document = shell_function = ""
  script_name = name
  if (name == "") {
    gsub(/^[{] path=[^ ]* ; argv\[\]=| ; ignore_errors=.*/, "", line)
    if (!sub(/^[^ ]*sh +-[a-z]*c /, "", line)) gsub(/[;&]/, " ", line)
  }
  if (here_document != "") {
    if (line ~ "^[ \t]*" here_document "$") here_document = ""
    return
  }
  if (match(line, /[^<0-9]<<[- \t"']*[A-Za-z_][A-Za-z0-9_]*/)) here_document = substr(line, RSTART + 1, RLENGTH - 1)
  sub(/^[^A-Za-z_]*/, "", here_document)
  if (match(line, /^(function +[A-Za-z0-9_]+( *[(][)])?|[A-Za-z0-9_]+ *[(][)])[ {]*/)) {
    shell_function = substr(line, 1, RLENGTH)
    line = substr(line, RLENGTH + 1)
    gsub(/^function +|[ (){]/, "", shell_function)
    is_function[shell_function] = 1
    is_one_line = line ~ /[}][ \t]*$/
  }
  if (shell_function != "") name = shell_function
  if (is_one_line || line ~ /^[}]/) shell_function = ""
  scripts[name] = scripts[name] line "\n"
}

# Returns "plain" or "container" for the last program that the script runs, or "" if it runs only tools.
# It is "either" if "docker exec" follows a plain program: that may be the program, or tidy up after it.
# Sets reads_gate if the shell waits at the gate.
function last_program(name,    commands, count, i, command, text, nesting, handler, found, last) {
  if (is_open[name]++) return ""
  text = with_whole_strings(scripts[name])
  gsub(/[|][ \t]*\n/, "| ", text)
  count = split(text, commands, /[;\n]|&&/)
  for (i = 1; i <= count; i++) {
    command = commands[i]
    # handler is the nesting of a branch that only handles an error.
    if (command ~ /^[ \t]*(else|elif|fi|esac|[}])([ \t]|$)/ && handler == nesting) handler = 0
    if (command ~ /^[ \t]*(fi|esac|[}])([ \t]|$)/) nesting--
    if (command ~ /^[ \t]*((then|do|else)[ \t]+)?(if|case) |(^|[ \t)])[{]([ \t]|$)/) {
      nesting++
      if (!handler && tolower(command) ~ "[|][|] *[{]|(-ne|-gt|!=) \"?0|if ! .*" start) handler = nesting
    }
    command = without_prefix(without_asides(command))
    found = program_in(command)
    if (found == "plain" && handler && command !~ /^exec /) continue
    note_plain(command)
    if (last ~ /plain|either/ && command ~ "^[^ ]*" engine " exec ") found = "either"
    if (found != "") last = found
  }
  is_open[name] = 0
  return last
}

# Drops a message that only mentions a container, and a "docker exec" that only fetches a value for a plain program.
function without_asides(command,    rest) {
  sub(/(echo|printf|logger) +("[^"`(]*"|'[^']*')( *>&2)? *$/, "echo", command)
  rest = command
  if (!gsub("[$][(][^()]*" engine " exec [^()]*[)]", "", rest)) return command
  return program_in(without_prefix(rest)) == "plain" ? rest : command
}

# Drops the keywords, the label of a case and the variables that precede a command.
function without_prefix(command) {
  sub(/^[ \t]*(case [^ ]+ in[ \t]+)?([^ \t()=]+[)])?[ \t]*/, "", command)
  while (sub(/^(then|do|else|while|until|[{]|[A-Za-z0-9_]+=("[^"]*"|'[^']*'|[^ "'`(])*)[ \t]+/, "", command)) continue
  return command
}

function program_in(command,    is_exec, words, count, i, name) {
  if (command ~ /^trap /) return ""
  # A variable may hold the command that starts the container.
  if (match(command, /^[A-Za-z0-9_]+=["'(]/) && tolower(command) ~ start)
    holds_start[substr(command, 1, RLENGTH - 2)] = 1
  if (tolower(command) ~ start "|" engine " logs.* (-[a-z]*f|--follow)|sleep +inf|tail +-f") return "container"
  # Without a program, exec only redirects.
  is_exec = sub(/^exec( +[0-9]*[<>][<>&]* *[^ ]+)*( +|$)/, "", command) && command != ""
  # It only reports how the program has ended. After "||", that is its own exit code.
  if (!is_exec && command ~ /[$][?]/ && command !~ /[|][|].*[$][?]/) return ""
  sub(/^((env|nice|nohup|sudo|timeout)( +(-[^ ]+|[0-9]+[smhd]?|[A-Za-z_]+=[^ ]*))* +)*"?/, "", command)
  count = split(command, words, /[ \t"']+/)
  if (is_interpreted(command)) return "plain"
  name = words[words[1] == "eval" ? 2 : 1]
  if (gsub(/^[$][{]?|(\[@\])?[}]$/, "", name) && name in holds_start) return "container"
  for (i = 1; i <= count; i++) {
    name = words[i]
    sub(/.*\//, "", name)
    # exec runs no function, and a wrapper may have the name of its program.
    if (is_exec && ((name in is_function) || is_open[name])) continue
    if (name != "" && name in scripts) return last_program(name)
  }
  if (is_exec) return tolower(command) ~ "(^|[^a-z])(" engine "|sleep|tail)([^a-z./]|$)" ? "container" : "plain"
  # A program in shell may run only tools. It is known by its wait at the gate.
  if (command ~ gate_read) reads_gate = 1
  if (command ~ gate_read && !may_run_behind()) return "plain"
  return words[1] ~ /^[A-Za-z.\/$~][^=(]*$/ && !is_tool(tolower(words[1])) ? "plain" : ""
}

# True if a container may still run after the command that has started it.
function may_run_behind(    i) {
  for (i = 1; i <= starts; i++) {
    if (commands[i] !~ /(run|exec)[^a-z]*$/) return 1
    if (options[i] ~ detached "|[^>&]&([^>&]|$)") return 1
  }
  return 0
}

# True for the shell's own words and the usual tools of a script, none of which is a service's program.
function is_tool(word) {
  gsub(/^.*\/|[${}]/, "", word)
  if (word ~ /^(if|then|elif|else|fi|case|esac|for|do|done|break|continue|return|exit|true|false|test|[.])$/) return 1
  if (word ~ /^(source|eval|set|unset|export|local|readonly|declare|shift|read|cd|popd|wait|kill|pkill)$/) return 1
  if (word ~ /^(echo|printf|logger|date|sleep|cat|tee|head|tail|grep|sed|awk|jq|find|sync|sh|bash)$/) return 1
  if (word ~ /^(rm|rmdir|mkdir|mv|cp|ln|ls|touch|chmod|chown|tar|gzip|rsync|scp|umount|ip|iptables|nft)$/) return 1
  if (word ~ /^(git|aws|rclone|pgrep|disown|umask|ulimit|usage|die|fail|fatal|warn|log|log_[a-z]+)$/) return 1
  if (word ~ /^(curl|wget|nc|mail|sendmail|notify-send|redis-cli|psql|systemctl|systemd-notify)$/) return 1
  return word ~ engine "$"
}

# True if the command runs an interpreter, also as a condition or in a shell of its own.
function is_interpreted(command,    word) {
  word = tolower(command)
  sub(/^((el)?if +(! +)?|[(] *|(ba)?sh +-[a-z]*c +["'])/, "", word)
  sub(/[ \t"'].*/, "", word)
  sub(/^.*\/|^[$][{]?/, "", word)
  sub(/[0-9.}]*$/, "", word)
  if (word ~ /^(python|uv|poetry|gunicorn|uvicorn|celery)$/) return 1
  return word ~ /^(node|npm|npx|yarn|pnpm|deno|bun|java|ruby|php|perl|dotnet)$/
}

# Drops comments, and keeps a quoted string from counting as several commands.
function with_whole_strings(text,    done, string) {
  while (match(text, /'[^']*'|"([^"\\]|\\.)*"|[ \t]#[^\n]*/)) {
    string = substr(text, RSTART, RLENGTH)
    done = done substr(text, 1, RSTART - 1)
    text = substr(text, RSTART + RLENGTH)
    gsub(/[;&\n]/, " ", string)
    if (string !~ /^[ \t]#/) done = done string
  }
  return done text
}
