title: Checks of doctor
intro: These checks are too costly for every pass, so their findings are not in status, metrics or notifications. `spec.acknowledge` takes their names too.
reasons:
  program:
    sameFault: UnitsNotRunning
    meaning: A program does not run on the primary. The message ends with its log.
    remedy: Fix the error in the log.
    advice: judgement
    repaired: { see: "`UnitsNotRunning`" }
  container:
    severity: warning
    meaning: A stop may not end a program's container, so the program would wait instead of moving. `setup` reports it too.
    remedy: Remove the [cause](../programs.md#programs-in-containers) that the message names.
    repaired: { ground: reach }
  job-failed:
    severity: warning
    meaning: The last run of a timer's job failed.
    remedy: Read `journalctl -u UNIT` on the node.
    advice: judgement
    repaired: { ground: reach }
  job-at-boot:
    severity: warning
    meaning: A timer's job is enabled at boot, although only the timer should start it.
    remedy: Run `systemctl disable UNIT` on the node.
    advice: safe
    repaired: { ground: notBuilt }
  refused-login:
    severity: warning
    meaning: Redis rejected a client's password in the last 10 minutes.
    remedy: Give the client the current password.
    repaired: { ground: reach }
  open-secret:
    severity: warning
    meaning: Every user of the controller's machine can read the Redis password or the SSH key.
    remedy: Make it private to the controller's user.
    repaired: { ground: reach }
  unreadable-secret:
    severity: warning
    meaning: A secret that the spec names cannot be read.
    remedy: Fix the source named in the message.
    repaired: { ground: reach }
  single-sentinel:
    severity: info
    meaning: The controller serves the Sentinel protocol, and no peer does. Clients cannot find the primary while it is stopped or its machine is down.
    remedy: Run [two controllers](../two-machines.md), and list both in `--sentinel-peers` and in the clients.
    repaired: { ground: reach }
  mail-without-tls:
    severity: warning
    meaning: The SMTP URL has `?requireTLS=false`, so its password is sent without TLS if the server offers no STARTTLS.
    remedy: Remove that option from the URL.
    repaired: { ground: reach }
  published-password:
    severity: warning
    meaning: Redis has a password that the Compose file once gave to every installation.
    remedy: Set [a new password](../docker.md#a-new-password).
    repaired: { ground: reach }
  postgres-unverified:
    severity: warning
    meaning: A PostgreSQL connection does not fully verify the server's certificate, although it is valid.
    remedy: Set `sslmode=verify-full`.
    repaired: { ground: reach }
  backup-store:
    severity: warning
    meaning: The backup store cannot be listed, so the next backup will fail.
    remedy: Check the address, host key and credentials in `spec.backup.to`.
    repaired: { ground: reach }
  reach:
    severity: critical
    meaning: A node cannot connect to another node's Redis, so it could not replicate from there. `adopt` and `setup` check this too.
    remedy: Check `bind`, the firewalls and the route.
    repaired: { ground: reach }
  overcommit-memory:
    severity: warning
    meaning: The kernel may refuse Redis the memory for a snapshot.
    remedy: Set the sysctl vm.overcommit_memory to 1. For a container, do so on its host.
    repaired: { ground: reach }
  disk:
    severity: warning
    meaning: Less than 10% of the disk with Redis's data is free.
    remedy: Free disk space.
    advice: judgement
    repaired: { ground: reach }
  fence:
    severity: warning
    meaning: A node's fence is unreachable, refuses the login or returns an error. It is listed in place of `FenceFailing`.
    remedy: Fix the cause in the message.
    repaired: { ground: reach }
  redis-at-boot:
    severity: warning
    meaning: Redis does not start when its node boots.
    remedy: Run `systemctl enable UNIT` on the node.
    advice: safe
    repaired: { ground: reach }
  handover-unit:
    severity: warning
    meaning: Redis does not wait for a switchover when its node shuts down, so a reboot can lose writes.
    remedy: Run `understudy node install --node NODE`.
    advice: safe
    repaired: { ground: reach }
  script:
    title: A node needs setup again
    severity: info
    failsDoctor: true
    meaning: The node script is of another version than the controller. If the controller does not support that version, no failover relies on the node's lease. `status` shows this too.
    remedy: Run `understudy setup`, or `understudy node install --node NODE`.
    advice: safe
    repaired: { ground: reach }
  not-examined:
    severity: info
    failsDoctor: true
    meaning: A host responds, but its kernel, clock, disk and network could not be checked. Or a Redis that the controller uses turned the probe away, so no check ran.
    remedy: Fix the cause in the message.
    repaired: { ground: reach }
  huge-pages:
    severity: info
    failsDoctor: true
    meaning: Transparent huge pages are always on, which costs Redis memory and latency while it saves.
    remedy: Set them to `madvise`. For a container, do so on its host.
    repaired: { ground: reach }
  clock:
    severity: info
    failsDoctor: true
    meaning: A node's clock differs from the controller's by more than 5 s.
    remedy: Synchronise it, while that node is a standby.
    repaired: { ground: reach }
  update:
    severity: info
    failsDoctor: true
    meaning: An update of the Redis package is available.
    remedy: Install it, on the standby first.
    repaired: { ground: reach }
  config-damaged:
    severity: critical
    failsDoctor: true
    meaning: Redis will not start again, now or after an upgrade to Redis 7. Its config declares a user or module twice, or has `user` lines beside an `aclfile`.
    remedy: Remove or move the line that the message names.
    repaired: { ground: reach }
  config-rewrite:
    severity: warning
    sameFault: ConfigFileNotWritten
    meaning: CONFIG REWRITE could leave a file that Redis cannot start from.
    remedy: Declare users and modules only in the main config file, and give the node host access.
    repaired: { see: "`ConfigFileNotWritten`" }
  appendfsync:
    severity: warning
    meaning: With `appendfsync no`, a power loss costs up to 30 s of writes.
    remedy: Set it to `everysec`.
    advice: safe
    repaired: { ground: choice }
  maxmemory:
    severity: warning
    meaning: The memory limit is above 90% of the machine's memory.
    remedy: Lower it to about 60%, if the data fits.
    repaired: { ground: choice }
  repl-backlog-size:
    severity: warning
    meaning: The backlog holds less than a minute of writes, so a short network partition causes a full resync.
    remedy: Raise it, if memory allows.
    repaired: { ground: choice }
  client-output-buffer-limit:
    severity: warning
    meaning: The hard limit for replicas is below 64 MiB, so a replica may never get in sync.
    remedy: Raise it to 256 MiB.
    advice: safe
    repaired: { ground: choice }
  repl-timeout:
    severity: warning
    meaning: The replication link times out in less than 20 s.
    remedy: Set it to 60.
    advice: safe
    repaired: { ground: choice }
  stop-writes-on-bgsave-error:
    severity: warning
    meaning: Redis keeps accepting writes when it cannot save them.
    remedy: Set it to `yes`, if a failed snapshot may stop writes.
    repaired: { ground: choice }
  replica-priority:
    severity: warning
    sameFault: CandidatePriorityZero
    meaning: A node has `replica-priority 0`, so it is never promoted.
    remedy: Set it to 100.
    advice: safe
    repaired: { see: "`CandidatePriorityZero`" }
  timeout:
    severity: info
    failsDoctor: true
    meaning: Redis closes idle connections after less than 300 s.
    remedy: Set it to 0.
    advice: safe
    repaired: { ground: choice }
  maxclients:
    severity: warning
    meaning: Redis accepts fewer than 100 connections, which may lock the controller out.
    remedy: Set it to 10000.
    advice: safe
    repaired: { ground: choice }
  auto-aof-rewrite-percentage:
    severity: info
    failsDoctor: true
    meaning: The AOF is never rewritten, so it grows without limit.
    remedy: Set it to 100.
    advice: safe
    repaired: { ground: choice }
