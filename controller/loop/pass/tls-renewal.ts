import { Deadline } from '../../adapters/time/deadline.ts';
import { closeNode, type GroupNode } from '../../ports/group-nodes.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** The pass waits for the test logins, so a node that has not answered by then (ms) has no say. */
const trialMs = 1_500;

/**
 * Tries changed TLS secrets before they replace the previous ones, here and in the nodes' watchdogs. If a Redis that
 * still accepts the previous ones cannot be used with them, closes the `renewed` nodes and throws UnderstudyError.
 */
export async function refuseBrokenRenewal(
  previous: ReadonlyMap<string, GroupNode>,
  renewed: readonly GroupNode[],
): Promise<void> {
  const trials = renewed.map(async ({ name, newLogins }) => {
    const fault = await newLogins?.redis?.attempt();
    if (fault?.state !== 'unusable' || (await previous.get(name)?.newLogins?.redis?.attempt())) return;
    const message = `The changed secrets of spec.redis.tls do not work with Redis on ${name}: ${fault.detail}. The previous ones stay in use until the controller restarts.`;
    throw new UnderstudyError('SecretUnavailable', message);
  });
  try {
    await new Deadline(trialMs).ignoreStalls().race(Promise.all(trials), undefined);
  } catch (cause) {
    for (const node of renewed) closeNode(node);
    throw cause;
  }
}
