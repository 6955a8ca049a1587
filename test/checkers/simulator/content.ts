import type { ComparisonRequest } from '../../../controller/ports/group-nodes.ts';
import type { ContentResult } from '../../../reconcilers/lineage/content.ts';
import { commonEnd, type Data } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import type { Network } from './network.ts';
import type { SimProcess } from './sim-process.ts';

/** Compares two servers key by key. That takes a third as long as a save, so large data sets outlast the controller's wait. */
export async function compareContent(
  { network, process }: { network: Network; process: SimProcess },
  [replicaName, primaryName]: readonly [string, string],
  { replicaRunId, primaryRunId, isPromoted }: ComparisonRequest,
): Promise<ContentResult> {
  const { stage } = network;
  const [replica, primary] = [stage.server(replicaName), stage.server(primaryName)];
  await process.clock.sleep(isPromoted ? 1 : replica.saveMs / 3);
  const answers = ({ name, incarnation, process: state, isFull }: Server, runId: string): boolean =>
    state === 'running' &&
    !isFull &&
    `${name}#${incarnation}` === runId &&
    network.reaches(process.name, name);
  if (!answers(replica, replicaRunId) || !answers(primary, primaryRunId)) return { state: 'failed' };
  const hasMore = (data: Data, other: Data): boolean => {
    const shared = commonEnd(data, other);
    return data.offset - shared > stage.log.pingsAfter(data, shared);
  };
  if (!isPromoted && !hasMore(replica.data, primary.data) && !hasMore(primary.data, replica.data))
    return { state: 'equal' };
  const { segment, offset } = primary.data;
  const isFromStart = segment.id.startsWith(`${primaryName}-`);
  return { state: 'different', isPrimaryUnchanged: isFromStart && offset === segment.parentEnd };
}
