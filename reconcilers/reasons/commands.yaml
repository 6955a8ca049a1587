title: Errors and refusals of commands
reasons:
  BadUsage:
    literal: true
    meaning: An unknown command, flag or node, or an invalid argument.
    remedy: See `understudy COMMAND --help`.
    repaired: { ground: command }
  GroupInvalid:
    literal: true
    meaning: The group's file is missing, unreadable or invalid.
    remedy: Check `--file`, and run `understudy validate`.
    repaired: { ground: command }
  SecretUnavailable:
    literal: true
    meaning: A password, key or certificate cannot be read.
    remedy: Fix the source named in the message.
    repaired: { ground: command }
  NotSupported:
    literal: true
    meaning: This version, mode or configuration cannot do what was requested.
    remedy: Follow the message.
    repaired: { ground: command }
  AlreadyRunning:
    literal: true
    meaning: Another controller manages the same file or directory. Also a command that was refused because other work is running, or because the controller cannot act.
    remedy: Use that controller, or stop it first. After a refusal, follow the message.
    repaired: { ground: command }
  EditFailed:
    literal: true
    meaning: The group's document could not be changed.
    remedy: Fix the cause in the message, or edit it yourself.
    repaired: { ground: command }
  TaskFailed:
    literal: true
    meaning: The controller accepted the request, but stopped, timed out or failed before it had a result.
    remedy: Check the controller's log, then run the command again.
    repaired: { ground: command }
  Interrupted:
    literal: true
    meaning: The command was interrupted.
    remedy: Check `understudy status` before you repeat it.
    repaired: { ground: command }
  Unexpected:
    literal: true
    meaning: An internal error.
    remedy: Report it, with the stack trace.
    repaired: { ground: command }
  NotBegun:
    literal: true
    meaning: The controller did not respond to the request for a drill or rollout, which was withdrawn.
    remedy: Check the controller's log, clock and version, then run the command again.
    repaired: { ground: command }
  HeldBySpec:
    literal: true
    meaning: "`release` cannot override `hold: true` in the spec."
    remedy: Remove that field.
    repaired: { ground: command }
  DrainedBySpec:
    literal: true
    meaning: "`undrain` cannot override `drain: true` in the spec."
    remedy: Remove that field.
    repaired: { ground: command }
  FormerInUse:
    literal: true
    meaning: Clients still use the previous password, or are connected without one.
    remedy: Update the listed clients, or add `--yes` to `rotate-password`.
    repaired: { ground: command }
  NotConfirmed:
    literal: true
    meaning: The drill was not confirmed.
    remedy: Confirm at the prompt, or pass `--yes`.
    repaired: { ground: command }
  NodeAnswers:
    literal: true
    meaning: "`confirm-off` was refused because the node still responds."
    remedy: Power the node off first.
    repaired: { ground: command }
  AnswerUsed:
    literal: true
    meaning: The same confirmation was used before, and no controller has cleared it.
    remedy: Start the controller, then repeat the command.
    repaired: { ground: command }
