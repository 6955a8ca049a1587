import { UnderstudyError } from '../../ports/understudy-error.ts';
import { ApiFault } from '../../stores/kubernetes/api-fault.ts';
import type { ApiCall, KubeAccess, KubeObject } from '../../stores/kubernetes/kube-access.ts';

/** An API call on behalf of an operator. Rejects with UnderstudyError, whose cause is the ApiFault. */
export async function called<T = KubeObject>(api: KubeAccess, call: ApiCall): Promise<T> {
  try {
    return await api.call<T>(call);
  } catch (cause) {
    if (cause instanceof ApiFault) throw new UnderstudyError('EditFailed', `${cause.message}.`, { cause });
    throw cause;
  }
}
