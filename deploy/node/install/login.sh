# The controller's user, its key and its sudo rule.

# The policy labels .ssh in /home and /root only. Without a rule of its own, the login is locked out when the machine is
# next relabelled.
key_rule="$home/\\.ssh(/.*)?"
label_keys() {
  selinuxenabled 2>/dev/null || return 0
  if [ "$keys" != "$own_keys" ]; then
    label "${keys%/*}"
  elif command -v semanage >/dev/null 2>&1; then
    semanage fcontext -a -t ssh_home_t "$key_rule" 2>/dev/null || semanage fcontext -m -t ssh_home_t "$key_rule"
    label "${keys%/*}"
  else
    chcon -R -t ssh_home_t "$root${keys%/*}"
    say "SELinux: install semanage (in policycoreutils-python-utils) and run this again, or the next relabel of this machine locks $user out"
  fi
}

forced='restrict,command="sudo -n /usr/local/lib/understudy/understudy-node --forced"'
home_of() { getent passwd "$user" | cut -d: -f6; }

make_login() {
  if id -u "$user" >/dev/null 2>&1; then
    home=$(home_of)
    say "unchanged: the login $user"
  else
    # '*' and not '!': sshd without PAM refuses locked logins. sshd runs the forced command by the login's shell.
    useradd --system --no-create-home --home-dir "$home" --shell /bin/sh --password '*' \
      --comment 'Understudy controller' "$user"
    say "created the login $user, without a password"
  fi
}
check_login() {
  ! id -u "$user" >/dev/null 2>&1 || home=$(home_of)
  need path "$home" "the home folder of $user ($home) cannot be used. Choose a login that does not exist yet: --user LOGIN"
  keys=$home/.ssh/authorized_keys
  if [ -e "$root$keys" ] && grep -v '^[[:space:]]*$' "$root$keys" | grep -Fqv -- "$forced"; then
    die "$user has other keys in $keys. Choose a login that only Understudy uses: --user LOGIN"
  fi
  if [ -e "$root$sudoers" ] && ! grep -q "^$user ALL=" "$root$sudoers"; then
    die "$sudoers belongs to another login. Use that login (--user LOGIN), or remove the other installation first"
  fi
}
# A login in use cannot be removed, and the controller may be logged in; without its key it does not come back.
take_login() {
  local tries why
  tries=0
  until why=$(userdel "$user" 2>&1); do
    tries=$((tries + 1))
    [ $tries -le 30 ] || die "the login $user could not be removed, but its key is gone: $why"
    # Killed with the rest, its user manager would stay behind as a failed unit.
    systemd stop -- "user@$(id -u "$user").service" 2>/dev/null || :
    pkill -KILL -u "$user" 2>/dev/null || :
    sleep 0.1
  done
  say "removed the login $user"
}
write_rule() { # MORE
  cat <<END >"$root$script.sudoers"
# Made by understudy-node-install: the one command, with these very words, that $user may run as root.
Defaults!$script env_keep += "SSH_ORIGINAL_COMMAND"$1
$2
$user ALL=(root) NOPASSWD: $script --forced
END
  chmod 440 "$root$script.sudoers"
  # A bad file there would end sudo for everybody.
  visudo -cqf "$root$script.sudoers" 2>/dev/null
}
grant() { # KEY
  local tty
  printf '%s %s understudy\n' "$forced" "$(printf '%s\n' "$1" | cut -d' ' -f1,2)" | put "$keys" 644
  # Without a serve channel, sudo is called each second, with three lines in the log each time. sudo-rs and sudo before 1.8.29
  # do not know the words. Some machines allow sudo only at a terminal.
  tty="Defaults:$user !requiretty"
  write_rule ', !log_allowed, !pam_session' "$tty" || write_rule '' "$tty" || write_rule '' '' ||
    { rm -f "$root$script.sudoers"; die 'sudo rejects the rule'; }
  put "$sudoers" 440 <"$root$script.sudoers"
  rm -f "$root$script.sudoers"
}
