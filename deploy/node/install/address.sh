# The unit that holds the virtual IP.

# Holds the clients' address where the primary is. ARP and neighbour advertisements tell the network at once: others would
# look for it at the old host for minutes. perl is on every Debian; without it, arping says the most important.
holder=/usr/local/lib/understudy/understudy-address
holder_text() {
  cat "$parts/programs/understudy-address.sh"
}
put_holder() {
  make_folder "${holder%/*}"
  holder_text >"$root$holder.given"
  put "$holder" 755 <"$root$holder.given"
  rm -f "$root$holder.given"
}
address_unit() { # INTERFACE,IP/LENGTH…
  local first
  first=${1#*,}
  first=${first%%,*}
  printf 'understudy-address-%s.service\n' "${first%/*}" | tr A-F a-f
}
check_address() {
  local ip
  address=$(printf '%s' "$extras" | sed -n 's/^address //p')
  [ -n "$address" ] || return 0
  ip link show dev "${address%%,*}" >/dev/null 2>&1 ||
    die "there is no network interface ${address%%,*} here: correct spec.address.interface (ip -brief address shows them)"
  command -v perl >/dev/null 2>&1 || command -v arping >/dev/null 2>&1 ||
    die "the network cannot be told where an address has gone: install perl or arping"
  for ip in $(printf '%s' "${address#*,}" | tr , ' '); do
    refuse_taken "$ip"
    case $(ip route get "${ip%/*}" 2>/dev/null) in
      *' via '*) ;;
      local\ * | *" dev ${address%%,*} "*) continue ;;
    esac
    say "warning: ${ip%/*} is in no network of ${address%%,*}, so clients may not find it there. Check spec.address"
  done
}
ask_network() { holder_text | sh -s -- ask "$group" "${address%%,*}" "$1"; }
# Its clients would come here, and perhaps the controller could reach nobody any more. Another host of the group may have it.
refuse_taken() { # IP/LENGTH
  local found peer own
  found=$(ask_network "$1")
  [ -n "$found" ] || return 0
  for peer in $peers; do
    for own in $(getent ahostsv4 "$peer" | cut -d' ' -f1 | sort -u); do
      [ "$(ask_network "$own")" != "$own ${found#* }" ] || return 0
    done
  done
  die "another machine (${found#* }) has ${1%/*} already: choose an address that no machine has for spec.address"
}
# For each interface in its network: one of them would answer for the address on lo.
ignores_of() { # INTERFACE,IP/LENGTH…
  local first
  first=${1#*,}
  first=${first%%,*}
  { echo "dev ${1%%,*}"; ip -o -4 route show scope link match "${first%/*}" 2>/dev/null; } |
    sed -n 's/.*dev \([^ ]*\).*/net.ipv4.conf.\1.arp_ignore = 1/p' | sort -u
}
put_address() {
  local renewed words
  address=$(printf '%s' "$extras" | sed -n 's/^address //p')
  take_old_address "$address"
  [ -n "$address" ] || return 0
  put_holder
  renewed=$changed
  words=$(printf '%s' "$address" | tr , ' ')
  # Redis can listen there before the address comes.
  put /etc/sysctl.d/60-understudy-$group.conf 644 <<END
net.ipv4.ip_nonlocal_bind = 1
net.ipv6.ip_nonlocal_bind = 1
# An address of another interface is not answered for: the one that moves stays on lo for a moment.
$(ignores_of "$address")
END
  sysctl -q -p "$root/etc/sysctl.d/60-understudy-$group.conf" 2>/dev/null || :
  [ "$(cat "$root/proc/sys/net/ipv4/ip_nonlocal_bind" 2>/dev/null)" = 1 ] ||
    say 'net.ipv4.ip_nonlocal_bind could not be set here: if this is a container, set it on the host below it'
  put "/etc/systemd/system/$(address_unit "$address")" 644 <<END
# Made by understudy-node-install: the address that leads clients to the primary ($group).
[Unit]
Description=Understudy: ${words#* } leads to the primary of $group
After=network.target
# When the machine shuts down, clients need it until another node has taken over.
Before=${handover##*/}
StartLimitIntervalSec=0
[Service]
Type=exec
NotifyAccess=all
WatchdogSignal=SIGKILL
Restart=on-watchdog
ExecStartPre=$holder add $group $words
ExecStart=$holder hold $group $words
ExecStopPost=$holder remove $group $words
TimeoutStopSec=5
END
  label "$holder"
  reload_units
  # Clients do not notice: for a moment the address stays on lo.
  [ $renewed = no ] || systemd try-restart -- "$(address_unit "$address")" 2>/dev/null || :
}
# Of an earlier installation, unless it is the same.
take_old_address() { # INTERFACE,IP/LENGTH…
  local old
  old=$(in_conf address)
  [ -n "$old" ] && [ "$old" != "$1" ] || return 0
  old=$(address_unit "$old")
  systemd stop -- "$old" 2>/dev/null || :
  take "/etc/systemd/system/$old"
  reload_units
}
