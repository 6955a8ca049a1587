# Reads Redis's config file and its includes.

# The last replicaof in the order in which Redis reads its files, as "FILE HOST PORT" in $role: CONFIG REWRITE leaves
# the files alone that redis.conf includes. $2: how deep they may lie in each other. By sed first: the shell reads a file
# byte by byte, and Debian's redis.conf is 100 kB of comments.
role_in() { # FILE DEPTH
  local key value rest
  [ "$2" -gt 0 ] && [ -r "$root$1" ] || return 0
  while read -r key value rest; do
    case $key in
      [Rr][Ee][Pp][Ll][Ii][Cc][Aa][Oo][Ff] | [Ss][Ll][Aa][Vv][Ee][Oo][Ff]) role="$1 $value $rest" ;;
      [Ii][Nn][Cc][Ll][Uu][Dd][Ee]) roles_in "$value" $(($2 - 1)) ;;
    esac
  done <<END
$(tr '\t\r"' '   ' <"$root$1" | sed -n '/^ *[RrSsIi][EeLlNn][PpAaCc]/p')
END
}
roles_in() { # PATTERN DEPTH
  local depth
  case $1 in /*) ;; *) return 0 ;; esac
  set +f
  set -- "$2" $root$1
  set -f
  while [ $# -gt 1 ]; do
    role_in "${2#"$root"}" "$1"
    depth=$1
    shift 2
    set -- "$depth" "$@"
  done
}
