/** When, and how far, the primary's output buffer for replicas is raised. */
import { isRepeated } from '../../facts/causes/setbacks.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { hasDualChannelBug } from '../../facts/replication/server-bugs.ts';
import { bufferLimit } from './override-record.ts';

/** Redis's default hard limit. */
const defaultBytes = 268_435_456;

/** The limit for replicas, which Redis lists second: `normal 0 0 0 slave HARD SOFT SECONDS pubsub …`. */
export function replicaBuffer(shown = ''): { hard: number; soft: number; setting: string } | undefined {
  const [, limit, hard, soft] = /^(?:\S+ ){5}((\d+) (\d+) \d+)/.exec(shown) ?? [];
  if (limit === undefined) return undefined;
  return { hard: Number(hard), soft: Number(soft), setting: `replica ${limit}` };
}

/** The raised limit. The machine's free memory is unknown, so it gets only what the operator has granted Redis. */
export function widenedBuffer({ status }: GroupFacts, { name, primary }: NodeFacts): string | undefined {
  const limit = replicaBuffer(primary?.config[bufferLimit]);
  if (primary === undefined || limit === undefined || name !== status.currentPrimary) return undefined;
  const [{ hard, soft }, { maxMemoryBytes, usedMemoryBytes }] = [limit, primary];
  const room = maxMemoryBytes === undefined ? defaultBytes : maxMemoryBytes - usedMemoryBytes;
  return hard === 0 || (soft === 0 && room <= hard) ? undefined : `replica ${Math.max(hard, room)} 0 0`;
}

export const isResyncFailing = ({ nodes, spec }: GroupFacts, source: NodeFacts): boolean =>
  source.primary !== undefined &&
  !Object.hasOwn(spec.redis.config, bufferLimit) &&
  nodes.some(
    ({ inSyncWith, redis, memory, data }) =>
      inSyncWith === undefined &&
      redis.state !== 'refused' &&
      isRepeated(memory.setbacks?.resyncs) &&
      !hasDualChannelBug(data, source.primary),
  );
