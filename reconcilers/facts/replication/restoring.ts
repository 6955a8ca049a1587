import type { Restore, RestoreJob } from '../../../crd/requests/restore-request.ts';
import type { Status } from '../../../crd/status.ts';

export type { RestoreJob };

export const jobKey = ({ request, step, stepTime }: Restore): string => `${request} ${step} ${stepTime}`;

/** The restore that has taken over the group: there is no failover, and no program starts. */
export const activeRestore = ({ restores }: Status): Restore | undefined =>
  restores?.open?.step === 'Prepare' ? undefined : restores?.open;

/** Less data than this is copied in about a second, so no setting is changed to speed that up. */
export const isLarge = (memoryBytes: number): boolean => memoryBytes >= 67_108_864;
