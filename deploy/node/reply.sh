# The last line of a reply: done, refused or unknown.

protocol='understudy-node 2'

saving=''

# One line, whatever a program said: the last line is the verdict.
finish() {
  local verdict
  verdict=$1
  [ -z "$saving" ] || wait "$saving" || verdict="unknown cannot save the epoch in $lib"
  while :; do
    case $verdict in *"$newline"*) verdict="${verdict%%"$newline"*} ${verdict#*"$newline"}" ;; *) break ;; esac
  done
  printf '%s\n' "$verdict"
  exit 0
}
refuse() { finish "refused $*"; }
unknown() { finish "unknown $*"; }
bad() { refuse InvalidArgument "$*"; }
