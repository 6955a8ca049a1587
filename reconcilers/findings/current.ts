import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Condition, NodeStatus, Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { isSame } from '../facts/is-same.ts';
import { agreedWall, instantOf, type Wall } from '../facts/time/wall-clock.ts';
import { Reason, traitsOf } from '../reasons.ts';
import { type Found, isSameFinding, sortedFindings } from './reported.ts';

/** Returns the unexpired findings. Status is not rewritten just for an expiry, so it may still list expired ones. */
export const recordedFindings = ({ findings = [] }: Status, now: number, wall: Wall): ReportedFinding[] =>
  findings.filter(({ until }) => until === undefined || instantOf(wall, until) > now);

/** The unexpired findings with this reason. They report a past event, so no later check finds them again. */
export const earlierFindings = ({ status, now, wall }: GroupFacts, reason: Reason): Found[] =>
  recordedFindings(status, now, wall)
    .filter((one) => one.reason === reason)
    .map((one) => ({ ...one, reason }));

/**
 * Returns the status that a CLI command shows: what the controller `recorded`, plus what the command itself `probed`.
 */
export function currentStatus(recorded: Status, probed: Status, now: number): Status {
  if (recorded.conditions === undefined) return probed;
  const findings = recordedFindings(recorded, now, agreedWall);
  // The command's single probe knows less than the controller. It only adds problems, and only if status lags behind.
  if (!isRecordStale(recorded, probed)) return { ...recorded, findings };
  const isWorse = (observed: Condition): boolean =>
    !isHealthy(observed) &&
    (recorded.conditions ?? []).every((known) => known.type !== observed.type || isHealthy(known));
  const worsened = (probed.conditions ?? []).filter(isWorse);
  const known = recorded.conditions.map((one) => worsened.find(({ type }) => type === one.type) ?? one);
  // Only the controller compares keys, so only it knows whether a node needs a snapshot.
  const added = (probed.findings ?? []).filter(({ reason }) => reason !== Reason.PreservingData);
  return {
    ...recorded,
    ...(probed.currentPrimary === undefined ? {} : { currentPrimary: probed.currentPrimary }),
    conditions: [...new Set([...known, ...worsened])],
    findings: sortedFindings([...findings, ...added]),
  };
}

const isHealthy = ({ type, status }: Condition): boolean => (status === 'True') !== (type === 'Paused');

/** True if the controller has yet to record an edit, a hold, a drain, or a change that a single probe can see. */
function isRecordStale(recorded: Status, probed: Status): boolean {
  const requests = ({ heldUnits = [], drainedNodes = [] }: Status): string[] =>
    [...heldUnits, ...drainedNodes].map(({ name }) => name);
  // Ignore nodes that refuse new logins: the controller's open connection shows more than the command's can.
  const lockedOut = (recorded.findings ?? []).filter(({ reason }) => reason === Reason.NewLoginFails);
  const isVisible = (name = ''): boolean =>
    !lockedOut.some(({ subject }) => subject?.startsWith(`${name.split('/')[0]}/`));
  return (
    (probed.observedGeneration ?? 0) > (recorded.observedGeneration ?? 0) ||
    !isSame(requests(recorded), requests(probed)) ||
    (probed.nodes ?? []).some((node) => isVisible(node.name) && hasChanged(recorded, node)) ||
    (probed.findings ?? []).some((one) => isVisible(one.subject) && isNewConfigFault(recorded, one))
  );
}

const isNewConfigFault = ({ findings = [] }: Status, observed: ReportedFinding): boolean =>
  traitsOf(observed.reason).configFault === true && !findings.some((known) => isSameFinding(known, observed));

function hasChanged({ nodes = [] }: Status, observed: NodeStatus): boolean {
  const known = nodes.find(({ name }) => name === observed.name);
  if (known?.role !== observed.role || known.linkStatus !== observed.linkStatus) return true;
  // A single probe can catch a crash-looping unit in any state, so such units are not compared.
  return (known.units ?? []).some(
    ({ name, state }) =>
      state !== 'crashLooping' && state !== observed.units?.find((unit) => unit.name === name)?.state,
  );
}
