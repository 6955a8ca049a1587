# Writes and removes files atomically and durably: a boot after a power loss depends on them.

# Noted in a file and in advance, so that the run after an interrupted one still reloads systemd.
note_change() { case $1 in /etc/systemd/*) : >"$run/needs-reload" ;; esac; } # FILE
reload_units() {
  [ -e "$run/needs-reload" ] || return 0
  systemd daemon-reload || die 'systemd did not reload its units. Run this again'
  rm -f "$run/needs-reload"
  say 'reloaded the units of systemd'
}
in_conf() { sed -n "s/^$1 //p" "$root$conf" 2>/dev/null || :; } # KIND: its names, as installed now

make_folder() { # FOLDER
  [ ! -d "$root$1/" ] || return 0
  make_folder "${1%/*}"
  mkdir -p "$root$1"
  durable "$root$(dirname "$1")"
}

# Writes stdin to a file in one step, unless the file has that content already; $changed says which.
put() { # FILE MODE
  make_folder "${1%/*}"
  # A name with a dot is nothing to sudo, whatever happens now.
  cat >"$root$1.new"
  chmod "$2" "$root$1.new"
  if cmp -s "$root$1.new" "$root$1" && [ "$(stat -c %a "$root$1")" = "$2" ]; then
    rm -f "$root$1.new"
    changed=no
    say "unchanged: $1"
  else
    note_change "$1"
    durable "$root$1.new"
    mv -f "$root$1.new" "$root$1"
    durable "$root${1%/*}"
    changed=yes
    say "wrote $1"
  fi
}
# With SELinux, sshd, sudo and systemd read only files that are labelled for them.
label() { # FILE...
  local file
  selinuxenabled 2>/dev/null || return 0
  for file; do restorecon -R "$root$file"; done
}

take() { # FILE
  [ -e "$root$1" ] || return 0
  note_change "$1"
  rm -f "$root$1"
  durable "$root${1%/*}"
  say "removed $1"
}
take_wants() { # FILE: the links by which other units want this one
  local link name="${1##*/}"
  set +f
  set -- "$root"/etc/systemd/system/*.wants/"$name"
  set -f
  for link; do [ ! -L "$link" ] || rm -f "$link"; done
}
# The file goes first, so that the stop does not run the unit's ExecStop=.
take_wanted_unit() { # FILE
  [ -e "$root$1" ] || systemd is-active --quiet -- "${1##*/}" || return 0
  take_wants "$1"
  take "$1"
  reload_units
  systemd stop -- "${1##*/}" 2>/dev/null || :
}

put_script() {
  put "$script" 755 <"$root$script.given"
  rm -f "$root$script.given"
}
