#!/bin/sh
# Made by understudy-node-install. usage: add|hold|reset|remove|ask GROUP INTERFACE IP/LENGTH…
# Lists of addresses are split on purpose:
# shellcheck shell=dash disable=SC2086
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
verb=$1 group=$2 run=/run/understudy/$2 interface=$3
shift 3
newline='
'
# Not from /sys: in a container that may be another's.
know_link() {
  local link
  link=$(ip -o link show dev "$interface") || return 0
  index=${link%%:*} mac=${link#*link/ether } mac=${mac%% *}
}
# Without modules: loading them takes perl 20 ms, and clients wait for this.
announce() {
  local address
  if command -v perl >/dev/null; then
    perl -e '
      my ($index, $mac, @addresses) = @ARGV;
      $mac = pack "H12", $mac =~ s/://gr;
      my $all = "\xff" x 6;
      for (@addresses) {
        s/\/.*//;
        if (/:/) {
          my ($head, $tail) = map { pack "n*", map hex, split /:/ } split /::/;
          my $own = $head . "\0" x (16 - length "$head$tail") . $tail;
          socket my $out, 10, 3, 58 or next;
          setsockopt $out, 41, 18, pack "i", 255;
          setsockopt $out, 41, 17, pack "i", $index;
          send $out, pack("CCnNa16CCa6", 136, 0, 0, 0x20000000, $own, 2, 1, $mac), 0,
            pack("SnNCCx13CL", 10, 0, 0, 0xff, 2, 1, $index);
        } else {
          my $own = pack "C4", split /\./;
          socket my $out, 17, 3, unpack "S", pack "n", 0x0806 or next;
          send $out, pack("a6a6n nnCCn a6a4a6a4", $all, $mac, 0x0806, 1, 0x0800, 6, 4, $_, $mac, $own, $all, $own), 0,
            pack("SnlSCCa8", 17, 0x0806, $index, 1, 0, 6, $all) for 1, 2;
        }
      }' "$index" "$mac" "$@"
  else
    for address; do
      case $address in *:*) ;; *) arping -q -c 1 -A -I "$interface" "${address%/*}" ;; esac
    done
  fi
}
# As "IP/LENGTH": somebody may have set it with another length.
there() { ip -o address show dev "$interface" to "${1%/*}" | sed 's/.* inet6* \([^ ]*\) .*/\1/'; }
is_there() { [ -n "$(ip -o address show dev "$interface" to "${1%/*}")" ]; }
# How long (s) the lease of this host lasts; nothing where there is none.
lease_left() {
  local until='' first=none up
  # As read_lease in ../lease.sh.
  while [ "$until" != "$first" ]; do
    first=$until
    [ -r "$run/lease" ] && read -r until _ <"$run/lease" && read -r up _ <"/proc/uptime" || return 0
  done
  echo $((${until%%.*} - ${up%%.*}))
}
# Whether the controller's renewal, its long lease or a replica's extension still lasts. A host without a lease needs none.
has_lease() {
  local left long extended up
  left=$(lease_left)
  [ "${left:-0}" -lt 0 ] || return 0
  { read -r long <"$run/long-lease" && read -r up _ <"/proc/uptime" && [ "$long" -gt "${up%.*}${up#*.}" ]; } 2>/dev/null ||
    { read -r _ extended <"$run/extended" && read -r up _ <"/proc/uptime" && [ "$extended" -gt "${up%.*}${up#*.}" ]; } 2>/dev/null
}
# Without this, the kernel removes every address of a network together with the first one, which may be ours.
keep_secondaries() { echo 1 2>/dev/null >"/proc/sys/net/ipv4/conf/$interface/promote_secondaries" || :; }
# Returns 0 if the network of one of these IPv4 addresses contains the other.
share_network() { # IP/LENGTH IP/LENGTH
  local IFS=./ length
  set -- $1 $2
  length=$(($5 < ${10:-32} ? $5 : ${10:-32}))
  [ $(((($1 ^ $6) << 24 | ($2 ^ $7) << 16 | ($3 ^ $8) << 8 | ($4 ^ $9)) >> (32 - length))) = 0 ]
}
# The virtual IPs in whose network this machine has had an address of its own.
shared=''
# Adds to $batch what keeps an IPv4 address from being the interface's primary address, which the kernel would
# use as the source of connections. Sets $placed to the address as it must be added. In a network of the
# machine that is with /32, so that it brings no route. After a restart of the network it may stand before the
# machine's own address, and is then added anew.
place() { # IP/LENGTH
  local ip="${1%/*}" family other flags held='' has_own=no is_ahead=no
  while read -r _ _ family other flags; do
    case $family:$other:$flags in
      "inet:$ip/"*) held="$held $other" ;;
      # The virtual IP of another group.
      inet:*deprecated*) ;;
      inet:*'scope global'*)
        case "$shared " in *" $ip "*) ;; *) ! share_network "$1" "$other" || shared="$shared $ip" ;; esac
        case $has_own:$held:$flags in *secondary*) ;; 'no: '*) is_ahead=yes ;; esac
        has_own=yes
        ;;
    esac
  done <<END
$(ip -o address show dev "$interface")
END
  case "$shared " in *" $ip "*) placed=$ip/32 ;; *) placed=$1 ;; esac
  for other in $placed $held; do [ "${other#*/}" = 32 ] || keep_secondaries; done
  for other in $held; do
    [ "$other $is_ahead" = "$placed no" ] || batch="${batch}address del $other dev $interface$newline"
  done
}
# Without a preferred lifetime, an IPv6 address is never the source of a connection. The kernel of a frozen host would go on
# answering for the address, so it expires soon after the lease. The first address counts: a network may lack IPv6.
add() {
  local left how address deadline=3 lifetime placed batch=''
  left=$(lease_left)
  # No later than the watchdog would kill a program.
  [ ! -r "$run/terms" ] || read -r _ deadline _ <"$run/terms"
  case $deadline in 2) lifetime=6 ;; *) deadline=3 lifetime=8 ;; esac
  [ $((${left:-0} + deadline)) -le $lifetime ] || lifetime=$((left + deadline))
  for address; do
    case $address in *:*) how=nodad placed=$address ;; *) how='' && place "$address" ;; esac
    batch="${batch}address replace $placed dev $interface $how valid_lft $lifetime preferred_lft 0$newline"
  done
  printf %s "$batch" | ip -force -batch - 2>/dev/null || is_there "$1" || exit 1
}
# Asks the network which other machine has the address, and prints "IP MAC". It asks as nobody, so that no cache changes.
ask_network() { # IP/LENGTH…
  local address
  for address; do
    case $address in *:*) continue ;; esac
    perl -e '
      my ($index, $mac, $ip) = @ARGV;
      my ($all, $own, $wanted) = ("\xff" x 6, pack("H12", $mac =~ s/://gr), pack "C4", split /\./, $ip);
      my $arp = unpack "S", pack "n", 0x0806;
      socket my $wire, 17, 3, $arp or exit;
      bind $wire, pack "SnlSCCa8", 17, 0x0806, $index, 1, 0, 6, "" or exit;
      send $wire, pack("a6a6n nnCCn a6a4a6a4", $all, $own, 0x0806, 1, 0x0800, 6, 4, 1, $own, "\0" x 4, "\0" x 6, $wanted), 0,
        pack("SnlSCCa8", 17, 0x0806, $index, 1, 0, 6, $all);
      my ($ready, $left) = ("", 0.3);
      vec($ready, fileno($wire), 1) = 1;
      # In all, not after each frame: others in the network ask all the time.
      while ($left > 0) {
        (my $frames, $left) = select my $now = $ready, undef, undef, $left;
        last unless $frames;
        recv $wire, my $frame, 128, 0;
        my ($kind, $from, $address) = unpack "x20 n a6 a4", $frame;
        next if $kind != 2 || $address ne $wanted || $from eq $own;
        print "$ip ", join(":", unpack "(H2)6", $from), "\n";
        exit;
      }' "$index" "$mac" "${address%/*}" 2>/dev/null
  done
}
# Another machine that answers for the address takes clients away.
look_for_strangers() {
  local found
  found=$(ask_network "$@")
  if [ -n "$found" ]; then printf '%s\n' "$found" >"$run/address-taken"; else rm -f "$run/address-taken"; fi
}
know_login() {
  client=redis-cli
  command -v "$client" >/dev/null || client=valkey-cli
  { IFS= read -r user; IFS= read -r REDISCLI_AUTH; } 2>/dev/null <"$run/login" || :
  export REDISCLI_AUTH
  # See ask_by_cli in redis-client.sh.
  [ -z "${REDISCLI_AUTH-}" ] || : "${user:=default}"
}
ask_role() {
  set -- -h "$host" -p "$port" ${user:+--user "$user"} --no-auth-warning role
  [ ! -s "$run/ca" ] || set -- --cacert "$run/ca" "$@"
  [ ! -s "$run/client.pem" ] || set -- --cert "$run/client.pem" --key "$run/client.pem" "$@"
  [ ! -e "$run/ca" ] || set -- --tls "$@"
  # The timeout of uutils adds up to 100 ms.
  "$(command -v gnutimeout || echo timeout)" 1 "$client" "$@" 2>/dev/null
}
# Before a planned move this host is told that it will be next (expect-address): then the address comes with the role.
is_expected() { [ -e "$run/expects-address" ]; }
await_role() {
  local asked=0 host='' port role
  read -r host port <"$run/expects-address" || :
  while is_expected; do
    read_role
    case $role in master*) return ;; esac
    asked=$((asked + 1))
    # A move takes a moment. After that, the controller may have died.
    if [ $asked -lt 500 ]; then sleep 0.002; else sleep 0.5; fi
  done
}
# A connection attempt to an address that nobody has is lost, and repeated after a second only. So the old host goes on for
# a moment without answering for it in the network, and refuses who still comes.
linger() { # IP/LENGTH, prints a line for ip -batch
  local length ignores
  length=128
  case $1 in
    *:*) ;;
    *)
      length=32 ignores=0
      read -r ignores <"/proc/sys/net/ipv4/conf/$interface/arp_ignore" || :
      [ "$ignores" != 0 ] || return 0
      ;;
  esac
  # The kernel removes it by itself.
  echo "address replace ${1%/*}/$length dev lo valid_lft 3 preferred_lft 0"
}
# Once the address is gone, an idle client could never learn that its connection has ended. Redis cannot close those that a
# snapshot's child holds, but the kernel can.
reset_connections() {
  local address
  for address; do ss -HKtn state established src "[${address%/*}]" >/dev/null 2>&1 || :; done
}
remove() {
  local held shown ip set address
  held='' shown=$(ip -o address show dev "$interface")
  for address; do
    ip=${address%/*}
    case $shown in
      # Somebody may have set it a second time, with another length.
      *" $ip/"*" $ip/"*) set=$(there "$address") ;;
      *" $ip/"*) set=${shown#*" $ip/"} set=$ip/${set%% *} ;;
      # An IPv6 address may be written in several ways.
      *) set=$(there "$address") ;;
    esac
    held="$held${set:+ $set}"
  done
  [ -n "$held" ] || return 0
  for set in $held; do case $set in *:* | */32) ;; *) keep_secondaries ;; esac; done
  # The end of the unit may remove it at the same moment.
  {
    for set in $held; do linger "$set"; done
    for set in $held; do echo "address del $set dev $interface"; done
  } | ip -force -batch - 2>/dev/null || for address; do ! is_there "$address" || exit 1; done
}
# If this hangs, the address ends by itself within 8 s. So systemd starts it again when it has heard nothing for 7 s.
still_here() { systemd-notify WATCHDOG_USEC=7000000 WATCHDOG=1 2>/dev/null || :; }
# Sets $host and $port. The node script knows which server on this machine is the group's Redis.
locate_redis() {
  local found
  found=$(timeout 3 "${0%/*}/understudy-node" locate-redis "$group" 2>/dev/null) || return 1
  host=${found% *} port=${found#* }
}
# Sets $role to what Redis here says of its role; to nothing while it does not answer, or its password is unknown.
read_role() {
  role=''
  [ -n "$host" ] || locate_redis || return 0
  role=$(ask_role)
  # Redis may come back at another address.
  [ -n "$role" ] || host=''
}
case $verb in
  ask)
    know_link
    ask_network "$@"
    ;;
  add)
    know_link
    # systemd may start the unit again on a host that was frozen: another one has the address by then.
    has_lease || exit 1
    is_expected || { add "$@" && announce "$@"; }
    ;;
  hold)
    know_link
    know_login
    ! is_expected || { (await_role) && add "$@" && announce "$@"; }
    for pause in 0.2 0.2 0.2 0.2; do sleep "$pause"; announce "$@"; done
    turn=0 host=''
    while sleep 1; do
      know_login
      # The controller may have died in the middle of a move: a host whose Redis is a replica removes the address by itself, for
      # good. That Redis may end then, or come back with its old role.
      read_role
      case $role in slave*) reset_connections "$@" && remove "$@" && exit ;; esac
      present='' missing=''
      for address; do
        if is_there "$address"; then present="$present $address"; else missing="$missing $address"; fi
      done
      if [ -z "$missing" ]; then
        add "$@"
      elif has_lease; then
        add "$@" && announce $missing
      elif [ -n "$present" ]; then
        # This host was frozen: another one may have what is missing.
        add $present
      fi
      still_here
      turn=$((turn + 1))
      # Some may have missed the first announcements.
      [ $turn != 5 ] || announce "$@"
      [ $((turn % 5)) != 0 ] || look_for_strangers "$@"
    done
    ;;
  reset) reset_connections "$@" ;;
  remove)
    rm -f "$run/address-taken"
    remove "$@"
    ;;
esac
