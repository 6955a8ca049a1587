import type { Status } from '../../../crd/status.ts';
import { type PlaceOptions, snapshotPlaces } from '../../adapters/backup/preserved/snapshot-places.ts';
import { StoredSnapshots } from '../../adapters/backup/preserved/stored-snapshots.ts';
import { PulledSnapshots } from '../../adapters/hosts/local/pulled-snapshots.ts';
import { openRdbStream } from '../../adapters/redis/rdb-stream.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { PullCommand, PulledSnapshotsPort } from '../../ports/host.ts';
import type { RdbStream } from '../../ports/rdb-stream.ts';

interface PullOptions extends PlaceOptions {
  readonly status: Status;
  readonly stateDir?: string | undefined;
  readonly isController: boolean;
}

/** Returns the store for snapshots that the controller pulls over a node's Redis port. Undefined if there is none. */
export function pulledSnapshots(
  dataClients: Pick<GroupNode, 'direct' | 'bulk'>,
  options: PullOptions,
): PulledSnapshotsPort | undefined {
  const { group, node, status, stateDir, checkedOptions, isController } = options;
  const recorded = (status.preserved ?? []).filter((one) => one.node === node && one.onController === true);
  const paths = recorded.map(({ path }) => path);
  const open = async ({ isDisconnected, runId }: PullCommand, signal: AbortSignal): Promise<RdbStream> => {
    // PSYNC needs no permission to read keys, and also brings the data that modules keep outside them.
    if (!isDisconnected) return openRdbStream(await checkedOptions());
    const { dumpReplica } = await import('../../adapters/backup/keys/dump-replica.ts');
    return dumpReplica(dataClients, { runId, signal });
  };
  if (stateDir !== undefined)
    return new PulledSnapshots({
      stateDir,
      group: group.metadata.name,
      node,
      recorded: paths,
      open,
    });
  const [best, ...others] = snapshotPlaces({ ...options, recorded: paths });
  return best && new StoredSnapshots({ places: [best, ...others], recorded, open, isPolling: isController });
}
