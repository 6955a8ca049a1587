import { withFormerNames } from '../../../crd/former-names.ts';
import type { Condition, Status } from '../../../crd/status.ts';
import { Reason } from '../../../reconcilers/reasons.ts';

/** Flux and other kstatus clients report an object with this condition as failed, with its message. */
const stalledType = 'Stalled';

/** Why a requested switchover was refused or rolled back. deploy/gitops/argo-cd/health.yaml has the same rule. */
function failedRequest({ conditions = [], transition }: Status): Condition | undefined {
  const find = (type: Condition['type']) => conditions.find((condition) => condition.type === type);
  const requested = find('PrimaryAsRequested');
  if (requested?.status !== 'False' || transition !== undefined) return undefined;
  if (find('Paused')?.status === 'True' || find('PrimaryAvailable')?.status !== 'True') return undefined;
  return requested.reason === Reason.FailedOver || requested.reason.endsWith('InProgress')
    ? undefined
    : requested;
}

/** Status as the API server stores it, with two parts that the reconciler never sees. */
export function toStored(status: Status, lastValidSpec: string | undefined): object {
  // A CRD that drops primaryLastSeen also rejects new condition types.
  const failed = status.primaryLastSeen === undefined ? undefined : failedRequest(status);
  return {
    ...withFormerNames(status),
    ...(failed && {
      conditions: [...(status.conditions ?? []), { ...failed, type: stalledType, status: 'True' }],
    }),
    ...(lastValidSpec === undefined ? {} : { lastValidSpec }),
  };
}

export function fromStored(stored: unknown): { status: unknown; lastValidSpec: string | undefined } {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored))
    return { status: stored, lastValidSpec: undefined };
  const { lastValidSpec, ...status } = stored as Record<string, unknown>;
  if (Array.isArray(status.conditions))
    status.conditions = status.conditions.filter((condition) => condition?.type !== stalledType);
  return { status, lastValidSpec: typeof lastValidSpec === 'string' ? lastValidSpec : undefined };
}
