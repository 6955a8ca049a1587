title: Git
reasons:
  SourceApplied:
    meaning: A commit that changes the group's file is in force.
    repaired: notAFault
  SourceDropped:
    meaning: The controller no longer follows the repository. The stored copy of the group stays in force.
    repaired: notAFault
  SourceInvalid:
    title: A commit was rejected
    meaning: The newest commit has an invalid file, names an unreadable secret or lacks a required signature. The last good one stays in force.
    remedy: Push a correction, or provide the secret. `understudy validate` lists the mistakes in a file.
    advice: safe
    repaired:
      ground: choice
  SourceRewritten:
    title: The Git branch was force-pushed
    meaning: The commit in force is no longer on the branch, so the branch is not followed.
    remedy: Restore the branch, or accept it with `understudy sync --force`.
    advice: judgement
    repaired:
      ground: choice
      detail: the new history may undo a switchover
  SourceStale:
    title: The Git repository cannot be followed
    meaning: Three fetches in a row have failed, or their result could not be stored. The last good commit stays in force, and failover works.
    remedy: Fix the server, branch, credentials or disk named in the message, then run `understudy sync`.
    advice: safe
    repaired:
      partly: retries, and replaces a damaged clone
      ground: reach
  SourceMissing:
    title: The group is not in Git
    meaning: The newest commit has no file for this group. The group keeps running with its last spec.
    remedy: Commit its file, or remove the group with `understudy teardown`.
    repaired: { ground: choice }
  DiffersFromGit:
    severity: info
    meaning: "`switchover`, `pause` or `resume` has set a field to another value than Git has. A pause holds until `resume`, and the others until a commit changes that field."
    remedy: Commit the value, or undo it with the command in the message.
    advice: judgement
    repaired: { ground: choice }
