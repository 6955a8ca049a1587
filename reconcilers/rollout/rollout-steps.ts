import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Rollout } from '../../crd/requests/rollout-request.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { UnitView } from '../facts/observation.ts';
import { isLoaded, programsExcept, rolloutChecks } from '../facts/programs/rolling-out.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { watchedMs } from '../facts/time/watched-time.ts';
import { hostTrouble } from '../facts/why-silent.ts';
import { usualStartupSeconds } from '../plan/programs/warm-standby.ts';
import { whyNotSwitchOver } from '../primary/guards.ts';
import { whyNotRehearsed } from '../report/rehearsal-findings.ts';
import { whyNoGate } from '../report/warm-findings.ts';
import { type Ending, failed } from './interruption.ts';

/** Time limit of a step in ms, on top of the time that the spec gives it. */
const stepMs = 300_000;

/** `waitsFor` ends the sentence "Timed out waiting for …". */
type Progress = 'done' | Ending | { readonly waitsFor: string };

interface Step {
  readonly progress: (group: GroupFacts, node: NodeFacts, open: Rollout) => Progress;
  readonly specSeconds?: (spec: FailoverGroupSpec) => number;
}

const doneWithout = (programs: readonly string[], goal: string): Progress =>
  programs.length === 0 ? 'done' : { waitsFor: `${programs.join(', ')} ${goal}.` };

const isDown = ({ state }: UnitView): boolean => state === 'stopped' || state === 'failed';

/** A program that exits between two probes shows no crash. It is found failed again after its second start. */
function hasExited({ memory }: NodeFacts, { name, state }: UnitView): boolean {
  return (
    (memory.unitRuns?.[name]?.crashes ?? 0) > 0 || (state === 'failed' && (memory.warmUps?.count ?? 0) > 1)
  );
}

function whyNotLoading(group: GroupFacts, node: NodeFacts): Ending | undefined {
  if (node.host.state !== 'answers') return undefined;
  const gate = whyNoGate(group, node);
  if (gate !== undefined) return failed(gate.message);
  const [exited] = programsExcept(group, node, (unit) => !hasExited(node, unit));
  if (exited === undefined) return undefined;
  return failed(`${exited} failed to load on ${node.name}. ${unitLog(node, exited).message}`);
}

const loaded = (group: GroupFacts, node: NodeFacts): Progress =>
  whyNotLoading(group, node) ?? doneWithout(programsExcept(group, node, isLoaded), `to load on ${node.name}`);

function checked(group: GroupFacts, node: NodeFacts, open: Rollout): Progress {
  // The checks may have been removed from the spec since the rollout began.
  if (group.spec.units.every(({ check }) => check === undefined)) return 'done';
  const checks = rolloutChecks(group, node, open);
  if (checks === 'failed')
    return failed(whyNotRehearsed(group, node)?.message ?? `A check failed on ${node.name}.`);
  return checks === 'passed' ? 'done' : { waitsFor: `the checks on ${node.name}.` };
}

function switchedOver(group: GroupFacts, to: NodeFacts): Progress {
  const { currentPrimary = '', transition } = group.status;
  if (transition !== undefined) return { waitsFor: `the switchover to ${to.name} to complete.` };
  if (currentPrimary === to.name) return 'done';
  const programs = loaded(group, to);
  if (programs !== 'done') return programs;
  const why = whyNotSwitchOver({ group, from: nodeOf(group, currentPrimary), to });
  return { waitsFor: `the switchover to ${to.name}.${why === undefined ? '' : ` ${why.message}`}` };
}

const steps: Readonly<Record<Rollout['step'], Step>> = {
  // Once a program was seen down, its next process has the new code.
  Stop: {
    progress: (group, node) => doneWithout(programsExcept(group, node, isDown), `to stop on ${node.name}`),
  },
  Load: {
    progress: loaded,
    specSeconds: ({ units }) =>
      Math.max(...units.map(({ heartbeat }) => heartbeat?.startupSeconds ?? usualStartupSeconds)),
  },
  Check: { progress: checked },
  Switchover: {
    progress: switchedOver,
    specSeconds: ({ switchover }) => switchover.catchUpTimeoutSeconds + switchover.trialSeconds,
  },
};

/** Whether the current step is done, has failed or has timed out. */
export function judgeStep(group: GroupFacts, open: Rollout): 'done' | 'waiting' | Ending {
  const { progress, specSeconds } = steps[open.step];
  const node = nodeOf(group, open.node);
  const limitMs = stepMs + (specSeconds?.(group.spec) ?? 0) * 1000;
  const result = progress(group, node, open);
  const isWaiting = result !== 'done' && 'waitsFor' in result;
  if (!isWaiting) return result;
  if (watchedMs(group, Date.parse(open.stepTime)) <= limitMs) return 'waiting';
  const host = node.host.state === 'answers' ? '' : ` ${hostTrouble(node.name, node.host)}.`;
  return failed(`Timed out after ${limitMs / 1000} s waiting for ${result.waitsFor}${host}`);
}
