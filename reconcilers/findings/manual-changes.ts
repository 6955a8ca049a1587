/**
 * Detects manual changes (a unit started or stopped, REPLICAOF NO ONE, CONFIG SET), and reports those that are undone.
 */

import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { fenceSetting } from '../facts/closed-to-writes.ts';
import { isTrue } from '../facts/condition-of.ts';
import { recordedPrimary } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, startedUnits } from '../facts/group-facts.ts';
import type { ManualChange } from '../facts/memory.ts';
import { understudy } from '../facts/operator-command.ts';
import { isHeld } from '../facts/programs/held-units.ts';
import { runAfter } from '../facts/programs/unit-run.ts';
import { activeRestore } from '../facts/replication/restoring.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { withoutStopsInDoubt } from '../fencing/uncontained-units.ts';
import { temporaryValues } from '../plan/settings/earlier-settings.ts';
import { type Advice, Reason } from '../reasons.ts';
import { earlierFindings } from './current.ts';
import type { Found } from './reported.ts';

const listedMs = 600_000;

/** Changes on a node since the previous probe that no restart, edit or action of the controller explains. */
export function manualChanges(group: GroupFacts, node: NodeFacts): readonly ManualChange[] | undefined {
  const { spec, status, generation } = group;
  const { data, memory } = node;
  const before = memory.previousView;
  if (data === undefined || before?.runId !== data.runId || spec.paused || node.isLeaving) return undefined;
  if (status.transition !== undefined || status.observedGeneration !== generation) return undefined;
  if (activeRestore(status) !== undefined) return undefined;
  const changes = unitChanges(group, node);
  if (before.role === 'replica' && data.role === 'primary') changes.push({ kind: 'promote', name: 'role' });
  const hasTemporary = temporaryValues(status).some((one) => one.node === node.name);
  // A probe that does not read the settings reuses the previous `config` object, so there is nothing to compare.
  if (before.config !== data.config && !hasTemporary)
    for (const name in data.config)
      if (
        name !== fenceSetting &&
        ![before.config[name], memory.acceptedConfig?.[name]?.wanted].includes(data.config[name])
      )
        changes.push({ kind: 'set', name });
  return changes.length === 0 ? undefined : changes;
}

/** Returns the units that somebody else has started on a standby, or stopped cleanly on the primary. */
function unitChanges(group: GroupFacts, node: NodeFacts): ManualChange[] {
  const { host, memory, recorded } = node;
  if (host.state !== 'answers' || memory.hostAnswers !== true || host.lease?.state === 'expired') return [];
  const wasPlaced = isTrue(group.status, 'UnitsPlaced');
  if (node.name !== group.status.currentPrimary)
    return wasPlaced ? startedUnits(withoutStopsInDoubt(node)).map((name) => ({ kind: 'start', name })) : [];
  return host.units
    .filter((unit) => {
      const { name, state, result } = unit;
      if ((state !== 'stopping' && state !== 'stopped') || result !== 'success') return false;
      if (isAddressUnit(name) || isHeld(group, name) || memory.unitRuns?.[name]?.isAsked === true)
        return false;
      // A program that exited cleanly by itself, and now awaits its next start, was not stopped by hand.
      if (runAfter(memory.unitRuns?.[name], unit, group.now).restingSince !== undefined) return false;
      const wasRunning =
        wasPlaced && recorded?.units?.some((one) => one.name === name && one.state === 'running');
      // A stop can span several probes.
      return (
        wasRunning === true || memory.manualChanges?.some((one) => one.kind === 'stop' && one.name === name)
      );
    })
    .map(({ name }) => ({ kind: 'stop', name }));
}

/** What the operator should do instead, if this pass undoes the manual change. */
function adviceIfUndone(
  group: GroupFacts,
  node: string,
  { kind, name }: ManualChange,
  actions: readonly Effect[],
): Advice | undefined {
  const nodeActions = actions.filter((action) => 'node' in action && action.node === node);
  const at = stampSecond(group.wall, group.now);
  const switchover = understudy(group, 'switchover', node);
  if (kind === 'stop' && nodeActions.some((one) => one.kind === 'startUnits' && one.units.includes(name)))
    return worded({
      fact: `${name} was stopped manually on ${node}, or exited cleanly, at ${at}.`,
      why: 'The controller restarts a stopped program.',
      step: say`To keep it stopped, run: ${understudy(group, 'hold', name)}`,
    });
  if (kind === 'start' && nodeActions.some((one) => one.kind === 'stopUnits' && one.units.includes(name)))
    return worded({
      fact: `${name} was started on the standby ${node} at ${at}.`,
      why: 'The controller stops programs on a standby.',
      step: say`To move the programs there, run: ${switchover}`,
    });
  // A transient setting is ignored: the watchdog also changes it, so a difference proves no manual change.
  const resetsSetting = (one: Effect) =>
    one.kind === 'applyConfig' && !one.isTransient && name in one.settings;
  if (kind === 'set' && nodeActions.some(resetsSetting)) {
    const [fact, why] = [
      `${name} was changed manually on ${node} at ${at}.`,
      'The controller resets this setting.',
    ];
    const step = Object.hasOwn(group.spec.redis.config, name)
      ? `To change it, edit spec.redis.config.${name}.`
      : say`Failover depends on this setting. To change it temporarily, first run: ${understudy(group, 'pause')}`;
    return worded({ fact, why, step });
  }
  const primary = recordedPrimary(group);
  if (kind === 'promote' && primary.primary !== undefined)
    return worded({
      fact: `${node} was promoted manually at ${at} while ${primary.name} was primary.`,
      why: 'The controller reverts that to prevent split brain.',
      step: say`To move the primary, run: ${switchover}`,
    });
  return undefined;
}

export function undoneChanges(group: GroupFacts, actions: readonly Effect[]): Found[] {
  const { nodes, now, wall } = group;
  const reason = Reason.ManualChangeUndone;
  const findings: Found[] = [];
  for (const { name, memory } of nodes)
    for (const change of memory.manualChanges ?? []) {
      const undoAdvice = adviceIfUndone(group, name, change, actions);
      if (undoAdvice !== undefined)
        findings.push({
          reason,
          subject: subjectOf(name, change.name),
          until: stampSecond(wall, now + listedMs),
          ...undoAdvice,
        });
    }
  return [...findings, ...earlierFindings(group, reason)].filter((one) => !isAdviceObsolete(group, one));
}

const subjectOf = (node: string, changed: string): string => `${node}/${changed}`;

/**
 * True if the operator has got what they wanted: the node is primary now, or `understudy hold` has stopped the unit.
 */
function isAdviceObsolete({ spec, status, held, wall }: GroupFacts, { subject, until = '' }: Found): boolean {
  const { currentPrimary: primary = '', lastTransition, transition = lastTransition } = status;
  // The change was undone at `until - listedMs`. If its node became primary later, advice on any unit there
  // is obsolete.
  const hasMovedSince = instantOf(wall, transition?.startTime ?? '') > instantOf(wall, until) - listedMs;
  const units = (hasMovedSince && transition?.to === primary ? spec.units : held).map(({ name }) => name);
  return ['role', ...units].some((name) => subject === subjectOf(primary, name));
}
