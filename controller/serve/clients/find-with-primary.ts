import { acceptsConnection } from '../../redis/transport/port-checks.ts';
import { type Directory, hasPrimary, type ListedGroup } from './directory.ts';

/** It may have crashed a moment ago: it must still take connections. */
async function isThere({ nodes, primary }: ListedGroup): Promise<boolean> {
  const node = nodes.find(({ name }) => name === primary);
  return node !== undefined && (await acceptsConnection(node.redis));
}

/**
 * As `Directory.find`, but waits up to `longestMs` while the group has no primary. A client that is told of none, or of one
 * that has just crashed, waits by itself before it asks again: node-redis for a second.
 */
export async function findWithPrimary(
  directory: Directory,
  name: string,
  longestMs: number,
): Promise<ListedGroup | undefined> {
  const signal = AbortSignal.timeout(longestMs);
  for (;;) {
    const group = directory.find(name);
    if (group?.isKnown !== true || signal.aborted) return group;
    // Before the look at the primary, so that nothing is missed meanwhile.
    const changed = directory.found(group.key, signal).then(() => false);
    if (hasPrimary(group) && (await Promise.race([isThere(group), changed]))) return group;
    await changed;
  }
}
