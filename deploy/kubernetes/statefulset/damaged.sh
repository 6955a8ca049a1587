#!/bin/sh
# Runs after Redis has failed (start.sh). It moves damaged data files into /data/preserved, and leaves Redis
# the part that it can read (docs/design/pods.md#damaged-files). Only Redis's own check tools decide what is
# damaged, by their exit status 1.
#
# It exits with 0 if Redis should start again. Any function may exit with 1 instead, if nothing is damaged or
# no safe repair is known. The recover_ functions return only after a repair.
#
# Reads: $config and $transport (common.sh, which also explains the terms).
# Sets: $aside (the folder for the damaged data), $manifest, $block_bytes and $report.
set -eu
# shellcheck source-path=SCRIPTDIR
. "${0%/*}/common.sh"
aside=/data/preserved/$(date -u +%Y-%m-%dT%H-%M-%SZ)-damaged
manifest=appendonly.aof.manifest
block_bytes=1048576
rm -rf /data/trial
trap 'rm -rf /data/trial /data/appendonlydir/trial.manifest' EXIT

# Returns 0 if the tool finds the file damaged, and 1 if it is sound. Sets $report to the tool's output. A
# tool that is missing or killed proves nothing, so the script then exits.
is_damaged() { # TOOL FILE
  report=$("$1" "$2" 2>&1) && return 1
  [ $? = 1 ] || exit 1
}

# Returns 0 if this Redis can read files with that header, such as REDIS0011. It starts a temporary Redis on
# an empty RDB to find out, because Valkey's check tool accepts any header.
knows_format() { # HEADER
  mkdir -p /data/trial && printf '%s\377\0\0\0\0\0\0\0\0' "$1" >/data/trial/dump.rdb || exit 1
  redis-server --dir /data/trial --save '' --port 0 --unixsocket /data/trial/socket &
  while kill -0 $!; do
    redis-cli -s /data/trial/socket shutdown nosave
    sleep 0.1
  done
  wait $!
} >/dev/null 2>&1

# Returns 0 if the tool can judge an RDB that Valkey has compressed. The compression hides the header, so a
# rejected file counts as damaged only if the tool has found the compressed stream itself broken.
knows_compression() { # FILE
  is_damaged redis-check-rdb "$1" || return 0
  printf '%s\n' "$report" | grep -qE 'Corrupt compressed RDB stream|did not end cleanly|Unexpected EOF reading RDB'
}

# Exits unless the tools can judge these files. They also fail on a file that they may not open, and on the
# format of a later release.
require_checkable() { # FILE...
  for file; do
    [ -e "$file" ] || continue
    [ -r "$file" ] && [ -w "$file" ] || exit 1
    header=$(head -c 9 "$file" | tr -cd A-Z0-9)
    case $header in
      REDIS[0-9][0-9][0-9][0-9] | VALKEY[0-9][0-9][0-9]) knows_format "$header" && continue ;;
      VCS*) header=VCS && knows_compression "$file" && continue ;;
      *) continue ;;
    esac
    echo "$file has the format $header, which this Redis cannot read. Go back to the image that wrote it." >&2
    exit 1
  done
}

# Creates $aside, and moves those of the files that exist into it.
set_aside() { # FILE...
  mkdir -p "$aside"
  for file; do [ ! -e "$file" ] || mv "$file" "$aside"; done
}

# Moves the file's bytes from OFFSET on into $aside, and truncates it there. The last block goes first, so
# this needs no more free space than one block.
set_tail_aside() { # FILE OFFSET
  set_aside
  block=$((($(stat -c %s "$1") - $2 - 1) / block_bytes))
  while [ $block -ge 0 ]; do
    from=$(($2 + block * block_bytes))
    dd if="$1" of="$aside/$1.from-$2" bs=$block_bytes iflag=skip_bytes skip=$from seek=$block count=1 conv=notrunc,fsync status=none
    sync "$aside"
    dd if=/dev/null of="$1" bs=1 seek=$from status=none
    block=$((block - 1))
  done
}

# Returns 0 if Redis in another pod answers PING, which it does only once it has loaded its data.
is_other_pod_loaded() {
  for host in $(possible_pods); do ask 2 $transport "$host" ping >/dev/null 2>&1 && return; done
  return 1
}

# Sets the files aside once another pod has loaded its data: without one, the group would open empty. Exits if
# none has within 60 s.
start_empty() { # FILE...
  end=$(($(uptime_seconds) + 60))
  echo "Redis cannot load any of $1. This pod starts without data as soon as another pod has loaded its own." >&2
  until is_other_pod_loaded; do
    [ "$(uptime_seconds)" -lt $end ] || exit 1
    sleep 2
  done
  set_aside "$@"
}

# Prints how many bytes of the AOF in $report are sound, which only says where to cut. Prints nothing if the
# damage is in an RDB.
readable_bytes() { printf '%s\n' "$report" | sed -n 's/^AOF analyzed:.* ok_up_to=\([0-9]*\),.*/\1/p'; }

# Returns 0 if the AOF's manifest is empty or damaged. The tool would go on to the files that it lists, so it
# gets empty ones.
is_manifest_damaged() {
  [ -s /data/appendonlydir/$manifest ] || return 0
  mkdir -p /data/trial/aof || exit 1
  for file in /data/appendonlydir/appendonly.aof*; do true >"/data/trial/aof/${file##*/}" || exit 1; done
  cp /data/appendonlydir/$manifest /data/trial/aof || exit 1
  is_damaged redis-check-aof /data/trial/aof/$manifest
}

# Returns 0 if one file of a multi-part AOF is damaged. Valkey's redis-check-aof rejects a sound RDB as the
# base. Redis 7.0's may mistake an AOF for a manifest, unless one lists it.
is_part_damaged() { # FILE MANIFEST_ENTRY
  case $1 in
    *.rdb) is_damaged redis-check-rdb "$1" ;;
    *)
      echo "$2" >trial.manifest || exit 1
      is_damaged redis-check-aof trial.manifest
      ;;
  esac
}

# Repairs a Redis without an AOF: it sets a damaged dump.rdb aside, or an unused AOF with a damaged manifest.
recover_rdb() {
  require_checkable dump.rdb
  if [ -e dump.rdb ] && is_damaged redis-check-rdb dump.rdb; then start_empty dump.rdb
  # Redis reads the manifest of an AOF that it no longer uses.
  elif [ -e appendonlydir/$manifest ] && is_manifest_damaged; then set_aside appendonlydir/appendonly.aof*
  else exit 1; fi
}

# Repairs the single AOF of Redis 6.2: it cuts the file at the damage, or starts empty if none of it is sound.
recover_single_aof() {
  require_checkable appendonly.aof
  is_damaged redis-check-aof appendonly.aof || exit 1
  bytes=$(readable_bytes)
  if [ "${bytes:-0}" = 0 ]; then start_empty appendonly.aof dump.rdb; else set_tail_aside appendonly.aof "$bytes"; fi
}

# Repairs the AOF of Redis 7 and later. That is a folder with one base file, increments to replay after it,
# and a manifest that lists them:
#   file appendonly.aof.3.base.rdb seq 3 type b
#   file appendonly.aof.7.incr.aof seq 7 type i
# It keeps everything before the first damage, or starts empty without a usable base. The manifest may be the
# damaged file, so a new one is made from the names of the others.
recover_aof() {
  cd appendonlydir
  [ -e $manifest ] || exit 1
  require_checkable appendonly.aof*
  bases=$(printf '%s\n' appendonly.aof* | grep -xE 'appendonly\.aof(\.[0-9]+\.base\.(rdb|aof))?' || :)
  increments=$(printf '%s\n' appendonly.aof* | grep -xE 'appendonly\.aof\.[0-9]+\.incr\.aof' | sort -t . -k 3,3n)
  # shellcheck disable=SC2086 # the names have no spaces
  set -- $bases
  # With no base or several, the names do not show which data is current.
  if [ $# != 1 ]; then
    is_manifest_damaged || exit 1
    start_empty appendonly.aof* ../dump.rdb
    return
  fi
  # Check the files in the order of their replay. $entries collects the manifest lines of the sound ones, and
  # the arguments that are left begin with the first damaged file.
  entries='' type=b
  # shellcheck disable=SC2086
  set -- "$1" $increments
  while [ $# -gt 0 ]; do
    sequence=$(echo "$1" | tr -cd 0-9)
    entry="file $1 seq ${sequence:-1} type $type"
    if is_part_damaged "$1" "$entry"; then break; fi
    entries="$entries$entry\n" type=i
    shift
  done
  # Cut that file at the damage, and set the later ones aside. If all are sound, only the manifest can be bad.
  if [ $# -gt 0 ]; then
    damaged=$1 bytes=$(readable_bytes)
    shift
    if [ $type = b ] && [ "${bytes:-0}" = 0 ]; then
      start_empty "$damaged" "$@" $manifest ../dump.rdb
      return
    fi
    [ -n "$bytes" ] || exit 1
    set_aside "$@"
    set_tail_aside "$damaged" "$bytes"
    entries="$entries$entry\n"
  else
    is_manifest_damaged || exit 1
  fi
  set_aside
  # Keep the old manifest, and replace it with $entries.
  cp $manifest "$aside"
  printf %b "$entries" >trial.manifest
  sync trial.manifest
  mv trial.manifest $manifest
}

cd /data/
if ! starts_from_aof; then recover_rdb
elif [ -d appendonlydir ]; then recover_aof
elif [ -e appendonly.aof ]; then recover_single_aof
else exit 1; fi
echo "The damaged data is in $aside. Redis starts again without it." >&2
