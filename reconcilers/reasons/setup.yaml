title: Setup and maintenance
reasons:
  PasswordOverridden:
    title: Redis ignores its password
    meaning: A `user default` line, as CONFIG REWRITE adds it, overrides `requirepass`. With `nopass`, Redis is open. Only `doctor`, `adopt` and `setup` find it in a file before Redis has restarted.
    remedy: Name the password in `spec.redis.auth.passwordFrom`. Or delete the line that the message names, and restart Redis.
    repaired:
      partly: sets the password of `spec.redis.auth` on a node that has none
      left: any other password
      ground: choice
  IncludeOverridden:
    meaning: CONFIG REWRITE has copied a setting below the `include` that sets it, so the included file no longer decides. Only `doctor` and `adopt` check this.
    remedy: Delete the copy that the message names.
    repaired:
      ground: choice
      detail: either value may be the right one
  ConfigFileReadable:
    meaning: Every user of the node can read a password in a config file of Redis. Only `doctor` and `adopt` check this.
    remedy: Make it private to Redis, and run Redis with umask 007, since CONFIG REWRITE resets the mode.
    repaired: { ground: reach }
  ConfigFileRewritten:
    severity: info
    meaning: A note of `doctor` and `adopt` that the controller runs CONFIG REWRITE on a node. That has [side effects](config-rewrite.md#side-effects).
    remedy: Give the node host access and the start hook, or take the precautions in the message.
    repaired: { ground: reach }
  UnitEnabledAtBoot:
    configFault: true
    meaning: systemd would try to start a program at boot even on a standby. Only its guard prevents that.
    remedy: Run `systemctl disable UNIT` on every node.
    advice: safe
    repaired:
      partly: stops a copy that starts on a standby
      left: "`systemctl disable`"
      ground: notBuilt
  ContainerUnclear:
    configFault: true
    meaning: The host cannot tell [which container is a unit's program](programs.md#unclear-containers), so the program would wait after a power loss.
    remedy: Add the line `ExecStop=-docker stop NAME` to the unit on every node, and run `systemctl daemon-reload`.
    advice: judgement
    repaired:
      partly: finds the container at the unit's next stop
      left: the time until that stop
      ground: unproved
  UnitUnguarded:
    title: A program has lost its guard
    configFault: true
    meaning: The drop-in that guards a program, a timer or its job is gone, or a later one cancels it. The unit can then be started on a standby.
    remedy: Run `understudy node install`, and delete any empty `Assert` line from the unit's other drop-ins.
    advice: safe
    repaired:
      partly: stops a copy that starts on a standby
      ground: reach
  RedisRestartsItself:
    meaning: systemd restarts Redis after a crash, possibly with an old snapshot and before a standby takes over.
    remedy: Set `Restart=no` on the Redis unit.
    repaired:
      ground: choice
  RedisOutsideUnit:
    meaning: Redis runs outside the unit that the spec names, so its host can neither confirm a crash nor fence it.
    remedy: Correct `spec.redis.unit` or `spec.nodes[].redis.unit`.
    repaired:
      ground: choice
  HostUnusable:
    meaning: "The host responds but cannot be used: an unknown host key, rejected credentials, no sudo, or an incompatible node script."
    remedy: Follow the message; usually run `understudy setup`.
    advice: safe
    repaired: { ground: reach }
  NewLoginFails:
    title: A new login would fail
    meaning: The controller's open connection to a Redis, a host or its database works, but a new login fails. The next restart on either side would cut the controller off.
    remedy: Fix what the message names; for SSH, also check `AllowUsers` and the account's expiry. The finding clears within a minute, or within four if the key was refused.
    advice: judgement
    repaired: { ground: reach }
  PasswordNotSet:
    title: A node lacks a password
    meaning: A node asks for no password although the group has one, or lacks the previous password during a rotation. The controller cannot correct that now.
    remedy: Remove the obstacle that the message names, such as a pause.
    advice: judgement
    repaired:
      partly: sets the password as soon as it can
      left: the obstacle
      ground: reach
  LoginWrong:
    meaning: A node rejects the group's password, or has a wrong `masterauth` or `masteruser`.
    remedy: Make the node agree with `spec.redis.auth`, and allow the controller `CONFIG SET`.
    repaired:
      partly: corrects `masterauth` and `masteruser`
      left: a rejected password
      ground: reach
  CommandDenied:
    configFault: true
    meaning: A command that a failover needs is renamed, or denied to the controller's Redis user.
    remedy: Run the `ACL SETUSER` command in the message, or remove the `rename-command` lines.
    advice: safe
    repaired:
      ground: reach
      detail: the controller does not grant itself permissions
  ConfigFileNotWritten:
    meaning: The node's role is not saved, so it could restart in an old role. Its start record was not stored or, without a start hook, the rewrite of redis.conf failed, is overridden, or was skipped as unsafe.
    remedy: Fix the cause in the message, such as permissions, a full or read-only file system, or a line in an included file.
    repaired:
      partly: retries a failed rewrite
      ground: reach
  NoRoomForCopy:
    meaning: A node has less free disk than its data uses in memory, so a snapshot might not be preserved.
    remedy: Free disk space.
    repaired: { ground: reach }
  RunDirectoryFull:
    meaning: A node's `/run` is out of space or inodes. It still takes over, but timers and programs that write there may not start.
    remedy: Free space in `/run`, or drain the node and reboot it.
    repaired: { ground: reach }
  AddressNotServed:
    meaning: Redis does not listen on the virtual IP, or a host does not know the current `spec.address`.
    remedy: Run the commands in the message, in their order.
    advice: safe
    repaired:
      ground: choice
      detail: it changes where clients can reach Redis
  AddressTaken:
    meaning: Another machine responds on the virtual IP.
    remedy: Remove the address there, or change `spec.address`.
    repaired: { ground: reach }
  ControllerBesidePrimary:
    meaning: The controller runs on the primary's machine. If that fails, nothing fails over.
    remedy: Move the controller to a third machine, or run one on each node with a database.
    repaired: { ground: reach }
  PeerControllerMissing:
    meaning: With a database, no second controller has reported for 15 s although its node is up.
    remedy: Run `systemctl start understudy` there, and check that it uses the same database.
    advice: judgement
    repaired:
      ground: reach
      detail: the controller may not start its peer
  PeerControllerImpaired:
    meaning: The second controller runs, but lacks a secret or a fence agent, has another Redis password, or cannot reach what the leader reaches.
    remedy: Run `understudy setup` on the node whose secrets are right. It copies them to the other. Install a missing agent yourself.
    advice: judgement
    repaired:
      ground: choice
  DatabaseOnNode:
    meaning: The controllers' database runs on a node, so no controller can lead when that node dies.
    remedy: Move the database to a third machine.
    repaired: { ground: reach }
  BackupsOnLeader:
    meaning: With a database, a backup directory is on whichever machine leads.
    remedy: Back up over SSH or to S3. For a shared mount, add the reason to `spec.acknowledge`.
    repaired: { ground: choice }
  ControllerBesideStandby:
    meaning: The controller runs on the standby's machine. If that fails, the healthy primary refuses writes.
    remedy: Move the controller to a third machine.
    repaired: { ground: reach }
  SettingsDiffer:
    title: The nodes are configured differently
    configFault: true
    meaning: The nodes differ in a way that matters after a failover, such as settings or ACL users.
    remedy: Align what the message lists.
    advice: judgement
    repaired:
      partly: applies `spec.redis.config` to every node
      left: other differences, where either node may be right
      ground: choice
  TuningDiffers:
    severity: info
    meaning: The nodes differ in settings that affect only speed, memory use or logs, such as `io-threads`. The group stays healthy.
    remedy: Nothing, if the difference is intended.
    repaired: { ground: choice }
  SettingsNotCompared:
    meaning: A node is unreachable or no primary is known, so settings cannot be compared.
    remedy: See `Ready`.
    repaired:
      see: the reason of `Ready`
  DrillFailed:
    meaning: The last drill failed.
    remedy: Fix the cause, then run `understudy drill KIND`.
    advice: safe
    repaired:
      ground: choice
      detail: another drill interrupts the programs, and may fail again
  DrillOverdue:
    meaning: No drill has passed for two scheduled runs.
    remedy: Check `FailoverReady`, then run `understudy drill KIND`.
    advice: safe
    repaired:
      ground: choice
      detail: a drill outside its schedule interrupts the programs
  BackupFailed:
    title: The last backup failed
    meaning: A backup could not be made, read or verified.
    remedy: Fix the cause in the message, then run `understudy backup`.
    advice: safe
    repaired:
      partly: repeats a scheduled backup that stored nothing, up to four times (`repair.failedBackups`)
      ground: reach
  BackupOverdue:
    meaning: There has been no verified backup for two scheduled runs.
    remedy: Run `understudy backup`, and check that the controller runs at the scheduled time.
    advice: safe
    repaired:
      partly: makes up for a missed run
      ground: reach
  SinkFailing:
    meaning: A sink in `spec.notify` does not accept notifications.
    remedy: Fix its URL or credentials, then run `understudy notify test`.
    advice: judgement
    repaired:
      partly: retries with backoff
      ground: reach
  ResyncGuardUnavailable:
    title: The resync guard is off
    meaning: The controller's Redis user cannot manage ACL users, so a primary that restarts empty can wipe its replicas before the controller reacts.
    remedy: Grant the permissions with the command in the message.
    advice: safe
    repaired:
      ground: reach
      detail: the controller does not grant itself permissions
  ResyncHeldBack:
    title: A replica has data that its primary may lack
    meaning: The group is paused, and a replica has data that its primary may lack. The resync guard keeps it from replicating.
    remedy: Run `understudy resume`, which promotes or preserves that data.
    advice: judgement
    repaired:
      ground: deliberate
  ResyncGuardBypassed:
    title: A file bypasses the resync guard
    meaning: A file that Redis reads at start-up enables a user of the resync guard, so its next restart is unguarded.
    remedy: Delete the users `understudy-replica-*` from the file.
    repaired:
      partly: rewrites redis.conf and the `aclfile`
      left: other or read-only files
      ground: reach
  ResyncGuardUnverified:
    meaning: "The controller cannot confirm that a restart would be guarded: a config file is not written, something keeps changing the guard, or the files of a Redis 6.2 cannot be read."
    remedy: Fix `ConfigFileNotWritten` or `ActionIneffective`. For Redis 6.2, give the node host access and a current node script, or upgrade Redis.
    repaired: { ground: reach }
