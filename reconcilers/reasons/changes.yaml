title: Causes and events of a change of primary
reasons:
  Requested:
    title: A switchover was requested
    meaning: "Cause: `spec.primary` was changed."
    repaired: notAFault
  FailbackRequested:
    title: A failback was requested
    meaning: "Cause: an operator requested a failback."
    repaired: notAFault
  FailbackPolicy:
    title: The failback policy is automatic
    meaning: "Cause: `failback.policy` is `Automatic`, and the preferred node was in sync long enough."
    repaired: notAFault
  PromotedByHand:
    title: It was promoted by hand or by its config file
    meaning: "Cause: a node was promoted outside Understudy, and the controller adopted it."
    remedy: Set `spec.primary` to that node, or run `understudy failback`.
    repaired: { ground: deliberate }
  DataAccepted:
    title: Its data was accepted
    meaning: "Cause: two nodes were primaries, and an operator chose this one with `accept-data-of`."
    remedy: Set `spec.primary` to that node, or run `understudy failback`.
    repaired: { ground: deliberate }
  StatusOutdated:
    title: Status named an earlier primary
    meaning: "Cause: the controller found this node serving as the primary, and status named another, as it does when it comes from a backup."
    remedy: Set `spec.primary` to that node, or run `understudy failback`.
    repaired: { ground: over }
  PutBack:
    title: A switchover was rolled back
    meaning: "Cause: the primary returns to its previous node because a switchover failed after the promotion."
    remedy: Read `status.failedAttempt`.
    repaired:
      fully: returns the primary to the node where the programs ran
  Restored:
    title: A backup was restored
    severity: info
    meaning: A full restore loaded a backup into this node and made it the primary. It is the cause of that change, and the reason why the node in `spec.primary` is not the primary.
    remedy: Run `understudy failback`, or set `spec.primary` to the current primary.
    advice: safe
    repaired: { see: "`FailedOver`" }
  RestoreInProgress:
    waitsFor: data
    title: A restore has not finished
    severity: info
    failsDoctor: true
    meaning: A full restore is running. Other requests wait or are refused. It is critical if the restore is stuck, or the primary has crashed while the restore had left it no replica.
    remedy: Wait until it ends. `status.restores.open` shows the step. If it is critical, choose one of the commands in the message.
    advice: judgement
    repaired: notAFault
  Drill:
    title: A drill moved the primary
    meaning: "Cause: a drill moved the primary."
    repaired: notAFault
  DrillInProgress:
    severity: info
    meaning: A request was refused because a drill is running.
    remedy: Wait until it ends.
    repaired: notAFault
  Rollout:
    title: A rollout moved the primary
    meaning: "Cause: a rollout moved the primary."
    repaired: notAFault
  RolloutInProgress:
    waitsFor: start
    severity: info
    meaning: A rollout is running. It has moved the primary, or another request was refused.
    remedy: Wait until it ends. `status.rollouts.open` shows the step.
    repaired: notAFault
  PasswordChangeInProgress:
    severity: info
    meaning: A request was refused because the Redis password is being changed.
    remedy: Wait until it ends. `understudy rotate-password --show` shows the state.
    repaired: notAFault
  TaskInProgress:
    severity: info
    meaning: A request was refused because a backup or `dismiss` is running.
    remedy: Wait until it ends. `status.tasks` and `status.backups.open` show what is running.
    repaired: notAFault
  SwitchoverStarted:
    meaning: A planned change of primary began.
    repaired: notAFault
  SwitchoverInProgress:
    waitsFor: start
    severity: info
    meaning: A switchover is running, or its programs are in their `switchover.trialSeconds`. `Ready` uses it for any change of primary.
    remedy: Wait.
    advice: judgement
    repaired: notAFault
  SettingPending:
    severity: info
    meaning: Redis has yet to accept or reject a value of `spec.redis.config`.
    remedy: Wait. If it lasts, `understudy events` shows why the command fails.
    repaired: notAFault
  SwitchoverCompleted:
    meaning: A planned change of primary finished.
    repaired: notAFault
  FailoverStarted:
    meaning: The primary was lost, and a failover began.
    repaired:
      fully: this is the repair
  FailoverInProgress:
    severity: info
    meaning: A standby is taking over from a failed primary.
    remedy: Wait.
    repaired:
      fully: this is the repair
  FailoverCompleted:
    meaning: A standby has taken over.
    remedy: Check the lost writes in `understudy status`, and find out why the old primary failed.
    repaired:
      see: the reason that caused it
  FailbackStarted:
    meaning: A switchover back to `spec.primary` began.
    repaired: notAFault
  FailbackInProgress:
    waitsFor: start
    severity: info
    meaning: The primary is returning to `spec.primary`.
    remedy: Wait.
    repaired: notAFault
  FailbackCompleted:
    meaning: The node in `spec.primary` is primary again.
    repaired: notAFault
  AdoptionStarted:
    meaning: The controller began to adopt a primary that it did not promote.
    repaired: notAFault
  AdoptionInProgress:
    severity: info
    meaning: Replicas and programs are moving to an adopted primary.
    remedy: Wait.
    repaired: notAFault
  AdoptionCompleted:
    meaning: The controller adopted a primary that it did not promote, or one that a full restore has loaded.
    repaired: notAFault
  ChangeRolledBack:
    meaning: A switchover could not finish and was rolled back.
    remedy: Fix the cause in the message, which also says whether it is retried.
    repaired:
      see: "`RetryingLater` and `SwitchoverFailed`"
  ChangeCancelled:
    meaning: A change of primary was dropped because it is no longer needed.
    repaired: notAFault
  PrimaryRecorded:
    meaning: The controller recorded the group's first primary, as it found it.
    repaired: notAFault
  NodeFenced:
    meaning: A node is proven to be stopped; the message names the proof.
    repaired:
      see: the reason that caused it
  OutageEnded:
    meaning: Writes and programs work again. The message has the whole length of the outage.
    repaired: notAFault
  LossRecounted:
    meaning: The count of writes lost in the last change was corrected.
    remedy: Check the new figure.
    repaired: { ground: over }
  DataPreserved:
    title: Diverged data was preserved
    meaning: A node may have had writes that the primary lacks, so a snapshot of it was preserved. Or a backup may have writes that the primary has lost, or a pod has set damaged data files aside.
    remedy: Compare, restore or dismiss [the snapshot](../backups.md#preserved-snapshots). For a backup, use its ID; that report ends after 24 hours.
    advice: judgement
    repaired:
      partly: deletes a snapshot whose data the primary provably has
      left: keys that differ
      ground: choice
  RepairStarted:
    meaning: The controller has begun a repair of one of the kinds in `spec.repair`.
    remedy: None. If it recurs, look for the cause on that node.
    repaired:
      fully: this is the repair, such as restarting an outdated program (`repair.outdatedPrograms`)
  SnapshotRedundant:
    meaning: A preserved snapshot was deleted, because a comparison showed that the primary has all of its data.
    remedy: None.
    repaired: notAFault
  StoppedByWatch:
    title: A watchdog stopped the programs
    meaning: A node's watchdog stopped its programs after losing contact with the controller and every replica.
    remedy: Check the network and the controller for the time in the message.
    repaired:
      fully: starts the programs on the primary once contact is back
