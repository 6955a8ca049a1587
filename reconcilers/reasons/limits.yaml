title: Limits and manual changes
reasons:
  OutOfMemory:
    title: The primary is out of memory
    meaning: The primary has reached `maxmemory` and refuses writes. `Ready` is False.
    remedy: Raise `maxmemory` in `spec.redis.config`, or delete data.
    advice: judgement
    repaired:
      partly: switches over to a standby with a higher limit (`repair.refusedWrites`)
      left: raising the limit, or deleting data
      ground: choice
  MaxClientsNear:
    title: Redis is running out of connections
    meaning: A Redis has reached 90% of `maxclients`. Clears below 80%.
    remedy: Raise the limit, or find leaked connections with `CLIENT LIST`.
    advice: judgement
    repaired:
      ground: choice
  ConnectionsRejected:
    title: Redis rejects connections
    meaning: In the last 30 s a Redis rejected a connection, because of `maxclients` or `protected-mode`.
    remedy: Raise the limit, or use a connection pool.
    repaired:
      ground: choice
  AofRewriteFailing:
    title: Redis cannot rewrite its AOF
    meaning: The last AOF rewrite failed, so a standby may have nothing on its disk. It is refused for a switchover, but still takes over in a failover.
    remedy: Fix the cause in its Redis log, such as a lack of memory or a full disk. Then run `BGREWRITEAOF` there.
    advice: safe
    repaired: { ground: reach }
  AofMayBeDamaged:
    title: Redis may be unable to load its AOF
    meaning: A write to the AOF has failed, as on a full disk. That can leave zero bytes in the file, which Redis 7 and later cannot load.
    remedy: Free disk space, and run `BGREWRITEAOF` there. If a standby already fails to start, drain it and move its AOF aside, so that it copies the primary's data.
    advice: safe
    repaired:
      partly: runs `BGREWRITEAOF` once the disk has room (`repair.failedSaves`)
      ground: reach
  AofFsyncSlow:
    title: A disk is too slow for the AOF
    meaning: In the last 30 s a sync of the AOF took more than 2 s.
    remedy: Check what else uses that disk.
    repaired: { ground: reach }
  SaveStuck:
    title: A save does not end
    meaning: A snapshot or an AOF rewrite has run for two minutes, plus a second for each MB of data.
    remedy: Check that node's disk and swap.
    repaired: { ground: reach }
  PasswordWhitespace:
    meaning: The saved password differs from the one in use only in outer white space. It is not rotated.
    remedy: Undo the edit, or save a different password.
    repaired:
      ground: choice
      detail: the edit may be a mistake
  PortNotServed:
    title: A port of the controller is not served
    meaning: The controller cannot open its Sentinel or HTTP port as asked, for example because another program has it. Failover still works.
    remedy: Free the port, or correct the option that the message names.
    repaired: { ground: reach }
  SettingIgnored:
    title: A setting has a mistake
    meaning: A variable of the controller, a keyword of a connection string, a schedule or a time zone cannot be used as written. Failover still works.
    remedy: Correct it as the message says.
    repaired: { ground: reach }
  MasterNameTaken:
    title: Another group has this group's name
    meaning: On the Sentinel port and in HTTP checks, the name is reserved for the group that had it first. In a cluster without the Sentinel port, this is only a note.
    remedy: Give clients the name in the message, or choose another `spec.redis.masterName`.
    repaired: { ground: choice }
  CertificateExpiring:
    title: A TLS certificate needs renewal
    meaning: A TLS certificate, or that of an authority in its chain, has less than 14 days, and less than a fifth of its lifetime, left.
    remedy: Renew and reload it. The finding clears after about a minute.
    repaired: { ground: reach }
  NoPersistence:
    title: Redis has no persistence
    inDoctor: { subject: save, urgency: 2 }
    meaning: A Redis has neither snapshots nor an AOF.
    remedy: If its data folder is writable, set `save` in the spec. For a cache, add the reason to `spec.acknowledge`.
    repaired:
      ground: choice
  ScriptsBypassFence:
    title: Scripts bypass the write fence
    severity: critical
    setup: warns
    meaning: Before Redis 6.2.7, and in 7.0 RC1, `min-replicas-to-write` does not stop a write inside a script. A replaced primary may acknowledge such writes. `Ready` stays True, and failover and switchover still work.
    remedy: Upgrade Redis on the standbys, switch over, and upgrade the former primary.
    repaired: { ground: reach }
  KeysCollapsed:
    title: The primary lost most of its keys
    meaning: The primary [lost more than half of its keys](../troubleshooting.md#most-keys-are-gone) without a restart, failover or restore. Clears after a full restore, when 90% of the count is back, or after 24 hours.
    remedy: Run `understudy restore ID --keys '*'` with a backup from before. For a cache, add the reason to `spec.acknowledge`.
    advice: judgement
    repaired:
      ground: choice
      detail: the deletion may be intended
  ReplicaNotInSpec:
    title: Redis has an unknown replica
    meaning: A server that is not in `spec.nodes` replicates from a node. It is neither repointed nor promoted in a failover.
    remedy: Add it to `spec.nodes`, detach it, or add the reason to `spec.acknowledge`.
    advice: judgement
    repaired:
      ground: choice
      detail: the replica may be intended
  ProgramNotListed:
    title: A program that writes to Redis is not listed
    meaning: A service on a node [writes to Redis](../two-hosts.md#programs-that-are-not-listed), but is not in `spec.units`. It does not move with the primary, and can run twice. Clears five minutes after its last such connection.
    remedy: If it must run exactly once, run `understudy setup --unit UNIT`; for a timer's job, name the timer. Otherwise add the reason to `spec.acknowledge`, with the unit as its subject.
    advice: judgement
    repaired:
      ground: choice
      detail: the service may be meant to run on every node
  StandbyGetsWrites:
    title: A client keeps writing to a standby
    meaning: A standby has refused at least 10 writes with `READONLY`, over at least 20 s. Clears 30 s after the last one, or later if the client writes seldom.
    remedy: Add the program to `spec.units`, or let it [find the primary](../clients.md).
    advice: judgement
    repaired:
      partly: disconnects the writers of a former primary for 15 minutes
      left: a client that keeps coming back
      ground: reach
  ControllerDiskLow:
    title: The controller's disk is nearly full
    meaning: The disk of the state directory has less than 100 MB and less than 10% free, or fewer than 100 inodes.
    remedy: Free space there, or choose another `--state-dir`.
    advice: judgement
    repaired: { ground: reach }
  ControllerDiskFull:
    title: The controller's disk is full
    severity: critical
    meaning: The disk of the state directory is full. Once the controller's reserve of 256 KiB is used up, status cannot be saved and there is no failover.
    remedy: Free space there, or choose another `--state-dir`.
    advice: judgement
    repaired:
      partly: saves status in its reserve
      ground: reach
  ActionIneffective:
    title: An action of the controller has no effect
    meaning: An action succeeded 10 times in a row and is still needed. The controller now repeats it with a backoff of up to 30 s. An action that protects data or stops a second copy of a program is repeated every second.
    remedy: Look for a script or another tool that undoes it on that node. If there is none, report a bug with the output of `understudy doctor`.
    advice: judgement
    repaired:
      partly: repeats the action
      ground: reach
  ManualChangeUndone:
    title: A manual change was undone
    meaning: In the last 10 minutes the controller reverted a manual stop, start, promotion or `CONFIG SET`.
    remedy: Use `understudy hold` or `understudy switchover`, or edit the spec.
    advice: judgement
    repaired:
      fully: reverts the change
  DataDiscarded:
    title: Diverged data was discarded
    meaning: In the last hour a node that may have had writes of its own resynced without a snapshot, as `spec.divergedData.policy` allows.
    remedy: If such data matters, set the policy to `Preserve`.
    repaired:
      fully: the node has resynced
  ForeignServer:
    title: A node's address leads to another server
    meaning: The Redis at a node's address belongs to another group, or is another pod. The node counts as unreachable.
    remedy: Correct the address in `spec.nodes`, DNS or DHCP.
    repaired:
      partly: looks the name up again at every probe
      ground: reach
  NameShared:
    title: A node's name leads to several servers
    meaning: A node's host name leads to several servers. It is not promoted while another of them is a primary.
    remedy: Give each server its own name.
    repaired: { ground: reach }
  DnsSilent:
    title: DNS does not answer
    meaning: No name server answers for a node's host name. Failover works with the last known addresses.
    remedy: Repair the controller's name servers.
    repaired: { ground: reach }
  PodNotListed:
    title: A Redis pod is not in the group
    meaning: The StatefulSet has a pod that `spec.nodes` does not list.
    remedy: Add it to `spec.nodes`, or scale the StatefulSet down.
    repaired: { ground: choice }
  PodLost:
    waitsFor: person
    title: A Redis pod stays unreachable
    meaning: A pod of the chart has been unreachable and not ready for a minute, or has had no address for five. Its Kubernetes node may be lost.
    remedy: Follow the steps in the message, each only under its condition.
    advice: judgement
    repaired: { ground: reach }
  PodNameUnresolved:
    waitsFor: person
    title: The pods' host names do not resolve
    meaning: The host names of the pods end in another domain than the cluster's, or the controller does not use the cluster's DNS.
    remedy: Set the chart's value `clusterDomain`, or correct the hosts in `spec.nodes`.
    advice: judgement
    repaired: { ground: reach }
  PodsShareNode:
    title: Redis pods share a Kubernetes node
    meaning: Two pods of the group run on one Kubernetes node, and would fail together.
    remedy: Provide a node for each pod, and set `topologySpreadConstraints` as the message says.
    repaired: { ground: choice }
  SettingWithheld:
    title: A setting of the spec is not applied
    meaning: A node has another value than `spec.redis.config`, and the spec's would [cost keys, persistence or writes](../config-management.md#settings-that-would-cost-data). Or its disk cannot take [an AOF](../config-management.md#the-aof).
    remedy: Put the node's value into the spec. To accept the cost, change it back afterwards. For an AOF, free disk space or fix the cause in the Redis log.
    repaired:
      ground: choice
      detail: the controller applies the value once it costs nothing
  SettingLeftOver:
    title: A setting has left the spec but still applies
    meaning: In the last 24 hours a setting was removed from `spec.redis.config`, and Redis still has its value.
    remedy: Put the value that you want into the spec or redis.conf.
    repaired:
      ground: choice
      detail: an earlier `maxmemory` or `appendonly` could cost data
  SplitBrain:
    meaning: A second node is a primary. It is only a warning once that node refuses writes, and is not reported while an old primary that refuses writes rejoins.
    remedy: If it lasts, resume the group or follow the other findings about that node.
    repaired:
      fully: preserves the second primary's data, and demotes it
  UnitHeld:
    severity: info
    failsDoctor: true
    inDoctor: { subject: held, urgency: 3 }
    meaning: An operator keeps a program stopped.
    remedy: Run `understudy release UNIT`.
    advice: safe
    repaired: { ground: deliberate }
