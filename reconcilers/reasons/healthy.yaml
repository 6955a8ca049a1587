title: Healthy states
reasons:
  Converged:
    meaning: The group is `Ready`.
    repaired: notAFault
  PrimaryAlive:
    meaning: The primary responds and has the primary role.
    repaired: notAFault
  AsRequested:
    meaning: The node named in `spec.primary` is the primary.
    repaired: notAFault
  InSync:
    meaning: Every replica is connected and in sync.
    repaired: notAFault
  Placed:
    meaning: Every program that is not held runs on the primary and nowhere else.
    repaired: notAFault
  NoUnits:
    meaning: The group has no programs. A rollout or a `kill-programs` drill is refused with this reason.
    repaired: notAFault
  ProgramsAlive:
    meaning: No program has a stale heartbeat.
    repaired: notAFault
  WouldSucceed:
    meaning: A failover would succeed now.
    repaired: notAFault
  SettingsSame:
    meaning: All nodes have the same compared settings and users.
    repaired: notAFault
  NotPaused:
    meaning: The group is not paused.
    repaired: notAFault
  DrillPassed:
    meaning: Drills pass on schedule.
    repaired: notAFault
  NoDrillYet:
    meaning: Drills are scheduled, and none has been due yet.
    repaired: notAFault
  BackupMade:
    meaning: Backups succeed on schedule.
    repaired: notAFault
  NoBackupYet:
    meaning: Backups are scheduled, and none has been due yet.
    repaired: notAFault
  Delivered:
    meaning: Every sink accepts its notifications.
    repaired: notAFault
  ResyncGuardAvailable:
    meaning: Replicas resync only from a primary that the controller has checked.
    repaired: notAFault
