# Finds units whose container would keep running after the unit has stopped, so that a program could run on
# two nodes. systemd stops the processes in a unit's control group. But a container is a child of its engine,
# such as dockerd, and is outside that group unless an option puts it there
# (docs/docker.md#programs-in-containers). Nor does it get the unit's gate, unless options pass that on.
#
# It only searches the text of the unit's commands, and of the scripts and Compose files that they name.
# `setup` and the local host run this file with only cgroups.sh and helper-containers.sh, so it borrows from no
# other. The caller must have turned off globbing with `set -f`.
#
# Reads: $root, a prefix of all paths that is empty except in tests.
# Sets: no globals.

# Prints the regular files that the text may name: by their path, or in a folder that it names, or in one of
# FOLDERS.
named_files() { # TEXT FOLDERS
  local word folder folders="$2" words
  words=$(printf '%s\n' "$1" | tr -cs 'A-Za-z0-9_./@+-' '\n' | sort -u)
  # Without -f, Compose reads its default files.
  if [ "${1#*compose}" != "$1" ] &&
    printf '%s\n' "$1" | sed -E 's/compose( +-[^ ]+( +[^- ][^ ]*)?)* +(-f|--file)[ =]//g' | grep -Eq 'compose[ "][^;]'; then
    for word in compose docker-compose; do words="$words $word.yaml $word.yml $word.override.yaml $word.override.yml"; done
  fi
  for word in $words; do
    case $word in /?*) [ ! -d "$root$word" ] || folders="$folders $word" ;; esac
  done
  for folder in '' $folders; do
    for word in $words; do
      # A file of the kernel may block its reader.
      case /$folder/$word in */proc/* | */sys/* | */dev/*) continue ;; esac
      [ ! -f "$root$folder/$word" ] || printf '%s\n' "$folder/$word"
    done
  done
}

# Prints the command, the scripts that it runs up to three levels deep, and their Compose files, all without
# comments. A line such as "#shell NAME" precedes each file.
with_scripts() { # COMMAND FOLDER
  local text="$1" more="$1" folders="$2 /usr/local/bin" seen=' ' files file kind _
  [ -n "$1" ] || return 0
  for _ in 1 2 3; do
    files=$(named_files "$more" "$folders") more=''
    for file in $files; do
      case $seen in *" $file "*) continue ;; esac
      case $file:$text in
        *.sh:*) kind=shell ;;
        *.yml:*compose* | *.yaml:*compose*) kind=yaml ;;
        *)
          kind=$(head -c 80 "$root$file" | tr -d '\0' | head -n 1)
          case $kind in '#!'*sh | '#!'*'sh '*) kind=shell ;; '#!'*) kind=other ;; *) continue ;; esac
          ;;
      esac
      seen="$seen$file " folders="$folders ${file%/*}"
      more="$more
$(echo "#$kind ${file##*/}" && head -c 65536 "$root$file" | tr -d '\0' | sed -e '/^[[:space:]]*#/d' -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}')"
    done
    [ -n "$more" ] || break
    text="$text
$more"
  done
  printf '%s\n' "$text"
} 2>/dev/null

container_judge() {
  cat "$parts/units/compose-services.awk"
  cat "$parts/units/last-program.awk"
  cat "$parts/units/earlier-program.awk"
  cat "$parts/units/container-starts.awk"
}

# Prints the input of container-starts.awk.
start_text() { # FOLDER EXECSTART [EXECSTARTPRE EXECSTARTPOST]
  echo '#Pre' && with_scripts "${3-}" "$1" && echo '#Main' && with_scripts "$2" "$1" &&
    echo '#Post' && with_scripts "${4-}" "$1"
}

# Prints a line "FAULT [SERVICE]" for each fault of the containers in the text. TIE and GATES are those of
# container-starts.awk. HELPERS is the hash of a text whose containers need no gate (helper-containers.sh).
container_faults() { # TIE GATES TEXT HELPERS
  local plain_if=''
  [ -z "$4" ] || [ "$4" != "$(hash_start "$3")" ] || plain_if=always
  judge_starts "$1" "$2" "$3" "$plain_if"
}
judge_starts() { # TIE GATES TEXT PLAIN_IF
  printf '%s\n' "$3" | grep -Eiq 'docker|podman|nerdctl|compose' || return 0
  printf '%s\n' "$3" | TIE=$1 GATES=$2 PLAIN_IF=$4 awk "$(container_judge)"
}

# The tie of one of systemd's services is a slice named after it, or Podman's option to keep a container in the
# service's own control group.
read_service() { # UNIT: its own name in $real, $tie and $text
  local shown line line_end='
' folder='' main='' pre='' post=''
  real=''
  shown=$(timeout 5 systemctl show --property=Id,WorkingDirectory,ExecStartPre,ExecStart,ExecStartPost -- "$1") || return 1
  while IFS= read -r line; do
    case $line in
      Id=*) real=${line#*=} ;;
      WorkingDirectory=*) folder=${line#*=} ;;
      ExecStartPre=?*) pre="$pre${line#*=}$line_end" ;;
      ExecStart=?*) main="$main${line#*=}$line_end" ;;
      ExecStartPost=?*) post="$post${line#*=}$line_end" ;;
    esac
  done <<END
$shown
END
  tie="cgroup.parent[=:\"' /]+${real}[.]slice|--cgroups[= ](split|disabled)"
  text=$(start_text "${folder#!}" "$main" "$pre" "$post")
}

service_faults() { # UNIT
  local real tie text
  read_service "$1" || return 1
  container_faults "$tie" /run/understudy-gates "$text" "$(service_helpers "$1")"
}

# On cgroup v1, Docker's default driver makes the slice a folder below the engine, where no stop looks for it.
misplaces_slices() {
  [ ! -e "$root/sys/fs/cgroup/cgroup.controllers" ] &&
    [ "$(timeout 5 docker info --format '{{.CgroupDriver}}' 2>/dev/null)" = cgroupfs ]
}

# Prints "container UNIT FAULT [SERVICE]" for each unit, or for the service that a timer triggers.
tell_containers() { # UNIT...
  local unit fault
  for unit; do
    case $unit in *.timer) unit=$(systemctl show --property=Unit -- "$unit") unit=${unit#Unit=} ;; esac
    service_faults "$unit" | while read -r fault; do
      [ "$fault" != tied ] || { misplaces_slices && fault=cgroup; } || continue
      printf 'container %s %s\n' "$unit" "$fault"
    done
  done
}
