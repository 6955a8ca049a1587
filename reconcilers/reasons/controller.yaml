title: The controller and Kubernetes
reasons:
  SpecInvalid:
    waitsFor: person
    meaning: The document has an error. The last valid spec, if there is one, stays in force.
    remedy: Fix the field in the message; `understudy validate FILE` shows its line.
    repaired:
      ground: choice
  Unconnected:
    meaning: The controller cannot set up its connections, usually because a secret is missing, empty or unreadable.
    remedy: Provide the secret named in the message, or read the controller's log.
    repaired:
      partly: retries
      ground: reach
  PasswordRolledBack:
    title: A rollback has brought back an earlier password
    meaning: Helm, Argo CD or Flux has put an earlier password into the group's Secret, or named a Secret that has one. Redis keeps its current password.
    remedy: Put the current password, or a new one, into that Secret. To return to the earlier password, name a new Secret that holds it.
    repaired:
      partly: keeps the current password
      left: the Secret, which the controller may not write
      ground: reach
  StoreUnavailable:
    meaning: Status cannot be saved, so nothing is changed on the nodes and there is no failover.
    remedy: Fix the cause in the message, such as a full disk, permissions or an unreachable database. In Kubernetes, check the API server and RBAC.
    repaired:
      partly: retries, and uses the writable one of several database hosts
      ground: reach
  NoController:
    severity: critical
    inDoctor: { subject: no-controller, reason: no-controller }
    meaning: No controller manages the group, so there is no failover. Commands report this; it is never in `status.findings`.
    remedy: Start `understudy run`, or use the running controller's `--file` or `--namespace`.
    advice: judgement
    repaired: { ground: reach }
  ControllerStuck:
    severity: critical
    inDoctor: { subject: no-controller, reason: no-controller }
    meaning: The controller is frozen, so there is no failover and its record is stale. It has not answered a command for 5 s, or not contacted Redis for 10 s.
    remedy: Restart it with the command in the message. If it recurs, check its disk and memory.
    advice: judgement
    repaired:
      partly: a standby controller takes over, if there is one
      ground: reach
  ControllerElsewhere:
    meaning: A controller manages these Redis servers from another file, so this command cannot see its record.
    remedy: Run the command on that machine, with that file.
    repaired: { ground: reach }
  RecordUnreadable:
    meaning: This command cannot read the controller's record, so it shows only what one probe can see.
    remedy: Run it as a user who may read the record, or fix the store named in the message.
    repaired: { ground: reach }
  FileSkipped:
    meaning: A YAML file in the controller's folder is unreadable, too large or invalid. A group in it has no failover.
    remedy: Fix or remove the file. `understudy validate FILE` lists its problems.
    advice: judgement
    repaired: { ground: reach }
  CrdTooOld:
    meaning: The installed CRD is older than the controller, so the API server drops fields.
    remedy: Apply this version's CRD with the command in the message.
    advice: safe
    repaired:
      ground: reach
      detail: the controller may not change CRDs
  NotLeading:
    meaning: "An action was not sent: this replica is no longer the leader, or its term ends too soon."
    remedy: If it recurs, check the API server's latency.
    repaired: { ground: transient }
  OutcomeUnknown:
    meaning: An action timed out or lost its connection, and may have taken effect. The next probe decides.
    remedy: If it recurs, check the node's network and load.
    repaired: { ground: transient }
  EpochTooOld:
    meaning: A node refused an action because it has accepted a higher epoch.
    remedy: If it recurs, look for a second controller.
    repaired:
      see: "`OtherController`"
  CatchUpTimeout:
    meaning: The standby did not catch up in time, so the switchover was rolled back.
    remedy: Reduce the write load, or raise `switchover.catchUpTimeoutSeconds`.
    repaired:
      fully: retries with backoff
  RoleChanged:
    meaning: A node's role or data changed between probe and action, so the action was refused and is planned again.
    remedy: If it recurs, look for restarts or another tool that changes roles.
    repaired: { ground: transient }
  LeasesLeftBehind:
    meaning: A group was deleted while a node was unreachable. Its lease may still stop programs and make Redis refuse writes.
    remedy: When the node is back, run the command in the message there as root.
    repaired:
      ground: reach
      detail: no controller manages a deleted group
  ServiceNameTaken:
    title: The name of a Service is taken
    meaning: A Service or endpoint object with the required name does not belong to this group.
    remedy: 'Delete or rename it, or annotate the group with `understudy.dev/services: "off"`.'
    repaired:
      ground: choice
      detail: something else may use that object
  ServiceNameShortened:
    meaning: The group's name is not valid for a Service, so its Services have derived names.
    remedy: Use the names in the message.
    repaired:
      fully: derives valid names
  HostUnresolved:
    meaning: The controller cannot resolve a node's host name. Its last addresses stay published.
    remedy: Use an IP address, or a name that the cluster's DNS resolves.
    repaired: { ground: reach }
  HostNotPublishable:
    meaning: Kubernetes does not accept the node's address, such as a loopback address, as an endpoint.
    remedy: Use an address that pods can reach.
    repaired: { ground: reach }
  EndpointsNotWritten:
    title: A Service cannot be written
    meaning: A Service or its endpoints could not be written, or carry a higher epoch.
    remedy: Fix the quota, admission policy or RBAC rule that the message names. For a higher epoch with no other controller, delete the object; it is recreated.
    repaired:
      partly: retries
      left: a higher epoch, which may be that of another controller
      ground: unproved
  ControllerStarted:
    meaning: A controller began to manage the group, after its start or as the new leader.
    remedy: None. If you did not expect it, read the log of the previous controller.
    repaired: notAFault
  SpecChanged:
    meaning: The controller has taken up an edit of the spec.
    repaired: notAFault
  ActionDone:
    meaning: The controller has carried out an action on a node.
    repaired: notAFault
  FindingEnded:
    meaning: A finding no longer applies. The message names those that remain for its subject.
    repaired: notAFault
  RequestEnded:
    meaning: A drill, rollout, restore or password rotation has ended. The message gives its outcome.
    repaired: notAFault
