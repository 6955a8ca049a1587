import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { StorePort } from '../../ports/store.ts';

const sweepMs = 60_000;

/** Periodically forgets the secrets that no group refers to. The timer does not keep the process alive. */
export function sweepSecrets(
  secrets: { keepOnly(groups: readonly FailoverGroup[]): void },
  store: Pick<StorePort, 'keys' | 'get'>,
): NodeJS.Timeout {
  const sweep = (): void => secrets.keepOnly(store.keys().flatMap((key) => store.get(key)?.group ?? []));
  return setInterval(sweep, sweepMs).unref();
}
