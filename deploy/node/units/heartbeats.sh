# Reads the heartbeat of a program.

# When the program touched its file: "written TIME NOW", and "fractions TIME NOW" with the digits after their
# points. Nothing: there is no file.
sign_in_file() { # PATH
  local touched now
  if ! touched=$(LC_ALL=C stat -L -c '%Y %y' -- "$root$1" 2>&1); then
    case $touched in *'No such file or directory' | *'(os error 2)') return 0 ;; esac
    refuse HeartbeatUnreadable "$1 cannot be read: ${touched##*: }"
  fi
  # Busybox's date may know no %N.
  now=$(date +%s.%N)
  touched=${touched% *}
  printf 'fractions %s %s\n' "${touched##*.}" "${now#*.}"
  touched=${touched%% *} now=${now%.*}
  printf 'written %s %s\n' "$touched" "$now"
}
# Whether the program's page answers with status 200 now: "age 0". Debian has bash; curl and wget may be missing.
sign_in_page() { # URL
  local code rest place port page
  if command -v curl >/dev/null; then
    code=$(curl -s -m 3 -o /dev/null -w '%{http_code}' -- "$1")
  else
    rest=${1#http://}
    place=${rest%%/*}
    port=80
    case $place in *:*) port=${place##*:} ;; esac
    page=/
    case $rest in */*) page=/${rest#*/} ;; esac
    # shellcheck disable=SC2016
    code=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1" && printf "GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n" "$2" >&3 &&
      read -r _ code _ <&3 && echo "$code"' bash "$port" "$page" 2>/dev/null)
  fi
  [ "$code" != 200 ] || echo 'age 0'
}
