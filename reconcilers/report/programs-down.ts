/** Reports programs that work on no node, whatever else is going on (docs/design/status.md#outages). */

import { forCount } from '../../crd/plural.ts';
import type { Outage } from '../../crd/status/outage-status.ts';
import type { Status } from '../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isBehindGate, unitsOn } from '../facts/observation.ts';
import { wantedPrograms } from '../facts/programs/held-units.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { isResting } from '../facts/programs/unit-run.ts';
import { openOutage } from '../facts/situation.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { criticalGraceMs, type Found, type Pass, severityOf } from '../findings/reported.ts';
import { startedUpProcess } from '../primary/hung-programs.ts';
import { Reason } from '../reasons.ts';
import { lacksWrites } from './downtime/figures.ts';
import { formatTime } from './quantities.ts';

/** Outages with these causes have findings and notifications of their own. */
const reportedCauses: readonly string[] = [
  Reason.RestoreInProgress,
  Reason.ProgramHung,
  Reason.StoppedByWatch,
];

/** The outage that lasts, if only programs are down. */
export function programOutage(status: Status): Outage | undefined {
  const outage = openOutage(status);
  return outage === undefined || lacksWrites(outage) || reportedCauses.includes(outage.cause)
    ? undefined
    : outage;
}

const runsOn = ({ host, memory }: NodeFacts, name: string): boolean =>
  isResting(memory, name) ||
  unitsOn(host).some((unit) => unit.name === name && unit.state === 'running' && !isBehindGate(unit));

const awaitsHeartbeat = (group: GroupFacts, primary: NodeFacts, name: string): boolean =>
  group.status.heartbeats?.some((one) => one.name === name) === true &&
  startedUpProcess(group, primary, name) === undefined;

const isCritical = (found: Found): boolean =>
  found.condition === 'UnitsPlaced' && severityOf(found) === 'critical';

/**
 * A program that waits for its restart, starts or loads has no critical finding of its own. This one comes at once
 * if it has exited, and otherwise once a start or a move has taken `criticalGraceMs`.
 */
export function programsDown(
  { group, primary, verdict }: Pass,
  earlier: readonly Found[],
): Found | undefined {
  const outage = programOutage(group.status);
  if (outage === undefined || primary?.host.state !== 'answers' || !verdict.settled) return undefined;
  if (earlier.some(isCritical)) return undefined;
  const isLong = group.now - instantOf(group.wall, outage.startTime) >= criticalGraceMs;
  if (!isLong && outage.relapsed !== true && outage.cause !== Reason.UnitsNotRunning) return undefined;
  const wanted = wantedPrograms(group).map(({ name }) => name);
  const stopped = wanted.filter((name) => !group.nodes.some((node) => runsOn(node, name)));
  const loading = isLong ? wanted.filter((name) => awaitsHeartbeat(group, primary, name)) : [];
  const names = stopped.length > 0 ? stopped : loading;
  const [first] = names;
  if (first === undefined) return undefined;
  const state = stopped.length > 0 ? 'on every node' : `or still loading on ${primary.name}`;
  return worded({
    reason: Reason.ProgramsDown,
    subject: primary.name,
    fact: `${names.join(', ')} ${forCount(names.length, 'is', 'are')} down ${state}.`,
    why: `The outage began at ${formatTime(outage.startTime)}.`,
    step: unitLog(primary, first),
  });
}
