# Tells the group's Redis from a Redis that belongs to a program. It runs together with container-owner.awk, before it.
#
# These lines follow those of the containers, in this order:
#   #expected PORTS REACH PID...   $group_redis (container-redis.sh)
#   #redis PID ANCESTOR...         a Redis server on this machine
#   #listener ADDRESS:PORT PID     a socket on one of the PORTS
#   #in-slice ID                   a container in the unit's slice
#   #group-redis NAME              what an earlier run has printed
#
# A server goes by the name of its container, or by "-" without one. Prints "#group-redis NAME" for each candidate.

$1 == "#expected" {
  split($2, ports, ",")
  counts_loopback = $3 == "loopback"
  for (i = 4; i <= NF; i++) is_in_redis_unit[$i] = 1
  next
}
$1 == "#redis" { read_redis(); next }
$1 == "#listener" { if ($3 in server_of) note_socket(server_of[$3], $2); next }
$1 == "#in-slice" { is_in_slice[$2] = 1; next }
$1 == "#group-redis" { was_candidate[$2] = 1; next }

function read_redis(    server, at, c) {
  server = "-"
  for (c = 1; c <= count; c++)
    for (at = 2; at <= NF && !(id[c] in is_elsewhere); at++)
      if ($at == pid[c]) { server = name[c]; if (at == 2) is_redis_itself[c] = 1 }
  server_of[$2] = server; is_server[server] = 1
  for (at = 2; at <= NF; at++) if ($at in is_in_redis_unit) has_unit[server] = 1
}

function note_socket(server, socket,    port, p) {
  port = socket
  sub(/.*:/, "", port)
  if (!counts_loopback && socket ~ /^\[?(127\.|::1\]?:)/) { if (port == ports[1]) has_loopback[server] = 1 }
  else if (port == ports[1]) has_port[server] = 1
  else for (p in ports) if (port == ports[p]) is_peer[server] = 1
}
# An engine may publish a port by NAT alone. Its list has "HostIp : ADDRESS HostPort : PORT" for each.
function note_published(c,    binding, i) {
  for (i = split(published[c], binding, "HostIp"); i > 1; i--) {
    sub(/[}].*/, "", binding[i]); gsub(/^ :|HostPort| /, "", binding[i])
    note_socket(name[c], binding[i])
  }
}

# Being the Redis unit's and having the group's port count alike, since the spec may name the wrong unit. The servers
# with the most evidence are the candidates. While there is none, as after a crash, the earlier ones stand.
function find_candidates(    c, server, evidence, most) {
  for (c = 1; c <= count; c++) {
    if (id[c] in is_in_slice || (is_run_by_unit[c] && !is_redis_itself[c])) delete is_server[name[c]]
    else if (is_redis_itself[c]) is_server[name[c]] = 1
    if (name[c] in is_server) note_published(c)
  }
  for (server in is_server) {
    # The other nodes cannot reach a server that has the port on loopback alone.
    evidence[server] = server in has_port ? 1 + (server in has_unit) : (server in has_unit) && !(server in has_loopback)
    if (evidence[server] > most) most = evidence[server]
  }
  if (most) { for (server in evidence) if (evidence[server] == most) add_candidate(server) }
  else for (server in was_candidate) add_candidate(server)
}
function add_candidate(server) {
  is_candidate[server] = 1; candidates++
  print "#group-redis", server
}

# Returns "group-redis" or "unknown-redis" for a container that must not be stopped, and otherwise "".
function foreign_redis(c) {
  if (name[c] in is_peer) return "group-redis"
  if (name[c] in is_candidate) return candidates == 1 ? "group-redis" : "unknown-redis"
  return name[c] in is_server && !candidates ? "unknown-redis" : ""
}
