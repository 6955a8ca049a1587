/** Checks the resync guard: ACL users that keep replicas from syncing with a restarted primary until it is verified. */

import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { grantCommand } from '../facts/redis-command.ts';
import { cannotAdmit, guardUserPrefix } from '../facts/replication/resync-guard.ts';
import { worded } from '../facts/wording.ts';
import { carriedOver } from '../findings/reported.ts';
import { whyNotWritten } from '../findings/settings.ts';
import { ineffectiveActions } from '../plan/repeated-actions.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Returns the findings that make the ResyncGuarded condition False. Faults that this pass repairs do not count. */
export function guardFindings(group: GroupFacts): Finding[] {
  const denied = missingPermissions(group);
  return denied.length > 0 ? denied : group.nodes.flatMap((node) => bypassingFile(group, node) ?? []);
}

/** Returns the messages that make the ResyncGuarded condition Unknown. */
export const guardDoubts = (group: GroupFacts): string[] =>
  group.nodes.flatMap((node) => whyUnverified(group, node) ?? []);

const missingPermissions = ({ nodes, spec }: GroupFacts): Finding[] =>
  nodes
    .filter((node) => node.data?.guard !== undefined && cannotAdmit(node))
    .map((node) => {
      const grant = grantCommand(spec, node, ['acl|list', 'acl|setuser', 'acl|save']);
      return worded({
        reason: Reason.ResyncGuardUnavailable,
        subject: node.name,
        fact: "The resync guard is off, because the controller's Redis user cannot manage ACL users.",
        why: 'A primary that restarts without its data can wipe its replicas before the controller reacts.',
        step: say`To grant the permissions, run on ${node.name}: ${grant}`,
      });
    });

/**
 * Finds a config or ACL file that enables a guard user at startup, and that the controller cannot or must not rewrite.
 */
function bypassingFile({ status }: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, data } = node;
  const { admittingFiles, aclFile, hasAclSaveFailed } = data?.guard ?? {};
  const reason = Reason.ResyncGuardBypassed;
  const files = typeof admittingFiles === 'object' ? admittingFiles : [];
  const unfixableFile = files.find(
    (one) => one !== data?.configFile || whyNotWritten(node, status) !== undefined,
  );
  const file = hasAclSaveFailed === true ? aclFile : unfixableFile;
  if (file === undefined) {
    // Keep the previous finding until the node's files have been read again.
    const isUnread = data === undefined || admittingFiles === 'pending';
    return isUnread
      ? carriedOver(status, name, reason, `A file on ${name} bypasses the resync guard.`)
      : undefined;
  }
  // ACL LOAD would disconnect clients, and undo every change of users that the file lacks.
  return worded({
    reason,
    subject: name,
    fact: `${file} on ${name} enables a user of the resync guard.`,
    why: 'If Redis restarts there without its data, it can wipe its replicas.',
    step: `Delete the users ${guardUserPrefix}* from that file.`,
    more: file === aclFile ? 'This report ends when that Redis next starts.' : undefined,
  });
}

function whyUnverified(group: GroupFacts, node: NodeFacts): string | undefined {
  const { name, data, host, memory } = node;
  if (whyNotWritten(node, group.status) !== undefined && memory.unwritable?.includedFile === undefined)
    return `The config file of ${name} is not written, so its Redis may restart without the resync guard.`;
  const guardActions = [`${name}/admitReplicas`, `${name}/setGuard`];
  if (ineffectiveActions(group).some(({ subject = '' }) => guardActions.includes(subject)))
    return `Something keeps changing the resync guard on ${name}.`;
  if (data?.guard?.hidesSaves !== true) return undefined;
  if (host.state !== 'none' && data.guard.admittingFiles !== 'unreadable') return undefined;
  return `The controller cannot read the files of ${name}, and Redis 6.2 does not report CONFIG REWRITE or ACL SAVE. Either one saves the admissions, which leaves its next restart unguarded.`;
}
