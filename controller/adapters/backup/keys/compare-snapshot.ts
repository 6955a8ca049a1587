import type { SnapshotContent } from '../../../../reconcilers/lineage/content.ts';
import type { GroupNode, SnapshotRequest } from '../../../ports/group-nodes.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { preservedCopy } from '../find-copy.ts';
import { RdbReader } from '../rdb/read-rdb.ts';
import { compareBatches } from './compare-keys.ts';
import { batchesOf } from './key-source.ts';
import { LiveKeys } from './live-keys.ts';
import { LivePrimary } from './live-primary.ts';
import { ValueReader } from './value-reader.ts';

/**
 * Compares a preserved snapshot (an RDB saved before a full resync) with the primary, and counts missing and
 * changed keys. Memory holds one batch of values. Rejects if the file is damaged, or the primary refuses a
 * command or has restarted.
 */
export async function compareSnapshot(
  node: Pick<GroupNode, 'name' | 'direct' | 'bulk'>,
  { snapshot, nodes, primaryRunId, signal }: SnapshotRequest,
): Promise<Omit<SnapshotContent, 'time'>> {
  const reader = new RdbReader(() => true);
  let hasLargeValue = false;
  // A large value is not compared, as decoding it would keep the controller busy.
  const onLarge = (): void => {
    hasLargeValue = true;
  };
  const copy = preservedCopy({ nodes }, snapshot);
  const batches = () => batchesOf(copy.open(), reader, { onLarge, onRead: () => signal.throwIfAborted() });
  await using values = new ValueReader(copy);
  const [primary, server] = [new LivePrimary(node), new LiveKeys(node, signal)];
  const close = (): void => primary.close();
  signal.addEventListener('abort', close);
  try {
    await primary.connect();
    const { compared, missing, otherValue, otherExpiry, notCompared } = await compareBatches(
      { batches, values },
      primary,
      0,
    );
    const isKnownFormat = reader.end().keys !== undefined;
    // `open` checks the run ID. It comes last, to prove that Redis did not restart during the comparison.
    await server.open(primaryRunId);
    const libraries = await server.libraries();
    return {
      keys: compared + notCompared.count,
      primaryKeys: server.keys,
      missingKeys: missing.count,
      changedKeys: otherValue.count + otherExpiry.count,
      hasOtherFunctions: reader.libraries.some((code) => !libraries.includes(code)),
      hasPrimaryMore:
        server.keys > compared + notCompared.count - missing.count ||
        libraries.length > reader.libraries.length,
      isPrimaryUnchanged: !(await server.hasRunWrites()),
      isIncomplete: !isKnownFormat || hasLargeValue || notCompared.count > 0 || reader.hasModuleState,
    };
  } catch (cause) {
    // Replace the NOPERM message: it advises `--redis-user`, which applies only to CLI commands such as `diff`.
    if (cause instanceof UnderstudyError && cause.code === 'BadUsage')
      throw new Error("The controller's Redis user may not read every key. See docs/redis-acl.md.", {
        cause,
      });
    throw cause;
  } finally {
    signal.removeEventListener('abort', close);
    primary.close();
    server.close();
  }
}
