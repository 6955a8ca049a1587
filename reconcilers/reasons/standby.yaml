title: Replicas and standbys
reasons:
  NoReplica:
    meaning: No replica is in sync.
    remedy: Follow the message, which gives the cause for each node.
    repaired:
      see: each standby's reason
  ReplicaLagging:
    meaning: A replica is connected, but not in sync.
    remedy: Wait. If it lasts, check that replica's network, load and log.
    repaired:
      partly: reconnects a link that stalled in a partition
      ground: reach
  NoEligibleCandidate:
    meaning: The primary is down, and no standby can take over.
    remedy: Restart the old primary, or fix the cause that the message gives for each standby.
    advice: judgement
    repaired:
      partly: starts a crashed Redis, unless that could wipe a replica
      left: a promotion that gives up writes
      ground: choice
  CandidateUnreachable:
    meaning: The standby's Redis is unreachable or unusable.
    remedy: If this lasts, read its log. Then start it, or fix its address, password or network.
    advice: safe
    repaired:
      partly: starts a crashed Redis, with backoff (`repair.crashedRedis`)
      left: restarting a hung Redis
      ground: notBuilt
  CandidateNotReplica:
    meaning: The standby does not replicate from the primary.
    remedy: If it lasts, run `understudy plan`.
    advice: judgement
    repaired:
      fully: repoints it, after preserving data that only it has
  CandidateLinkDown:
    meaning: The standby's replication link is down, which blocks a switchover.
    remedy: "If it waits for a full resync, the message names the save on the primary that holds it up. Otherwise read its Redis log: `masterauth` or the address may be wrong, or its Redis older than the primary's."
    advice: judgement
    repaired:
      partly: corrects `masterauth`, and admits the standby through the resync guard
      ground: reach
  ReplicationAddressDiffers:
    severity: info
    meaning: The standby replicates from another address than the primary's in `spec.nodes`, which may work only for the controller.
    remedy: None is needed. An address that the controller, the nodes and the clients all reach ends it.
    repaired:
      partly: keeps the address that works
      ground: reach
  CandidateSyncing:
    meaning: The standby is in a full resync.
    remedy: Wait until it completes.
    repaired: { ground: transient }
  ResyncFailing:
    waitsFor: person
    title: A full resync keeps failing
    meaning: The standby has begun three full resyncs in a row. Clears once it has been in sync for a minute.
    remedy: Read the Redis logs of both nodes. If they name `client-output-buffer-limit`, raise it in `spec.redis.config`.
    advice: judgement
    repaired:
      partly: raises that limit for the length of the resync (`repair.failedResyncs`)
      left: a limit that the machine may have no memory for
      ground: choice
  RedisCrashLooping:
    waitsFor: person
    title: Redis keeps crashing
    meaning: A Redis was started again three times in a row, by the controller or its supervisor. Without host access, manual restarts count too. Clears after 10 minutes in sync or as the primary, or with a drain.
    remedy: Read its log, and check its machine's memory.
    advice: judgement
    repaired:
      partly: starts it, with backoff (`repair.crashedRedis`)
      ground: reach
  CandidateNeverInSync:
    meaning: The standby has not yet been in sync with this primary.
    remedy: Let it sync; start the primary if it is down. To accept the loss instead, run `understudy accept-data-of NODE`.
    advice: judgement
    repaired:
      partly: lets it catch up, and starts a crashed primary where that is safe
      left: a promotion that gives up writes
      ground: choice
  CandidateHistoryUnknown:
    meaning: The standby's replication ID does not show that it has the primary's data.
    remedy: Start the node that has the data. If the message offers `understudy accept-data-of NODE`, that accepts the loss.
    advice: judgement
    repaired: { see: "`CandidateNeverInSync`" }
  CandidateTooFarBehind:
    meaning: The standby lags by more than `failover.maxLagBytes`, restarted without writes that it had, or lacks writes that the primary saved at a clean stop.
    remedy: Let it catch up; start the primary if it is down. To accept the loss instead, run `understudy accept-data-of NODE`.
    advice: judgement
    repaired: { see: "`CandidateNeverInSync`" }
  CandidateStalenessUnknown:
    meaning: The standby lost its link long before the primary failed, or before its clean stop, so the possible loss is unknown.
    remedy: Start the old primary. To accept the loss instead, run `understudy accept-data-of NODE`.
    advice: judgement
    repaired: { see: "`CandidateNeverInSync`" }
  CandidateDiskFailing:
    meaning: The standby's last snapshot or AOF write failed. It is refused for a switchover and loses a tie in a failover.
    remedy: Fix the cause in its Redis log, such as a failed fork or a full disk. After a failed snapshot, run `BGSAVE` there.
    advice: safe
    repaired:
      partly: runs `BGSAVE` once the disk has room (`repair.failedSaves`)
      ground: reach
  CandidateTooSmall:
    meaning: "The data exceeds the standby's `maxmemory`: as primary it would evict keys or refuse writes. A switchover is refused. A failover raises the limit first."
    remedy: Raise `maxmemory` in `spec.redis.config`.
    repaired:
      partly: raises the limit in a failover
      left: raising it beforehand, since the host may not have more memory
      ground: choice
  CandidateUnproven:
    meaning: The primary left this node because of a fault, and [nothing shows it fixed](../repairs.md#after-a-move). It still takes over in a failover.
    remedy: Fix the fault in the message.
    advice: judgement
    repaired: { ground: reach }
  CandidatePriorityZero:
    meaning: The standby has `replica-priority 0`, so it is never promoted.
    remedy: To allow promotion, set `replica-priority 100` there.
    advice: safe
    repaired: { ground: deliberate }
  CandidateStartsAsReplica:
    meaning: The standby was started with `replicaof`, and cannot save another role. It is not promoted, because its next start would replace its data with an older copy.
    remedy: Restart it [without `replicaof`](../docker.md#a-standby-that-starts-as-a-replica), or fix `ConfigFileNotWritten`.
    advice: judgement
    repaired: { ground: reach }
  CandidateHostSilent:
    meaning: The standby's host is unreachable, so programs cannot start there.
    remedy: Check sshd and the network; run `understudy doctor`.
    repaired: { ground: reach }
  CandidateUnitMissing:
    meaning: A unit in `spec.units` is missing, masked or invalid on a node.
    remedy: Install, unmask or correct the unit file there.
    advice: safe
    repaired: { ground: reach }
  NodeDrained:
    severity: info
    failsDoctor: true
    inDoctor: { subject: drained, urgency: 2 }
    meaning: "The node is drained: the primary moves off it. A primary that has left `spec.nodes` counts as drained until it has handed over."
    remedy: "After maintenance, run `understudy undrain NODE`, or remove `drain: true` from the spec."
    advice: safe
    repaired: { ground: deliberate }
  NodeStopping:
    severity: info
    meaning: The host is shutting down or its Redis is about to stop.
    repaired:
      partly: moves the primary away first
      left: the shutdown
      ground: deliberate
  NodeSwitchedOff:
    meaning: The controller powered the node off to fence it.
    remedy: Power it on.
    advice: safe
    repaired:
      partly: runs `fence.powerOn`
      left: a node without that command
      ground: reach
  NodeFoundOff:
    meaning: The node's fence says that it is off, and nothing shows that the controller powered it off. It may have lost power, been shut down, or be a saved (hibernated) VM. `powerOn` does not apply.
    remedy: If it is a saved VM, discard the saved state. Then power it on.
    advice: judgement
    repaired: { ground: choice, detail: whether it would boot or resume }
  CandidateDataIncomplete:
    meaning: "The standby lacks data: a full resync failed after it dropped its keys, it rejected replicated writes, it evicted keys, or it has fewer keys at the same offset. Or it may: it has restarted after running a server that can drop its primary's writes, such as an older one."
    remedy: Read its Redis log, align modules, version and `rename-command` with the primary, and set `replica-ignore-maxmemory yes`. The controller then resyncs it, or the message gives the command.
    advice: judgement
    repaired:
      partly: forces a full resync (`repair.incompleteData`)
      left: a cause that is still there, such as an older server
      ground: reach
