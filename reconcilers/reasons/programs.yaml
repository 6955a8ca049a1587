title: Programs
reasons:
  UnitsWaitForPrimary:
    meaning: Programs do not start until it is clear which node is primary.
    remedy: See `PrimaryAvailable`.
    repaired:
      see: the reason of `PrimaryAvailable`
  UnitsNotProvedStopped:
    meaning: Programs may still run on an unreachable node, so they do not start on the primary.
    remedy: Bring that host back. Or power it off, then run `understudy confirm-off NODE`.
    advice: judgement
    repaired:
      partly: asks the fence whether the node is off
      left: a node with neither a fence nor a lease
      ground: unproved
  UnitsMisplaced:
    title: Programs run on a node that is not the primary
    meaning: Programs run on a node that is not the primary.
    remedy: Find what started them there.
    repaired:
      fully: stops them
  ProgramsOverlapped:
    title: A program may have run twice
    meaning: A program ran on another node while it also ran on the primary, for example after a frozen machine resumed, or an engine started a container by its restart policy. The warning stays for an hour.
    remedy: Check the logs of all programs on both nodes for work that was done twice.
    repaired: { ground: over }
  UnitsStarting:
    waitsFor: start
    severity: info
    meaning: A program on the primary is starting or stopping.
    remedy: Wait.
    repaired: { ground: transient }
  UnitsStopping:
    waitsFor: start
    severity: info
    meaning: A program is still stopping; systemd kills it after `TimeoutStopSec`. Critical once the programs have been down for 30 s.
    remedy: Wait, or run `systemctl kill -s KILL UNIT` on that node.
    advice: judgement
    repaired: { ground: transient }
  UnitsNotRunning:
    meaning: A program is stopped, fails to start, keeps crashing or keeps ending at once, or its host is unreachable.
    remedy: Read `journalctl -u UNIT` on the node in the message.
    advice: judgement
    repaired:
      partly: restarts it with backoff, and moves the primary once if the trouble is tied to its node (`repair.failedPrograms`)
      left: a program that fails on every node
      ground: reach
  ProgramsDown:
    title: Programs are down
    waitsFor: start
    meaning: A program works on no node. It has exited, or its start or a planned move has taken over 30 s. A program with a heartbeat is down until it writes one.
    remedy: Read `journalctl -u UNIT` on the primary's node. If new code is the cause, deploy the previous version.
    advice: judgement
    repaired:
      partly: restarts it with backoff
      left: a program that fails on every node
      ground: reach
  UnitNotSetUp:
    meaning: The node's installation does not include a unit that the spec names.
    remedy: Run `understudy setup`.
    advice: safe
    repaired:
      ground: reach
      detail: only root may widen what the controller can do on a host
  UnitRunsOnce:
    waitsFor: person
    meaning: The unit has `Type=oneshot`, so the controller does not start it.
    remedy: Use `Type=simple` for a long-running program; otherwise list its [timer](../programs.md#timers) in `spec.units` instead.
    repaired: { ground: choice }
  ProgramHung:
    meaning: A program's heartbeat is stale, or systemd's watchdog killed it.
    remedy: Read the program's log.
    advice: judgement
    repaired:
      partly: for a stale heartbeat, restarts it twice, then moves the primary once if the trouble is tied to its node
      ground: reach
  ProgramFailed:
    meaning: A program is missing on the primary's host, does not start there or keeps exiting. The primary moves once, with this cause, if the trouble is tied to its node.
    remedy: Read the program's log.
    advice: judgement
    repaired:
      partly: moves the primary once (`repair.failedPrograms`)
      left: a program that fails on every node
      ground: reach
  HeartbeatUnreadable:
    title: A heartbeat cannot be read
    severity: warning
    meaning: The heartbeat cannot be read or has never been seen.
    remedy: Check `units[].heartbeat`, its source, and that the program writes it.
    repaired:
      ground: unproved
      detail: the program may be healthy
  RunsElsewhere:
    meaning: "A heartbeat comes from a node other than the primary: a second instance is running."
    remedy: Stop that instance now.
    advice: judgement
    repaired:
      ground: reach
      detail: that instance runs outside the units that the controller manages
  UnitNotWarm:
    meaning: A rollout was refused because a program is cold.
    remedy: "Give it a gate and `standby: Warm`."
    repaired: { ground: command }
  GateMissing:
    meaning: "A `standby: Warm` program has no gate on a node, so it starts cold there."
    remedy: Run `understudy setup`.
    advice: safe
    repaired:
      ground: reach
      detail: only root may widen what the controller can do on a host
  GateUnproven:
    severity: info
    meaning: "A `standby: Warm` program has not been seen to read its gate, so it is cold."
    remedy: Restart it on the primary, with `hold` and `release`. It must [read its gate](../programs.md#warm-standby). A container first needs [the gate passed in, and `--cgroup-parent=UNIT.slice`](../programs.md#programs-in-containers).
    advice: judgement
    repaired:
      partly: watches the gate, and makes the program warm after its next start
      left: the restart, which interrupts the program
      ground: choice
  ProgramOutdated:
    meaning: A warm program waits with older code than its `sameFiles`.
    remedy: Deploy working code, then run `understudy rollout`.
    advice: judgement
    repaired:
      partly: restarts the waiting copy (`repair.outdatedPrograms`)
      left: a copy that may be the last one that works
      ground: choice
  IgnoresItsGate:
    meaning: "A `standby: Warm` program exited before its gate on a standby, or did not wait there. It is cold again."
    remedy: Make it [wait at the gate](../programs.md#warm-standby) on every node, then restart it on the primary.
    advice: judgement
    repaired:
      partly: stops it on the standby, and starts it cold in its turn
      ground: reach
  CheckFailed:
    title: A check failed on a standby
    meaning: The unit in `units[].check` failed on a standby.
    remedy: Fix what its log reports, then run `understudy rehearse`.
    advice: safe
    repaired:
      partly: runs it again, up to four times (`repair.failedChecks`)
      ground: reach
  CheckNotRun:
    meaning: The check is not installed on a standby or cannot run there.
    remedy: Install it and run `understudy setup`, or remove `units[].check`.
    repaired:
      ground: reach
      detail: only root may widen what the controller can do on a host
