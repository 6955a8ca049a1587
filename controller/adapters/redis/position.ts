import { refused } from '../../../reconcilers/action.ts';
import type { ReplicationPosition, Reply } from '../../ports/redis-node.ts';
import { type Answer, type Command, textOf } from './answers.ts';
import { contentsOfInfo, parseInfo, positionOfInfo, positionSections } from './probe/info.ts';
import { RedisReason } from './refusals.ts';

/**
 * Reads the offset, then the key counts, so those are no older. One INFO per section, since Redis 6.2 takes only one.
 */
export const positionCommands: readonly Command[] = positionSections.map((section) => ['info', section]);

export function positionIn(answers: readonly Answer[]): Reply<ReplicationPosition> {
  const info = parseInfo(answers.map(textOf).join(''));
  const position = positionOfInfo(info);
  if (position !== undefined) return { kind: 'done', value: { ...position, ...contentsOfInfo(info) } };
  return refused(RedisReason.CommandRefused, 'Its INFO shows no replication offset.');
}
