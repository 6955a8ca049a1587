# shellcheck shell=sh
# Helpers that the pod's other scripts source: how to reach Redis in this pod and in the others, and how to
# read and write its config file. docs/design/pods.md gives the design. The scripts are:
#   hooks.sh           what Kubernetes runs: the start, the readiness probe and the stop hook
#   start.sh           runs Redis, after tls-change.sh, config.sh and password.sh have prepared its start
#   damaged.sh         repairs the data files after Redis has failed
#   snapshots.sh       the sidecar, which serves /data/preserved to the controller
#   follow-secrets.sh  applies new certificates and passwords, in the sidecar
#
# The terms of all these scripts:
#   controller     Understudy's own process. It runs in another pod, and decides which Redis is the primary
#   handover       the controller's planned swap of the primary and a replica, which loses no write
#   write fence    min-replicas-to-write, with which a primary refuses writes while it has no replica
#   resync guard   each replica logs in as an ACL user understudy-replica-NODE that the controller enables
#   guarded pod    one whose config file has such a user, which shows that a controller has set it up
#   transport      how a Redis is reached: "tls" or "plain"
#   sidecar        the pod's second container (snapshots.sh), with a Redis of its own on port 6380
#   copied volume  one that a pod of another name has written, as after a restore into another namespace
#   mounted password, saved password
#                  the one in the Secret, and the one in the config file. They differ during a rotation
#
# Reads: the Secrets that are mounted at /auth and /tls.
# Sets: $config (Redis's config file), $password_file, $transport (this pod's) and $saved_name (is_copy).
#   POSIX sh has no local variables, so the functions also overwrite $up, $self, $pod, $number, $saved,
#   $mounted, $theirs and $file.
config=/data/redis.conf password_file=/auth/password
if [ -d /tls/ ]; then transport=tls; else transport=plain; fi
# The files on the volume hold the password and all data. Redis inherits this.
umask 077

# Prints the uptime in whole seconds. Timeouts use it, because the wall clock may be set.
uptime_seconds() { read -r up _ </proc/uptime && echo "${up%.*}"; }

# Prints the lines of redis.conf that serve TLS on PORT, or nothing without TLS.
tls_settings() { # PORT
  [ "$transport" = tls ] || return 0
  printf '%s\n' 'port 0' "tls-port $1" 'tls-cert-file /tls/tls.crt' 'tls-key-file /tls/tls.key' \
    'tls-ca-cert-file /tls/ca.crt' 'tls-auth-clients no' 'tls-replication yes'
}

# Returns 0 for a guarded pod. The pattern matches both a user line and a masteruser line.
is_guarded() { grep -qs '^[a-z]*user "understudy-replica-' "$config"; }

# Returns 0 for a copied volume. Sets $saved_name to the pod that saved the config file, which is in
# replica-announce-ip because start.sh gives each Redis its pod's name there.
is_copy() {
  saved_name=$(sed -n 's/^replica-announce-ip "\(.*\)"$/\1/p' "$config" 2>/dev/null) && self=$(hostname -f) &&
    [ "${saved_name:-$self}" != "$self" ]
}

# Returns 0 if Redis must not load its AOF, although the config file asks for one: dump.rdb has the data, and
# the AOF is missing or stale. Redis was then killed while it wrote a first AOF, or one after a full resync.
is_aof_unfinished() {
  [ -s /data/dump.rdb ] || return 1
  # Redis 6.2 has this one file, which is empty until the AOF is complete.
  [ ! -s /data/appendonly.aof ] || return 1
  # Later versions write the manifest last.
  [ -e /data/appendonlydir/appendonly.aof.manifest ] || return 0
  # They append to the temporary file only while the files of the manifest no longer get the writes.
  for file in /data/appendonlydir/appendonly.aof*; do
    # shellcheck disable=SC3013 # dash and ash have -nt
    [ /data/appendonlydir/temp-appendonly.aof.incr -nt "$file" ] && [ /data/dump.rdb -nt "$file" ] || return 1
  done
}

# Returns 0 if the config file turns the AOF on.
asks_for_aof() { grep -qix 'appendonly yes' "$config"; }
# Returns 0 if Redis is to start from its AOF, and 1 if from dump.rdb.
starts_from_aof() { asks_for_aof && ! is_aof_unfinished; }

# Replaces the config file atomically. Returns non-zero if it cannot.
replace_config() { # TEXT
  printf '%s\n' "$1" >"$config.new" && sync "$config.new" && mv "$config.new" "$config"
}

# Prints the password in the Secret.
mounted_password() { tr -d '\r\n' <"$password_file"; }
# Prints it as a requirepass line.
password_setting() { printf 'requirepass "%s"\n' "$(mounted_password | sed 's/[\\"]/\\&/g')"; }
# Prints the ACL rule that adds a password by its hash, or nothing for an empty one.
rule_for() { [ -z "$1" ] || echo "#$(printf %s "$1" | sha256sum | cut -c 1-64)"; } # PASSWORD

# Prints the saved password. sed removes the quotes, and printf %b decodes the \xHH with which Redis escapes a
# byte. `env` selects the program printf, since the shell's own may not know \xHH.
saved_password() { env printf %b "$(sed -n '/^requirepass "/ { s/^[^"]*"//; s/"$//; s/\\"/"/g; p; }' "$config" 2>/dev/null)"; }

# Runs redis-cli with a timeout, and prints the reply. Returns 1 for an error reply or a failed connection,
# and another non-zero status after a timeout.
ask_with() { # PASSWORD SECONDS TRANSPORT HOST ARGUMENT...
  (
    REDISCLI_AUTH=$1 seconds=$2 over=$3 host=$4
    export REDISCLI_AUTH
    shift 4
    if [ "$over" = tls ] && [ "$host" != 127.0.0.1 ] && [ -d /tls/ ]; then
      set -- --tls --cacert /tls/ca.crt "$@"
    # The pod's own Redis must be reachable with an expired certificate, and with that of the previous CA.
    elif [ "$over" = tls ]; then set -- --tls --insecure "$@"; fi
    exec timeout "$seconds" redis-cli -e -h "$host" "$@"
  )
}

# As ask_with, with the saved password. If that returns 1, it tries again with the mounted password, since
# Redis may accept only one of the two during a rotation. Returns the status of the last try.
ask() { # SECONDS TRANSPORT HOST ARGUMENT...
  saved=$(saved_password) mounted=$(mounted_password)
  ask_with "${saved:-$mounted}" "$@" ||
    { [ $? = 1 ] && [ "${saved:-$mounted}" != "$mounted" ] && ask_with "$mounted" "$@"; }
}

# Prints INFO replication of this pod or of HOST. Prints nothing if that fails, and still returns 0.
replication() { ask 2 "${2:-$transport}" "${1:-127.0.0.1}" info replication 2>/dev/null | tr -d '\r'; } # [HOST [TRANSPORT]]

# Prints plain or tls, or nothing if no server answers. It sends no password. Plain is tried first, since a
# plain server would let TLS time out.
transport_of() { # HOST PORT
  if timeout 2 redis-cli -h "$1" -p "$2" ping >/dev/null 2>&1; then echo plain
  elif timeout 2 redis-cli -h "$1" -p "$2" --tls --insecure ping >/dev/null 2>&1; then echo tls; fi
}
# Returns 0 if that server answers, and differs from this pod in whether it uses TLS.
has_other_transport() { theirs=$(transport_of "$@") && [ "${theirs:-$transport}" != "$transport" ]; } # HOST PORT

# Prints this pod's number in the StatefulSet.
ordinal() { self=$(hostname -f) && self=${self%%.*} && echo "${self##*-}"; }
# Prints the DNS name of the pod with that number: on redis-0.redis-pods.shop.svc, `pod_at 1` prints
# redis-1.redis-pods.shop.svc.
pod_at() { self=$(hostname -f) && pod=${self%%.*} && echo "${pod%-*}-$1.${self#*.}"; } # ORDINAL
# Prints the DNS name of pod 0 or, on pod 0, that of pod 1.
other_pod() { pod_at $(($(ordinal) == 0)); }

# Prints the DNS names that other pods may have. A pod does not know the size of its group, which has at most
# 16 nodes.
possible_pods() {
  self=$(hostname -f) && pod=${self%%.*}
  for number in 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do
    [ "$number" = "${pod##*-}" ] || echo "${pod%-*}-$number.${self#*.}"
  done
}
