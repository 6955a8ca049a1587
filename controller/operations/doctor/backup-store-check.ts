import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Ailment } from '../../../reconcilers/doctor/patient.ts';
import { inStore } from '../../backup/in-store.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Lists the backup store, which tries its address, host key and credentials before a backup needs them. */
export async function backupStoreAilments(
  group: FailoverGroup,
  secrets: Pick<SecretsPort, 'read'>,
): Promise<readonly Ailment[]> {
  if (group.spec.backup === undefined) return [];
  try {
    await inStore({ group, secrets, isProbe: true }, (store) => store.names());
    return [];
  } catch (error) {
    if (!(error instanceof UnderstudyError)) throw error;
    const message = `The next backup will fail: ${error.message}`;
    return [{ subject: 'backup-store', about: 'spec.backup.to', urgency: 2, message }];
  }
}
