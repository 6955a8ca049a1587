# Validation of the arguments of a command.

# A shell reads a leading zero as octal.
is_number() { case $1 in '' | *[!0-9]* | 0?* | ????????????????*) return 1 ;; esac; }
is_seconds() { case $1 in '' | .* | *. | *.*.* | *[!0-9.]* | 0[0-9]* | ????????????????*) return 1 ;; esac; }
is_boot() { case $1 in *[!0-9a-f-]* | '') return 1 ;; esac; [ ${#1} = 36 ]; }
is_terms() { case $1 in '' | *[!0-9a-f]*) return 1 ;; esac; }

is_path() {
  case $1 in [!/]* | '' | *[!A-Za-z0-9_./@+-]* | */../* | */..) return 1 ;; esac
  [ ${#1} -le 4096 ]
}

is_history() { case $1 in '' | *[!0-9A-Za-z]*) return 1 ;; esac; }
is_peers() { case $1 in - | *:*) ;; *) return 1 ;; esac; case $1 in *[!A-Za-z0-9_.:,%-]*) return 1 ;; esac; }

need() { "is_$1" "$2" || bad "$3 is not valid"; }
need_units() { local word; for word; do need unit "$word" 'a unit'; done; }
