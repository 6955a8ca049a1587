# Finds harmful lines that CONFIG REWRITE has left in Redis's config files, for `understudy doctor`
# (reconcilers/doctor/config-leftovers.ts). It changes nothing. print_leftovers is the entry point, and runs
# three filters: for a user line that overrides requirepass, for settings that were copied from an included
# file, and for passwords in a file that anyone can read.
#
# The filters take the output of read_config (redis-config.sh) on stdin: FILE LINE ORIGIN NAME ARGUMENT...,
# which are $1 to $5 in awk. FILE is - for the command line, ORIGIN is "generated" for a line that CONFIG
# REWRITE has added, and \c is an empty argument.
#
# Terms and shared globals: deploy/node/README.md.
# Reads: $root, and $user_reader (redis-config.sh). That is the awk function read_user, which parses a user
#   line into user["enabled"], ["nopass"], ["unrestricted"] and ["passwords"].
# Sets: no globals.

# Prints "leftovers", and then "leftover KIND NAME FILE LINE [FILE LINE]" for each, encoded as by read_config.
# The second place is the line that is overridden. Prints nothing if the file cannot be read. Values are
# compared here, and never printed.
print_leftovers() ( # CONFIG_FILE
  directives=$(read_config "$1") || exit 0
  echo leftovers
  printf '%s\n' "$directives" | default_user_leftover "$(printf '%s\n' "$directives" | requirepass_in | sha256sum)"
  printf '%s\n' "$directives" | copied_settings
  printf '%s\n' "$directives" | password_lines | while read -r name file line; do
    ! is_world_readable "$root$(decoded "$file")" || printf 'leftover readable %s %s %s\n' "$name" "$file" "$line"
  done
)

# Prints a leftover if a `user default` line overrides requirepass, which it does wherever it stands. KIND is:
#   open      the line lets anyone in without a password
#   password  it does not accept the password of requirepass
#   pinned    CONFIG REWRITE wrote it. It does no harm yet, but a new requirepass would have no effect
# awk's `overridden` is the place of requirepass. It is empty if there is no password to compare: none is set,
# or it is a variable on the unit's command line. Only a line that CONFIG REWRITE wrote is reported then.
default_user_leftover() { # SHA256_OF_REQUIREPASS
  HASH="#${1%% *}" awk "$user_reader"'
    $4 == "requirepass" { password = $5; overridden = $5 == "\\c" || ($1 == "-" && index($5, "$")) ? "" : " " $1 " " $2 }
    $4 == "user" && $5 == "default" { read_user(user); place = $1 " " $2; origin = $3 }
    END {
      passwords = user["passwords"] " "
      accepted = index(passwords, " >" password " ") || index(tolower(passwords), " " ENVIRON["HASH"] " ")
      kind = overridden == "" || accepted ? "pinned" : user["nopass"] && user["unrestricted"] ? "open" : "password"
      if (user["enabled"] && (kind != "pinned" || origin == "generated")) print "leftover", kind, "user", place overridden
    }'
}

# Prints a leftover for each setting of an included file that CONFIG REWRITE has repeated in the main file.
# KIND is copied if the values agree, and otherwise overriding. Redis writes names and sizes in a spelling of
# its own, so both are normalized: plain() turns 1kb into 1024. The values of save and three other settings
# are not compared, since Redis rewrites them further.
copied_settings() {
  awk '
    function plain(word,   unit) {
      if ($4 ~ /pass|auth/) return word
      unit = word = tolower(word)
      if (word !~ /^[0-9]+([kmg]?b|[kmg])?$/) return word
      sub(/^[0-9]+/, "", unit)
      size = unit ~ /b/ ? 1024 : 1000
      return sprintf("%.0f", word * (unit ~ /k/ ? size : unit ~ /m/ ? size * size : unit ~ /g/ ? size * size * size : 1))
    }
    NR == 1 { main = $1 }
    $4 ~ /^(user|role|loadmodule|include|rename-command|#unread)$/ { next }
    {
      name = $4; value = ""
      sub(/slave/, "replica", name); sub(/ziplist/, "listpack", name); sub(/primary/, "master", name)
      if (name !~ /^(save|dir|client-output-buffer-limit|notify-keyspace-events)$/) for (at = 5; at <= NF; at++) value = value " " plain($at)
      if (!(name in found)) names[++count] = name
      found[name] = ""
      if ($1 != main) { place[name] = $1 " " $2; included[name] = value }
      else if ($3 != "generated") delete place[name]
      else if (name in place) found[name] = (value == included[name] ? "copied " : "overriding ") $4 " " $1 " " $2 " " place[name]
    }
    END { for (at = 1; at <= count; at++) if (found[names[at]] != "") print "leftover", found[names[at]] }'
}

# Prints "NAME FILE LINE" for the first password in plain text of each file.
password_lines() {
  awk '$1 == "-" || $5 == "\\c" || $5 ~ /understudy-no-password$/ { next }
    ($4 ~ /^(requirepass|masterauth|primaryauth|tls-.*-pass)$/ || ($4 == "user" && / >/)) && !seen[$1]++ { print $4, $1, $2 }'
}
# Returns 0 if every user may read the file, and enter each folder above it.
is_world_readable() ( # FILE
  path=$(readlink -f -- "$1") || exit 1
  case $(stat -c %a -- "$path") in *[4-7]) ;; *) exit 1 ;; esac
  while path=${path%/*} && [ -n "$path" ]; do
    case $(stat -c %a -- "$path") in *[1357]) ;; *) exit 1 ;; esac
  done
)
