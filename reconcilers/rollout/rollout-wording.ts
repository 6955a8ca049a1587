/** Says what the end of a rollout means for the code on the other node. */
import type { Rollout } from '../../crd/requests/rollout-request.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { hasStayed } from '../facts/programs/rolling-out.ts';
import { secondsSince } from '../facts/time/wall-clock.ts';
import { comparedFiles } from '../primary/standby-readiness.ts';
import { howToFinishRollout } from '../report/primary-as-requested.ts';
import { formatSeconds } from '../report/quantities.ts';

/** The message of a rollout whose `steps` are all done. */
export function completionText(group: GroupFacts, { node, steps, startTime }: Rollout): string {
  const { rollouts, lastTransition } = group.status;
  const took = `The rollout took ${formatSeconds(secondsSince(group, startTime))}.`;
  const isSecondHalf =
    rollouts?.last !== undefined && hasStayed(rollouts.last) && node === group.spec.primary;
  if (isSecondHalf || !hasStayed({ outcome: 'Completed', steps }))
    return `The programs were restarted, and ${node} is primary again. ${took}`;
  const next = howToFinishRollout(group, lastTransition?.from ?? 'every node');
  return `The programs were restarted on ${node}, which stays primary. ${took} ${next.message}`;
}

/** Says which code the programs start with on `back`, after their trial on `failed`. Only `sameFiles` can tell. */
export function wayBackText(group: GroupFacts, failed: string, back: string): string {
  const files = comparedFiles({ group, from: nodeOf(group, back), to: nodeOf(group, failed) });
  if (files.some(({ version }) => version === 'newer'))
    return `${back} still has the previous code. A failover would run the new code, so fix or replace it on ${failed}.`;
  const isSame = files.length > 0 && files.every(({ version }) => version === 'same');
  return isSame
    ? `${back} has the new code too. If the programs fail there as well, deploy the previous version.`
    : `The programs start with the code that ${back} has. If they fail there as well, deploy the previous version.`;
}
