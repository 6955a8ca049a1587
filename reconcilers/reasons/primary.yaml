title: The primary
reasons:
  PrimaryProcessDead:
    meaning: "Redis has exited: replicas lost their link, and the host reports a crash or the port is closed."
    remedy: Find the cause in the Redis log.
    repaired:
      fully: fails over, then starts the crashed Redis as a replica (`repair.crashedRedis`)
  PrimaryStopped:
    meaning: Redis was stopped cleanly or is shutting down. Triggers a failover after `failover.stoppedGraceSeconds`, if a standby has every write.
    remedy: Start Redis again. Before planned work, run `understudy drain NODE --wait`.
    repaired:
      partly: fails over
      left: the stopped Redis
      ground: deliberate
  PrimaryPortClosed:
    meaning: Redis is running but refuses connections. It is fenced after `failover.unreachableAfterSeconds`.
    remedy: Check `bind`, `port` and the firewall.
    repaired:
      fully: fences it, fails over, and starts it again as a replica
  PrimaryHung:
    meaning: Redis is running but responds to neither the controller nor its replicas. It is fenced after `failover.unreachableAfterSeconds`.
    remedy: Check the host for a stalled disk, swapping or a suspended process.
    repaired:
      fully: fences it, fails over, and starts it again as a replica
  PrimaryHostDown:
    meaning: Redis is unreachable or its port closes each connection, no host reports on it, and replicas lost their link.
    remedy: Check power and network. If the failover waits, `Ready` gives the reason.
    repaired:
      partly: fails over once the node is fenced
      ground: reach
  PrimaryNotAnswering:
    meaning: "The primary missed a probe, but replicas heard from it a moment ago. In `ReplicaInSync`: there is no working primary to compare with."
    remedy: Wait, or see `PrimaryAvailable`.
    repaired: { ground: transient }
  PrimaryIsolatedFromController:
    title: Understudy cannot reach the primary
    meaning: A network partition separates the controller from the primary, which still has a replica. No failover.
    remedy: Fix routes and firewall between the controller and the primary.
    repaired: { ground: reach }
  PrimaryIsolated:
    meaning: Redis runs on its host, but neither the controller nor a replica can reach it.
    remedy: Check the node's firewall and network.
    repaired: { ground: reach }
  PrimaryUnreachable:
    title: Understudy cannot reach the primary
    meaning: The primary is unreachable, and no replica is available to confirm that or take over.
    remedy: Check the controller's network, then the nodes.
    advice: judgement
    repaired:
      partly: starts a crashed Redis, unless that could wipe a replica
      left: a node that is only unreachable
      ground: unproved
  PrimaryUnverified:
    meaning: The primary has restarted, and a replica may have newer data. The controller compares their keys for up to 2 s, or waits for a replica that is not back yet. If the primary is known to have lost data, and the replica has persistence, that wait has no limit.
    remedy: Wait, or start the replica. If it will not return, `understudy accept-data-of PRIMARY` gives its data up and ends the wait.
    advice: judgement
    repaired:
      fully: compares the data, and continues with the newer
  PrimaryRestartedStale:
    meaning: The primary restarted with older data. A replica that still has the newer data takes over; without one, the loss is recorded.
    remedy: Check the loss in `understudy status`. Set `Restart=no` on the Redis unit.
    repaired:
      fully: promotes the replica with the newer data
  PrimaryDemoted:
    meaning: The recorded primary has become a replica, and no node is primary.
    remedy: Find what ran `REPLICAOF`, or a stale `replicaof` line in redis.conf.
    repaired:
      fully: promotes an eligible node
  PrimaryLoading:
    meaning: The primary is loading its data. Triggers a failover after half of `failover.blockedAfterSeconds`.
    remedy: Wait, or run `understudy switchover NODE` to fail over sooner.
    repaired:
      fully: fails over if it lasts
  PrimaryBlocked:
    meaning: A command or script blocks Redis. See `failover.blockedAfterSeconds`.
    remedy: Fix the client that sent it.
    repaired:
      fully: kills the script, or fails over
  PrimaryUnauthorised:
    title: The primary rejects the group's password
    meaning: The primary rejects the group's password. No failover.
    remedy: Make `spec.redis.auth` and the node's `requirepass` or ACL user agree.
    repaired:
      ground: reach
  PrimaryDiskFailing:
    title: The primary cannot save its data
    meaning: The primary cannot save its data.
    remedy: Fix the cause in its Redis log, such as a failed fork or a full disk. After a failed snapshot, run `BGSAVE` there.
    advice: safe
    repaired:
      partly: switches over if it refuses all writes and a standby would accept them (`repair.refusedWrites`), and runs `BGSAVE` once the disk has room (`repair.failedSaves`)
      ground: reach
  PrimaryRefusesWrites:
    title: The primary refuses writes
    meaning: "As the cause of a switchover: the primary refused all writes, and the standby would accept them. As a finding: `min-replicas-to-write` is not met."
    remedy: After a switchover, fix the disk or `maxmemory` of the old primary.
    repaired:
      partly: switches over, at most twice an hour (`repair.refusedWrites`), or resets `min-replicas-to-write`
      ground: reach
  WritesPaused:
    title: Writes are paused on the primary
    meaning: A `CLIENT PAUSE` or `FAILOVER` holds all writes on the primary. The controller ends it after 15 s by default.
    remedy: To end it sooner, run `CLIENT UNPAUSE` or `FAILOVER ABORT` there.
    advice: safe
    repaired:
      fully: ends it (`repair.pausedWrites`)
  PrimaryUnusable:
    meaning: The primary's address responds, but the controller cannot use the server. No failover.
    remedy: Fix the cause in the message, such as TLS settings or a wrong address.
    advice: judgement
    repaired: { ground: reach }
  NoPrimaryKnown:
    meaning: No primary is recorded. The first one is chosen when every node responds, or when their start records name one.
    remedy: Start Redis on every node, or fix its address or password in the spec. If all nodes have new addresses, run the `understudy accept-mark` command that status gives.
    advice: judgement
    repaired:
      partly: starts a crashed Redis if every other node responds (`repair.crashedRedis`)
      left: an unreachable node, which may have the newest data
      ground: unproved
  FollowsUnknownServer:
    waitsFor: person
    meaning: A node replicates from a server outside `spec.nodes`, so no node is promoted.
    remedy: If that server is this group's, add it to `spec.nodes` and switch over. If it is another group's, or gone for good, run `understudy accept-data-of NODE`.
    advice: judgement
    repaired:
      ground: choice
      detail: that server may have newer data
  SplitBrainUndecided:
    waitsFor: person
    title: Split brain needs your decision
    meaning: "Split brain: several nodes have data, and none has all of it."
    remedy: Choose with `understudy accept-data-of NODE`.
    advice: judgement
    repaired:
      ground: choice
      detail: either way, one node's writes are given up
