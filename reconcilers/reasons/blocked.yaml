title: Changes that wait or are blocked
reasons:
  Paused:
    severity: info
    meaning: "The group is paused: the controller changes nothing and does not fail over."
    remedy: Run `understudy resume`.
    advice: safe
    repaired: { ground: deliberate }
  OtherFailoverAgent:
    waitsFor: person
    meaning: A Sentinel also monitors these servers, so the controller changes nothing.
    remedy: Stop every Sentinel, in [the order of the migration](../migrating-from-sentinel.md).
    repaired:
      ground: choice
      detail: only one of the two may manage the group
  OtherController:
    waitsFor: person
    inDoctor: { urgency: 1 }
    meaning: Another controller or group already manages these Redis servers, so this one changes nothing.
    remedy: Stop one controller or delete one group; the other then takes over.
    advice: judgement
    repaired:
      ground: choice
      detail: only one of the two may manage the group
  ShardHandover:
    meaning: The previous shard has not released the group.
    remedy: Wait 25 s.
    repaired: { ground: transient }
  NoShard:
    waitsFor: person
    meaning: The group left its shard, and no other took it.
    remedy: Correct its labels.
    repaired:
      ground: choice
  FailoverIsManual:
    waitsFor: person
    meaning: "`failover.mode` is `Manual`, so a failover needs your request."
    remedy: When the primary is down, run `understudy switchover NODE`.
    advice: judgement
    repaired: { ground: deliberate }
  CoolingDown:
    severity: info
    meaning: The last failover was less than `failover.cooldownSeconds` ago. [Some moves wait](spec.md#specfailover) meanwhile.
    remedy: "None: it ends by itself. `understudy switchover NODE` is not delayed."
    advice: judgement
    repaired: { ground: transient }
  FencingMissing:
    waitsFor: person
    meaning: Nothing proves, or would prove, that a failed node has stopped. Also refuses a `power-off` drill without `fence.powerOn`.
    remedy: In an outage, power the node off, then run `understudy confirm-off NODE`. Otherwise set `nodes[].fence`, get a lease (`nodes[].ssh`, and `failover.lease` set to `Always`), choose `BestEffort` fencing, or acknowledge it.
    advice: judgement
    repaired: { ground: unproved }
  WriteFenceUnproven:
    title: A failover cannot rely on the write fence
    meaning: The primary's Redis turns new connections away, so its watchdog might not wake the write fence. After a partition or a power loss, writes wait for the lease. If the watchdog cannot stop Redis either, they wait for you.
    remedy: Raise `maxclients`, close leaked connections, or fix the login.
    advice: judgement
    repaired: { ground: choice }
  WaitingForLease:
    meaning: An unreachable node may accept writes or run programs until its lease expires.
    remedy: Wait until the time in the message. Or power the node off, then run `understudy confirm-off NODE`.
    advice: judgement
    repaired: { ground: transient }
  ClientsLockedOut:
    meaning: A client of the primary is connected as an ACL user that the standby lacks, or that has fewer passwords or rights there. A switchover, failback, drain, drill or rollout does not begin.
    remedy: Set the user on the standby with `ACL SETUSER`, or disconnect its clients.
    advice: judgement
    repaired:
      ground: choice
      detail: only an administrator may grant access
  FilesDiffer:
    meaning: The standby would run other code than the primary (`units[].sameFiles`), so a [planned move](../maintenance.md#is-the-standby-ready) does not begin.
    remedy: Deploy the same version to both, or force the move with `--force`.
    advice: judgement
    repaired: { ground: choice }
  ClocksDiffer:
    title: The nodes' clocks differ
    meaning: The standby's clock is over 5 s off the primary's, so keys would expire at the wrong time there. A planned move does not begin.
    remedy: Synchronise the clocks, or force the move with `--force`.
    advice: judgement
    repaired: { ground: reach }
  WaitingForPrograms:
    waitsFor: start
    severity: info
    meaning: A warm program is loading on the standby, so a planned move waits before it stops anything.
    remedy: "None: the move begins when it has loaded, or has had its `heartbeat.startupSeconds`."
    repaired: { ground: transient }
  WaitingForWindow:
    severity: info
    meaning: A planned move waits until [`switchover.window`](../maintenance.md#a-window-for-planned-moves) opens, or a rollout or drill was refused outside it. The message says when it opens.
    remedy: Wait, or move now with `understudy switchover NODE --force`.
    advice: judgement
    repaired: notAFault
  WaitingForSnapshot:
    waitsFor: data
    severity: info
    meaning: Before 7.2, Redis cannot disconnect clients during a snapshot or an AOF rewrite, so a switchover waits for its end.
    remedy: "None: the switchover begins when it has ended, or has run for 5 minutes."
    repaired: { ground: transient }
  WaitingForCatchUp:
    waitsFor: data
    severity: info
    meaning: The standby receives the primary's writes but is far behind, so a switchover waits before it stops anything.
    remedy: "None: the switchover begins when the standby lacks only the latest writes."
    repaired: { ground: transient }
  OldPrimaryHostSilent:
    meaning: A host is unreachable, so nothing proves that its programs have stopped, or that its watchdog runs.
    remedy: Restore SSH access to the host named in the message.
    repaired: { ground: unproved }
  ReplicaWritable:
    meaning: "The primary has `replica-read-only no`: once demoted, it would accept writes and lose them."
    remedy: If it lasts, allow the controller `CONFIG SET` there.
    repaired:
      fully: sets `replica-read-only yes`
  RetryingLater:
    meaning: A switchover was rolled back and will be retried with backoff.
    remedy: Fix the cause in the message. To cancel, set `spec.primary` to the current primary.
    repaired:
      fully: retries with backoff
  SwitchoverFailed:
    meaning: A switchover was rolled back and will not be retried.
    remedy: Fix the cause in the message, then run `understudy switchover NODE`.
    advice: safe
    repaired:
      ground: reach
      detail: the cause lasts, and each attempt stops healthy programs
  FailedOver:
    severity: info
    meaning: The primary has moved away from the node in `spec.primary`, usually in a failover. If an automatic failback waits for its window or the cooldown, the message says until when.
    remedy: Run `understudy failback`, or set `spec.primary` to the current primary.
    advice: safe
    repaired:
      partly: moves back if `failback.policy` is `Automatic`
      left: any other failback, since it interrupts the programs
      ground: choice
  ComparingData:
    waitsFor: data
    severity: info
    meaning: After a restart, the controller compares a replica's keys with the primary's. If they differ, the replica's data is preserved before it resyncs.
    remedy: Wait.
    repaired: { ground: transient }
  PreservingData:
    waitsFor: data
    severity: info
    meaning: A node may have writes that the primary lacks. Its snapshot is being preserved before it becomes a replica.
    remedy: Wait.
    repaired: { ground: transient }
  PreserveImpossible:
    waitsFor: person
    meaning: A snapshot of diverged data cannot be preserved, so the node cannot become a replica.
    remedy: Fix the cause in the message, such as a full disk, where `understudy dismiss` deletes older snapshots. To discard that data, run `understudy accept-data-of PRIMARY`.
    advice: judgement
    repaired:
      partly: retries
      left: freeing space, or discarding the data
      ground: choice
  SettingRefused:
    waitsFor: person
    meaning: Redis rejects a setting in `spec.redis.config`.
    remedy: Correct or remove the setting. One that Redis takes only at start belongs in its config file, or in the Redis chart's `startConfig`.
    repaired:
      ground: choice
  RoleChangeRefused:
    meaning: Redis rejects the command that changes its role.
    remedy: Fix the error in the message on that node; the controller then continues.
    repaired:
      partly: retries
      ground: reach
  WaitingForReplica:
    meaning: An unreachable replica may have writes that the others lack. The failover waits up to `failover.waitForReplicaSeconds` for it.
    remedy: Bring that replica back, or wait.
    advice: judgement
    repaired: { ground: transient }
  WaitingForRestart:
    meaning: The primary has failed while its standby was cut off, and a restart would keep writes that the standby lacks. The failover waits up to 25 s for that restart.
    remedy: Wait. On a node without a host, start Redis unless something else does. To give the writes up now, run `understudy accept-data-of NODE`.
    advice: judgement
    repaired: { ground: transient }
