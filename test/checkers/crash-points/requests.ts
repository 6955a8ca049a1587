import { createHash, randomBytes } from 'node:crypto';
import { inStore } from '../../../controller/adapters/backup/in-store.ts';
import { serialQueue } from '../../../controller/adapters/backup/load-queue.ts';
import { takeBackup } from '../../../controller/adapters/backup/take-backup.ts';
import { usingGroup } from '../../../controller/commands/access/open-group.ts';
import { usingNodes } from '../../../controller/commands/operations/connect-nodes.ts';
import { endFormerAnnotation, newPasswordAnnotation, restoreAnnotation } from '../../../crd/annotations.ts';
import { formatPasswordRequest } from '../../../crd/requests/password-request.ts';
import type { Status } from '../../../crd/status.ts';
import { until } from '../../support/redis/until.ts';
import type { CrashStage } from './crash-stage.ts';

/** Resolves to the ID of a new backup. */
export function backUp({ file }: Pick<CrashStage, 'file'>): Promise<string> {
  return usingGroup({ file }, (access) =>
    usingNodes(access, (nodes) =>
      inStore(
        access,
        async (store) =>
          (
            await takeBackup({
              group: access.group,
              status: (await access.record()).status,
              nodes,
              store,
              loads: serialQueue(),
            })
          ).id,
      ),
    ),
  );
}

export function requestRestore(stage: CrashStage): Promise<void> {
  const request = { time: new Date().toISOString(), backup: 'latest' };
  return stage.ask({ annotations: { [restoreAnnotation]: JSON.stringify(request) } });
}

/** What `rotate-password` and `--finish` do. No file has the previous password afterwards. */
export async function rotateAndFinish(stage: CrashStage): Promise<void> {
  const recorded = <T>(what: string, pick: (status: Status) => T | false) =>
    until(what, async () => pick(await stage.status()), { timeoutMs: 60_000 });
  const password = randomBytes(16).toString('hex');
  const hash = createHash('sha256').update(password).digest('hex');
  const request = formatPasswordRequest({ hash, at: Date.now(), isCancelled: false });
  await stage.ask({ annotations: { [newPasswordAnnotation]: request } });
  await recorded('the new password', ({ newPassword }) => newPassword?.step === 'Added');
  stage.password = password;
  await stage.keepPassword(password);
  const startTime = await recorded(
    'the rotation',
    ({ passwordRotation: open }) => open?.formerUntil !== undefined && open.startTime,
  );
  await stage.ask({ annotations: { [endFormerAnnotation]: startTime } });
}
