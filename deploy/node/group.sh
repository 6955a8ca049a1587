# A group's files on this node, and what its conf allows the controller to touch.

# An installed script serves the groups that root allowed, and in each the units and folders named there.
allowed() { # KIND NAME
  [ "$mode" = forced ] || return 0
  is_named "$1" "$2"
}
is_named() { # KIND NAME
  case $newline$conf in *"$newline$1 $2$newline"*) ;; *) return 1 ;; esac
}
read_conf() {
  local line
  conf=''
  [ -r "$root/etc/understudy/$group.conf" ] || return 0
  while IFS= read -r line; do conf=$conf$line$newline; done <"$root/etc/understudy/$group.conf"
}
enter_group() {
  need group "$1" 'the group'
  group=$1
  lib=$root/var/lib/understudy/$group
  run=$root/run/understudy/$group
  watch=understudy-lease-$group.service
  gates=$root/run/understudy-gates/$group
  holder=$root/usr/local/lib/understudy/understudy-address
  read_conf
  [ "$mode" = piped ] || [ -r "$root/etc/understudy/$group.conf" ] || refuse NotAllowed "the group $group is not set up here"
}
allow_units() {
  local word
  for word; do allowed unit "$word" || refuse NotAllowed "$word is not set up as a unit of the group $group here"; done
}
allow_redis() { allowed redis-unit "$1" || refuse NotAllowed "$1 is not set up as the unit of Redis here"; }
allow_path() {
  [ "$mode" = forced ] || return 0
  allowed data "${1%/*}" || refuse NotAllowed "${1%/*} is not set up as a data folder of the group $group here"
}

# What the spec names beside units and Redis.
allow_more() { # KIND NAME
  allowed "$1" "$2" || refuse NotAllowed "$2 is not set up for the group $group here. Run understudy setup or, without the service: understudy node install --node NAME"
}

# In one step: the watch may read at any moment.
replace() { { printf '%s\n' "$2" >"$1.$$" && mv "$1.$$" "$1"; } || discard_draft "$1"; } # FILE TEXT
