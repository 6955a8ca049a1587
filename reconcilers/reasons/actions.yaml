title: Failed actions in logs and events
reasons:
  NotClaimed:
    literal: true
    meaning: A Redis command was not sent because the controller had not claimed its epoch there.
    remedy: If it recurs, read the preceding errors in the log.
    repaired: { ground: transient }
  NotConnected:
    literal: true
    meaning: A Redis command was not sent because there was no connection.
    remedy: Check that Redis and the network.
    repaired:
      fully: reconnects
  NotAuthorised:
    literal: true
    meaning: Redis rejected the controller's credentials or permissions.
    remedy: Check `spec.redis.auth`; run `understudy doctor`.
    repaired: { ground: reach }
  StillLoading:
    literal: true
    meaning: Redis is loading its data.
    remedy: Wait.
    repaired: { ground: transient }
  NoConfigFile:
    literal: true
    meaning: Redis was started without a config file, so its role cannot be saved.
    remedy: Start it with a writable redis.conf.
    repaired: { ground: reach }
  InvalidSetting:
    literal: true
    meaning: Redis rejected a `CONFIG SET`.
    remedy: Correct `spec.redis.config`.
    repaired:
      see: "`SettingRefused`"
  SaveBusy:
    literal: true
    meaning: A snapshot cannot begin during another save or an AOF rewrite.
    remedy: Wait.
    repaired: { ground: transient }
  SnapshotFailed:
    literal: true
    meaning: Redis could not write a snapshot.
    remedy: Check its log, disk space and memory.
    repaired:
      see: "`PreserveImpossible`"
  CommandRefused:
    literal: true
    meaning: Redis replied with another error.
    remedy: Read the error in the message.
    repaired: { ground: reach }
  HostBusy:
    literal: true
    meaning: The host is busy with another operation or snapshot copy.
    remedy: Wait.
    repaired: { ground: transient }
  UnknownUnit:
    literal: true
    meaning: The unit is not installed on the host.
    remedy: Install it, or correct its name in the spec.
    repaired: { ground: reach }
  UnitInvalid:
    literal: true
    meaning: A unit's name is invalid, or a local unit file is malformed or unsupported.
    remedy: Fix what the message names.
    repaired: { ground: reach }
  UnitNotStarted:
    literal: true
    meaning: systemd could not start the unit, or it exited at once.
    remedy: Read `journalctl -u UNIT` on the node.
    repaired:
      see: "`UnitsNotRunning`"
  UnitDoesNotStart:
    literal: true
    meaning: A local unit could not be started.
    remedy: Read the log named in the message.
    repaired:
      see: "`UnitsNotRunning`"
  UnitDoesNotStop:
    literal: true
    meaning: A process of a local unit survived SIGKILL.
    remedy: Check for a stalled disk or network mount.
    repaired: { ground: reach }
  NotOneshot:
    literal: true
    meaning: A check unit has the wrong `Type` or another unsupported setting.
    remedy: Change the unit as the message says.
    repaired: { ground: reach }
  NotAllowed:
    literal: true
    meaning: The node's installation does not cover this group, unit or path.
    remedy: Run `understudy setup`.
    repaired:
      see: "`UnitNotSetUp`"
  InvalidArgument:
    literal: true
    meaning: The node script rejected a command, usually because it is older than the controller.
    remedy: Run `understudy setup`.
    repaired:
      ground: reach
      detail: only root may replace the node script
  TooLate:
    literal: true
    meaning: A command reached the node after its deadline and was not run.
    remedy: If it recurs, check the node's network and load.
    repaired: { ground: transient }
  OtherBoot:
    literal: true
    meaning: The node has rebooted since the controller's last probe.
    repaired: { ground: transient }
  NoSuchCopy:
    literal: true
    meaning: The preserved snapshot is not on the node.
    remedy: List what exists with `understudy backups`.
    repaired: { ground: command }
  RedisAnswers:
    literal: true
    meaning: Redis was not fenced, because it responds on its own machine.
    remedy: Check the node's firewall and network.
    repaired:
      see: "`PrimaryIsolated`"
  RedisRefused:
    literal: true
    meaning: Redis rejected a command that you ran through the node script, or is unreachable.
    remedy: Start Redis, or set `REDISCLI_AUTH`.
    repaired: { ground: command }
  LeaseInForce:
    literal: true
    meaning: A manual command on the node was refused because a controller still renews its lease.
    remedy: Use the controller, or follow the message.
    repaired: { ground: command }
  FenceNotConfirmed:
    literal: true
    meaning: "`fence.confirm` did not report the node as off."
    remedy: Check the fence commands and `fence.confirm.stdout`.
    repaired:
      partly: retries
      left: confirming that the node is off
      ground: unproved
  FenceUnusable:
    literal: true
    meaning: A fence gave no usable answer. Its device is unreachable or reports an error, or its agent is not installed.
    remedy: Follow the message; run `understudy doctor`.
    repaired: { ground: reach }
  PowerOnFailed:
    literal: true
    meaning: "`fence.powerOn` failed."
    remedy: Power the node on yourself, and fix the command.
    repaired:
      partly: retries
      ground: reach
  NoSuchNode:
    literal: true
    meaning: An action names a node that is not in the spec.
    remedy: Check `spec.nodes`.
    repaired: { ground: transient }
  NotFound:
    literal: true
    meaning: Status was not saved because the group no longer exists.
    repaired: { ground: deliberate }
  Conflict:
    literal: true
    meaning: Status was not saved because something else changed it first. The next pass reads it again.
    remedy: If it recurs, look for a second controller.
    repaired: { ground: transient }
