import type { ConnectGroup } from '../../../controller/loop/pass/connected-groups.ts';
import { type FencePort, fenceReads } from '../../../controller/ports/fence.ts';
import { wrapPort } from '../../../controller/ports/wrap-port.ts';

/** While `isStalled` says so, a periodic power check never returns. Commands and their confirmations work. */
export function withStalledPowerChecks(
  connect: ConnectGroup,
  isStalled: () => boolean | undefined,
): ConnectGroup {
  const stalling = (inner: FencePort): FencePort =>
    wrapPort(inner, {
      direct: fenceReads,
      intercept: (send) => send(),
      replaced: {
        isOff: (purpose) =>
          purpose === 'routine' && isStalled() ? new Promise(() => undefined) : inner.isOff(purpose),
      },
    });
  return async (group, status) =>
    (await connect(group, status)).map((node) =>
      node.fence === undefined ? node : { ...node, fence: stalling(node.fence) },
    );
}
