# Whether a unit, as systemd has loaded it, passes its gate to its program. The conf and the drop-in on disk do not prove that.

gate_properties=Environment,EnvironmentFiles,UnsetEnvironment

has_loaded_gate() { # UNIT
  local shown
  shown=$(systemd show --property=$gate_properties -- "$1") && passes_gate "$1" "$shown"
}
passes_gate() { # UNIT PROPERTIES
  local plain="UNDERSTUDY_GATE=/run/understudy-gates/$group/$1" quoted line found=no
  quoted=$plain
  case $plain in *\\*) quoted=$(printf '%s\n' "$plain" | sed 's/\\/&&/g') ;; esac
  while IFS= read -r line; do
    case $line in
      Environment=*) case " ${line#*=} " in *" $plain "* | *" $quoted "* | *" \"$quoted\" "*) found=yes ;; esac ;;
      UnsetEnvironment=*) case " ${line#*=} " in *[\ \"]UNDERSTUDY_GATE[\ =]*) return 1 ;; esac ;;
      EnvironmentFiles=?*)
        line=${line#*=}
        ! overrides_gate "$root${line% (ignore_errors=*}" || return 1
        ;;
    esac
  done <<END
$2
END
  [ $found = yes ]
}
# EnvironmentFile= wins over Environment=.
overrides_gate() { # PATTERN
  local IFS='' file
  set +f
  set -- $1
  set -f
  for file; do
    [ ! -f "$file" ] || ! grep -qs '^[[:space:]]*UNDERSTUDY_GATE[[:space:]]*=' "$file" || return 0
  done
  return 1
}
