import { unknown } from '../../../../reconcilers/action.ts';
import type { FenceExam } from '../../../../reconcilers/doctor/examined-group.ts';
import type { GroupFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { isResponsive } from '../../../../reconcilers/facts/power-fence.ts';
import { Deadline } from '../../../adapters/time/deadline.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';

/** Caps the wait, since `fence.timeoutSeconds` may exceed the time limit of the whole task. */
const limitSeconds = 30;

/**
 * Asks each power fence if its node is off. An "off" triggers a new probe: the node may just have stopped or booted.
 */
export async function askFences(
  nodes: readonly Pick<GroupNode, 'name' | 'fence'>[],
  before: GroupFacts,
  observe: () => Promise<GroupFacts>,
): Promise<ReadonlyMap<string, FenceExam>> {
  const deadline = new Deadline(limitSeconds * 1_000);
  const timeout = unknown(`It gave no answer within ${limitSeconds} s.`);
  const answers = await Promise.all(
    nodes.flatMap(({ name, fence }) =>
      fence === undefined ? [] : deadline.race(fence.isOff(), timeout).then((answer) => ({ name, answer })),
    ),
  );
  const after = answers.some(({ answer }) => answer.kind === 'done') ? await observe() : before;
  const ranThroughout = (name: string): boolean =>
    [before, after].every((seen) => seen.nodes.some((node) => node.name === name && isResponsive(node)));
  return new Map(answers.map(({ name, answer }) => [name, { answer, ranThroughout: ranThroughout(name) }]));
}
