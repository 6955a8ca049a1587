# The last line of a reply: done, refused or unknown.

protocol='understudy-node 2'

saving=''
# Lines that go out in one write with the verdict, before and after it.
unsent='' closing=''

# One line, whatever a program said: the last line is the verdict.
finish() {
  local verdict
  verdict=$1
  [ -z "$saving" ] || wait "$saving" || verdict="unknown cannot save the epoch in $lib"
  while :; do
    case $verdict in *"$newline"*) verdict="${verdict%%"$newline"*} ${verdict#*"$newline"}" ;; *) break ;; esac
  done
  send_verdict "$verdict"
  exit 0
}
send_verdict() { printf '%s%s\n%s' "$unsent" "$1" "$closing"; }
refuse() { finish "refused $*"; }
unknown() { finish "unknown $*"; }
bad() { refuse InvalidArgument "$*"; }
