import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { isoTime } from '../iso-time.ts';

/** A crash loop is reported on its own, so exits of one program are recorded at most this often. */
const quietMs = 600_000;

/** The last exit of each program that is watched for hangs. systemd's watchdog may end a hang before the heartbeat is stale. */
export function unitExits(
  { spec, status, now }: GroupFacts,
  primary: NodeFacts | undefined,
): Pick<Status, 'unitExits'> {
  const isExpected = status.transition !== undefined || status.drills?.open !== undefined;
  const exits = spec.units.flatMap(({ name, heartbeat }) => {
    const recorded = status.unitExits?.filter((exit) => exit.name === name) ?? [];
    const result = primary?.memory.unitRuns?.[name]?.exitedWith;
    if (primary === undefined || result === undefined || isExpected) return recorded;
    const isWatched = heartbeat !== undefined || result === 'watchdog';
    const isRepeat = recorded.some(
      (exit) =>
        Math.abs(now - Date.parse(exit.time)) < quietMs && (result !== 'watchdog' || exit.result === result),
    );
    if (!isWatched || isRepeat) return recorded;
    return [{ name, node: primary.name, time: isoTime(now), ...(result === 'success' ? {} : { result }) }];
  });
  return exits.length === 0 ? {} : { unitExits: exits };
}
