/** Reports "setbacks": a Redis that keeps crashing, or a replica whose full resync keeps failing. */

import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import { redisLog } from '../facts/causes/redis-log.ts';
import { isRepeated } from '../facts/causes/setbacks.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { Episode } from '../facts/memory.ts';
import { dualChannel, hasDualChannelBug } from '../facts/replication/server-bugs.ts';
import { stampSecond, type Wall } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { bufferLimit, temporaryOn } from '../plan/settings/earlier-settings.ts';
import { Reason } from '../reasons.ts';
import type { Found } from './reported.ts';

const expiryOf = ({ until }: Episode, wall: Wall): Pick<Found, 'until'> =>
  until === undefined ? {} : { until: stampSecond(wall, until) };

function crashLoop({ spec, wall }: GroupFacts, node: NodeFacts): Found[] {
  const crashes = node.memory.setbacks?.crashes;
  if (!isRepeated(crashes)) return [];
  const cause =
    crashes.wasLoading === true
      ? `It ends while it loads its data: check its files, its memory, and TimeoutStartSec of ${redisUnitOf(spec, node.name)}.`
      : 'A lack of memory is a common cause.';
  const fact = `Redis on ${node.name} does not stay up.`;
  const why = `It was started again at least three times in a row. This warning ends after 10 minutes without a crash. ${cause}`;
  return [
    worded(
      { reason: Reason.RedisCrashLooping, subject: node.name, ...expiryOf(crashes, wall), fact, why },
      redisLog(spec, node),
    ),
  ];
}

function failingResync(
  { spec, status, nodes, wall }: GroupFacts,
  { name, memory, follows, data }: NodeFacts,
): Found[] {
  const resyncs = memory.setbacks?.resyncs;
  const source = nodes.find((node) => node.name === follows);
  if (!isRepeated(resyncs) || source?.primary === undefined) return [];
  const finding = { reason: Reason.ResyncFailing, subject: name, ...expiryOf(resyncs, wall) };
  const fact = `The full resync of ${name} has failed repeatedly.`;
  if (hasDualChannelBug(data, source.primary)) {
    const why = `${source.name} has hashes with a TTL on a field, which a bug keeps Valkey up to 9.1.0 from sending over its dual channel.`;
    const step = `If the log of ${source.name} says "Can't store key", set ${dualChannel} to "no" in spec.redis.config.`;
    return [worded({ ...finding, fact, why, step }, redisLog(spec, source))];
  }
  const why = paragraph(
    `Most often, the writes during it exceed ${bufferLimit} on ${source.name}.`,
    temporaryOn(status, source.name, bufferLimit) &&
      'The controller has raised it as far as is safe, until the resync is over.',
    `If the log of ${source.name} names that limit, raise it in spec.redis.config, as far as the machine has memory.`,
    `Otherwise read the log of ${name}: check its disk, its version and repl-timeout.`,
  );
  return [worded({ ...finding, fact, why }, redisLog(spec, source))];
}

export const setbackFindings = (group: GroupFacts): Found[] =>
  group.nodes.flatMap((node) => [...crashLoop(group, node), ...failingResync(group, node)]);
