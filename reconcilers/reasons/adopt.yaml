title: Checks of adopt and setup
intro: These commands inspect hosts that are not in a group yet. With `--json`, the name is the `subject` of an obstacle. An obstacle stops `setup` unless its row says otherwise.
reasons:
  no-redis:
    severity: critical
    meaning: No Redis listens on a host.
    remedy: Install and start Redis.
    repaired: { ground: reach }
  several-redis:
    severity: critical
    meaning: A host or name has several Redis servers.
    remedy: Choose one with `--port`, or give each its own name.
    repaired: { ground: reach }
  redis-hangs:
    severity: critical
    meaning: Redis does not respond on its own host.
    remedy: Check `systemctl status UNIT` there.
    repaired: { ground: reach }
  redis-refuses:
    severity: critical
    meaning: Redis replies with an error, usually because it needs a password, or TLS fails.
    remedy: Put the password into a file, and pass `--password-from`. For TLS, pass [its options](../security.md#a-client-certificate).
    repaired: { ground: reach }
  redis-mode:
    severity: critical
    meaning: Redis runs in cluster or Sentinel mode.
    remedy: Use a standalone primary with replicas.
    repaired: { ground: reach }
  other-primary:
    severity: critical
    meaning: A host replicates from a server that you did not name.
    remedy: Name that host too.
    repaired: { ground: reach }
  old-redis:
    severity: critical
    meaning: Redis is older than 6.2.
    remedy: Upgrade Redis.
    repaired: { ground: reach }
  two-primaries:
    severity: critical
    meaning: A second host is a primary with data of its own.
    remedy: Decide whose data to keep.
    repaired: { ground: reach }
  listens:
    severity: critical
    meaning: Redis listens only on loopback, so no replica or controller can reach it.
    remedy: Add the host's address to `bind`.
    repaired: { ground: reach }
  no-password:
    severity: critical
    setup: warns
    meaning: Redis has no password, so protected mode rejects other machines.
    remedy: Give every node and your programs the same password.
    repaired: { ground: reach }
  passwords-differ:
    severity: critical
    meaning: The hosts have different Redis passwords.
    remedy: Set the same `requirepass` and `masterauth` on each.
    repaired: { ground: reach }
  other-agent:
    severity: critical
    meaning: Another failover agent, such as Sentinel, runs on a host. `setup --paused` only warns.
    remedy: Take Redis out of its control, then stop it. For Sentinel, [migrate](../migrating-from-sentinel.md).
    repaired: { ground: reach }
  starts-as-replica:
    severity: critical
    meaning: A server that `adopt` got as a URL starts as a replica, and cannot save another role. After a failover to it, a restart would replace its data with an older copy.
    remedy: Restart it [without `replicaof`](../docker.md#a-standby-that-starts-as-a-replica).
    repaired: { ground: reach }
  no-config-file:
    severity: warning
    meaning: A server that `adopt` got as a URL has no config file, so it forgets its role and settings when it restarts.
    remedy: Start it [from a file that it can write](../docker.md#give-a-container-a-config-file).
    repaired: { ground: reach }
  redis-without-unit:
    severity: warning
    meaning: Redis is not a systemd service, so a crash looks like a network partition.
    remedy: Run Redis as a service.
    repaired: { ground: reach }
  units-differ:
    severity: info
    meaning: The hosts run Redis under different unit names.
    remedy: Keep `spec.nodes[].redis.unit` in the generated file.
    repaired: { ground: reach }
  restarts-itself:
    severity: info
    setup: fixes
    meaning: systemd restarts Redis after a crash, so programs may read an old snapshot until the failover.
    remedy: Optionally, set `Restart=no` on the Redis unit.
    repaired: { ground: reach }
  runs-twice:
    severity: critical
    setup: warns
    meaning: A program runs on several hosts at once.
    remedy: If it must run exactly once, stop it on the standby and add it to `spec.units`.
    repaired: { ground: reach }
  not-installed:
    severity: warning
    meaning: A program is not installed on every host.
    remedy: Install it there, without starting it.
    repaired: { ground: reach }
  starts-at-boot:
    severity: warning
    setup: fixes
    meaning: A program starts at boot, even if it runs elsewhere by then.
    remedy: Disable it once the controller runs.
    repaired: { ground: reach }
  fixed-address:
    severity: warning
    setup: warns
    meaning: A program connects to an address that does not move with the primary.
    remedy: Point it at 127.0.0.1.
    repaired: { ground: reach }
  on-standby:
    severity: warning
    meaning: A program runs on a standby, so the controller would move it.
    remedy: Move it to the primary.
    repaired: { ground: reach }
  not-connected:
    severity: warning
    setup: warns
    meaning: A program or a timer's job starts after Redis, but is not connected to it now, perhaps because it keeps crashing.
    remedy: If it must run exactly once, add it to `spec.units`, or name it with `setup --unit UNIT`.
    repaired: { ground: reach }
  no-service:
    severity: warning
    setup: warns
    meaning: A program or a container uses Redis but is tied to no system service, so it cannot move with the primary.
    remedy: If it must run exactly once, make it a service, or name the unit that starts its container with `setup --unit UNIT`.
    repaired: { ground: reach }
  outside-clients:
    severity: warning
    setup: warns
    meaning: Programs on other machines use this Redis.
    remedy: Give them a way to [find the primary](../clients.md).
    repaired: { ground: reach }
