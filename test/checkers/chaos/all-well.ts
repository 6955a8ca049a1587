import { isReady } from '../../../controller/commands/demo/play.ts';
import type { Status } from '../../../crd/status.ts';

/** Ready, nothing under way, and every other node is a replica in sync. */
export const allWell =
  (size: number) =>
  (status: Status): boolean => {
    const { transition, nodes = [], currentPrimary } = status;
    const linked = nodes.filter(({ role, linkStatus }) => role === 'replica' && linkStatus === 'up');
    return (
      isReady(status) &&
      transition === undefined &&
      linked.length === size - 1 &&
      nodes.some(({ name, role }) => name === currentPrimary && role === 'primary')
    );
  };
