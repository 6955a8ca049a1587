import type { RestoreRequest } from '../../../crd/requests/restore-request.ts';
import type { Status } from '../../../crd/status.ts';
import { RestoreWatch, storedBackups } from '../../loop/watches/restore-watch.ts';
import { closeNodes, connectNodes } from '../../operations/connect-nodes.ts';
import type { GroupAccess } from '../../ports/group-access.ts';

const heartbeatMs = 5_000;

/**
 * Reads, writes and serves the backups of a store that only the caller can use, and reports the results in the request.
 * The controller still makes every change to the nodes.
 */
export async function supplyBackup(access: GroupAccess, update: (change: Partial<RestoreRequest>) => void) {
  const nodes = await connectNodes(access);
  const byName = new Map(nodes.map((node) => [node.name, node]));
  let latest: Status = {};
  const take = () => watch.take(access.group, latest, byName).restoreJob;
  const report = (): void => update({ supplier: { time: new Date().toISOString(), job: take() } });
  const watch: RestoreWatch = new RestoreWatch(storedBackups(access.secrets), report);
  const timer = setInterval(report, heartbeatMs);
  return {
    follow(status: Status): void {
      latest = status;
      take();
    },
    close(): void {
      clearInterval(timer);
      watch.close();
      closeNodes(nodes);
    },
  };
}
