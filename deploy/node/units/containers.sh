# Reads what a unit's commands and scripts say, and tells `doctor` and `setup` which of its containers a stop may not
# end (docs/design/containers.md).
#
# `setup` and the local host run this file without the node script, with the parts that container-record.sh names. The
# caller must have turned off globbing with `set -f`.
#
# Reads: $root, a prefix of all paths that is empty except in tests.

# Prints the regular files that the text may name: by their path, or in a folder that it names, or in one of
# FOLDERS.
named_files() { # TEXT FOLDERS
  local word folder folders="$2" words
  words=$(printf '%s\n' "$1" | tr -cs 'A-Za-z0-9_./@+-' '\n' | sort -u)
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

# Prints those of the files that the text reads in, as with `. /etc/default/bot` or `export $(cat .env)`.
sourced_among() { # TEXT FILE...
  local words file
  words=$(printf '%s\n' "$1" | grep -Eo "(^|[;&|=[:space:]])((\\.|source) +|export +\"?[\$\`])[^;&|]*" |
    tr -d "\"'" | tr '<>`\t\n' '     ')
  shift
  for file; do
    case " $words " in *[/\ ]"${file##*/}"[\ \)]*) echo "$file" ;; esac
  done
}
is_script() { case $1 in *.sh) ;; *) [ "$(head -c 2 "$root$1" | tr -d '\0')" = '#!' ] ;; esac; } # FILE
# Prints the lines of the file that may assign a variable, each behind the mark.
tell_assignments() { # MARK FILE
  { head -c 65536 "$root$2" && echo; } | tr -d '\0\r' | sed -n -e '/^[[:space:]]*#/d' -e "/=/s/^[[:space:]]*/$1 /p"
} 2>/dev/null

# Prints the command, and the scripts that it runs up to three levels deep, without comments. A line "#script NAME
# PATH" precedes each. Of any other file that they source, only the variables follow, as "#sourced LINE".
with_scripts() { # COMMAND FOLDER
  local text="$1" more="$1" others='' folders="$2 /usr/local/bin" seen=' ' files file _
  [ -n "$1" ] || return 0
  for _ in 1 2 3; do
    files=$(named_files "$more" "$folders") more=''
    for file in $files; do
      case $seen in *" $file "*) continue ;; esac
      seen="$seen$file "
      is_script "$file" || { others="$others $file"; continue; }
      folders="$folders ${file%/*}"
      more="$more
$(echo "#script ${file##*/} $(readlink -f "$root$file")" &&
        head -c 65536 "$root$file" | tr -d '\0' | sed -e '/^[[:space:]]*#/d' -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}')"
    done
    [ -n "$more" ] || break
    text="$text
$more"
  done
  printf '%s\n' "$text"
  [ -n "$others" ] || return 0
  for file in $(sourced_among "$text" $others); do tell_assignments '#sourced' "$file"; done
} 2>/dev/null

# Prints a unit's text for container-owner.awk.
unit_text() { # FOLDER EXECSTART [EXECSTARTPRE EXECSTARTPOST EXECSTOP]
  echo '#Pre' && with_scripts "${3-}" "$1" && echo '#Main' && with_scripts "$2" "$1" &&
    echo '#Post' && with_scripts "${4-}" "$1" && echo '#Stop' && with_scripts "${5-}" "$1"
}

# Prints the state of the unit of $record. Unlike look_at, it does not exit if systemd is silent.
active_state() { timeout 5 systemctl show --property=ActiveState -- "${record##*/}" | cut -d= -f2; }

unit_properties=Id,ActiveState,MainPID,InactiveExitTimestampMonotonic,WorkingDirectory,Environment,EnvironmentFiles
unit_properties=$unit_properties,ActiveEnterTimestampMonotonic,ExecMainExitTimestampMonotonic
unit_properties=$unit_properties,ExecStop,ExecStopPost,Type,User,Group,SupplementaryGroups,PermissionsStartOnly

# Sets $id, the unit's own name; $active; $main_pid; and the arguments of note_declared: $began, $folder, $text,
# $variables and $ids.
read_commands() { # UNIT
  local shown line line_end='
' main='' pre='' post='' stop='' user='' primary='' supplementary='' privileged='' is_start_only=no call traits=''
  local ended=0 variable_files=''
  id=$1 active='' main_pid=0 began=0 folder='' variables='' ids=''
  shown=$(timeout 5 systemctl show \
    "--property=$unit_properties,ExecStartPre,ExecStart,ExecStartPost,ExecStartPreEx,ExecStartEx,ExecStartPostEx" \
    -- "$1") || return 1
  while IFS= read -r line; do
    case $line in
      Id=?*) id=${line#*=} ;;
      ActiveState=*) active=${line#*=} ;;
      MainPID=*) main_pid=${line#*=} ;;
      Type=oneshot) traits="#oneshot$line_end" ;;
      User=*) user=${line#*=} ;;
      Group=*) primary=${line#*=} ;;
      SupplementaryGroups=*) supplementary=${line#*=} ;;
      PermissionsStartOnly=yes) is_start_only=yes ;;
      ExecStart*Ex=*flags=*privileged* | ExecStart*Ex=*flags=*no-setuid*) privileged="$privileged${line#*=}$line_end" ;;
      InactiveExitTimestampMonotonic=[1-9]*) began=$((${line#*=} / 10000)) ;;
      WorkingDirectory=*) folder=${line#*=} folder=${folder#!} ;;
      ActiveEnterTimestampMonotonic=[1-9]* | ExecMainExitTimestampMonotonic=[1-9]*)
        ended=$((${line#*=} > ended ? ${line#*=} : ended))
        ;;
      Environment=?*) variables=$(printf '%s\n' "${line#*=}" | grep -Eo '"([^"\\]|\\.)*"|[^ ]+' | sed 's/^"\(.*\)"$/\1/') ;;
      EnvironmentFiles=/*) line=${line#*=} variable_files="$variable_files ${line% (*}" ;;
      ExecStartPre=?*) pre="$pre${line#*=}$line_end" ;;
      ExecStart=?*) main="$main${line#*=}$line_end" ;;
      ExecStop=?* | ExecStopPost=?*) stop="$stop${line#*=}$line_end" ;;
      ExecStartPost=?*) post="$post${line#*=}$line_end" ;;
    esac
  done <<END
$shown
END
  [ "$active $main_pid" != 'active 0' ] || has_own_process "$id" || traits="$traits#no-process $((ended / 10000))$line_end"
  text=$traits$(tell_variables "$variables" $variable_files && unit_text "$folder" "$main" "$pre" "$post" "$stop")
  [ -n "$user" ] || return 0
  call=$(first_call "$text")
  [ -n "$call" ] || return 0
  # A command with the prefix + or ! runs as root.
  [ $is_start_only = no ] || privileged=$pre$post$privileged
  [ "$call" != "$(first_call "$(unit_text "$folder" "$privileged")")" ] || return 0
  ids=$(ids_named "$user" "$primary" $supplementary)
  variables=HOME=$(getent passwd "$user" | cut -d: -f6)$line_end$variables
}
tell_variables() { # VARIABLES FILE...
  local file
  [ -z "$1" ] || printf '%s\n' "$1" | sed 's/^/#variable /'
  shift
  for file; do [ ! -f "$root$file" ] || tell_assignments '#variable' "$file"; done
}
# Without $run, the unit's recorded containers do not count.
has_own_process() { # UNIT
  local run='' pids
  unit_processes "$1"
}

# Prints why a stop might not end the unit's containers, if there is a reason. The command notes the unit in a record
# of its own, and the engine is only read.
container_fault() { # UNIT COMMAND...
  local records record listed
  records=$(mktemp -d) || return 1
  record=$records/$1
  shift
  "$@"
  if [ ! -e "$record/client" ]; then :
  elif ! listed=$(list_containers); then echo engine
  elif is_remote_engine; then echo remote
  elif grep -Eqs '^#client .* (docker|podman|nerdctl)[^ ]* (compose )?exec ' "$record/clients"; then echo shared
  else
    match_containers "$listed" "$(cat "$record/clients" 2>/dev/null)" working |
      awk '$4 == "unknown-redis" { print "redis"; exit } $4 == "unclear" { print $4; exit }'
  fi
  rm -rf "$records"
}
note_service() { # UNIT
  local pids id active main_pid began folder text variables ids
  read_commands "$1" || return 1
  ! unit_processes "$id" || note_clients $pids
  note_declared "$began" "$folder" "$text" "$variables" "$ids"
}

# Prints "container UNIT FAULT" for each unit with a fault, or for the service that a timer triggers. Also prints the
# lines of tell_stopped_container.
tell_containers() { # UNIT...
  local unit fault record engine_path
  find_engine_path
  for unit; do
    record=${run-}/containers/$unit
    case $unit in
      *.timer) unit=$(systemctl show --property=Unit -- "$unit") unit=${unit#Unit=} ;;
      *) each_stopped_container tell_stopped_container note_service "$unit" ;;
    esac
    fault=$(container_fault "$unit" note_service "$unit")
    [ -z "$fault" ] || printf 'container %s %s\n' "$unit" "$fault"
  done
}
