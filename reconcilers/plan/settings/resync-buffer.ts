/**
 * Decides when and how far to raise the primary's `client-output-buffer-limit` for replicas whose resyncs keep failing.
 */
import { isRepeated } from '../../facts/causes/setbacks.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { hasDualChannelBug } from '../../facts/replication/server-bugs.ts';
import { bufferLimit } from './earlier-settings.ts';

const defaultHardLimit = 268_435_456;

/** Parses the limit for replicas out of CONFIG GET's reply: `normal 0 0 0 slave HARD SOFT SECONDS pubsub …`. */
export function replicaBuffer(shown = ''): { hard: number; soft: number; setting: string } | undefined {
  const [, limit, hard, soft] = /^(?:\S+ ){5}((\d+) (\d+) \d+)/.exec(shown) ?? [];
  if (limit === undefined) return undefined;
  return { hard: Number(hard), soft: Number(soft), setting: `replica ${limit}` };
}

/**
 * Returns the raised limit, if that helps. The machine's free memory is unknown, so it uses what `maxmemory` leaves.
 */
export function widenedBuffer({ status }: GroupFacts, { name, primary }: NodeFacts): string | undefined {
  const limit = replicaBuffer(primary?.config[bufferLimit]);
  if (primary === undefined || limit === undefined || name !== status.currentPrimary) return undefined;
  const [{ hard, soft }, { maxMemoryBytes, usedMemoryBytes }] = [limit, primary];
  const room = maxMemoryBytes === undefined ? defaultHardLimit : maxMemoryBytes - usedMemoryBytes;
  // A hard limit of 0 is unlimited already. Otherwise raise it, and remove the soft limit.
  return hard === 0 || (soft === 0 && room <= hard) ? undefined : `replica ${Math.max(hard, room)} 0 0`;
}

/**
 * True if a node's full resyncs keep failing, unless the spec sets the limit or Valkey's dual-channel bug explains it.
 */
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
