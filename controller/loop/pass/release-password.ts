/** Ends a password rotation on nodes that are no longer managed, since nothing would revoke the old password later. */
import type { Outcome } from '../../../reconcilers/action.ts';
import type { GroupFacts, NodeFacts } from '../../../reconcilers/facts/group-facts.ts';
import { unsavedDetail } from '../../../reconcilers/plan/settings/config-files.ts';
import { hasExtraPassword } from '../../../reconcilers/plan/settings/password-rotation.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { done, inOrder } from '../execute/outcomes.ts';
import { persist } from '../execute/persist.ts';

/** Revokes the previous password on `nodes`. Open connections stay. Returns a warning for each node concerned. */
export async function revokeAtRelease(
  group: GroupFacts,
  nodes: ReadonlyMap<string, GroupNode>,
): Promise<string[]> {
  const { passwordRotation, epoch = 0 } = group.status;
  const released = group.nodes.flatMap((facts) => {
    const node = nodes.get(facts.name);
    return node === undefined ? [] : { facts, node };
  });
  if (passwordRotation === undefined && released.every(({ facts }) => facts.data?.password !== 'both'))
    return [];
  const concerned = released.filter(
    ({ facts }) => facts.data === undefined || facts.data.password === 'former' || hasExtraPassword(facts),
  );
  // Every replica gets the new password before any node rejects the old one.
  const adopted = await Promise.all(
    concerned.map(({ facts, node }) => facts.data && adopt(node, facts, epoch)),
  );
  return Promise.all(
    concerned.map(async ({ node }, at) => {
      const outcome = adopted[at]?.kind === 'done' ? await revoke(node, epoch) : adopted[at];
      return warningOf(node.name, outcome);
    }),
  );
}

const adopt = ({ redis }: GroupNode, { data }: NodeFacts, epoch: number): Promise<Outcome> =>
  inOrder([
    () => redis.claim(epoch),
    ...(data?.password === 'former' ? [() => redis.acceptPassword()] : []),
    () => redis.setReplicationLogin(),
  ]);

const revoke = (node: GroupNode, epoch: number): Promise<Outcome> =>
  inOrder([() => node.redis.retirePassword(), () => renewGuardUsers(node), () => persist(node, epoch)]);

/** The users of the resync guard have the previous password too, and may copy all data. */
async function renewGuardUsers({ redis }: GroupNode): Promise<Outcome> {
  const view = await redis.observe();
  if (view.state !== 'answers' || view.guard?.isOn !== true || view.guard.admitted === undefined) return done;
  return redis.admitReplicas(view.guard.admitted, view.runId);
}

/** `outcome` is undefined for a node that is unreachable. */
function warningOf(node: string, outcome: Outcome | undefined): string {
  const unfinished = `${node} is no longer managed, and a password rotation was unfinished.`;
  const step = 'Give it the new password as its only one, and as masterauth, in its configuration.';
  if (outcome?.kind !== 'done')
    return `${unfinished} Its Redis ${outcome === undefined ? 'is unreachable' : 'did not confirm the change'}, so it may still accept the previous password. ${step}`;
  if (outcome.detail?.[unsavedDetail] !== undefined)
    return `${unfinished} Its previous password was revoked, but Redis cannot save that. ${step}`;
  return `${unfinished} Its previous password was revoked, so a client needs the new one to connect again.`;
}
