import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import {
  type ContainerFault,
  containerFaultKinds,
  type StoppedContainer,
} from '../../../../reconcilers/facts/programs/container-faults.ts';
import { mayRun } from '../../../../reconcilers/fencing/units-set-up.ts';
import { assemblePart } from './assemble-script.ts';

/** Returns a shell script that makes a call to deploy/node/units/containers.sh, for a host without the node script. */
export async function containerScript(call: string): Promise<string> {
  const parts = [
    'units/cgroups.sh',
    'units/engine.sh',
    'units/container-redis.sh',
    'units/restart-policies.sh',
    'units/container-restarts.sh',
    'units/unclear-containers.sh',
    'units/container-record.sh',
    'units/stopped-containers.sh',
    'units/containers.sh',
  ].map(assemblePart);
  return [`set -f +e; root=''; export LC_ALL=C`, ...(await Promise.all(parts)), call].join('\n');
}

/**
 * Parses the lines `container UNIT FAULT` and `stopped-container …`. A script that cannot ask the engine names other
 * faults, or none.
 */
export function containerFaultsIn(lines: readonly string[]): ContainerFault[] {
  const faults = lines.flatMap((line): ContainerFault[] => {
    const [, unit, word] = /^container ([\w@:.\\-]+)(?: (\w+)(?: [\w.-]+)?)?$/.exec(line) ?? [];
    if (unit === undefined || word === 'gateless') return [];
    return [{ unit, kind: containerFaultKinds.find((known) => known === word) ?? 'script' }];
  });
  return [...new Map(faults.map((fault) => [fault.unit, fault])).values(), ...lines.flatMap(stoppedIn)];
}

function stoppedIn(line: string): StoppedContainer[] {
  const [, unit, container, verdict, client] =
    /^stopped-container ([\w@:.\\-]+) ([\w.-]+) (own|doubt) (.+)$/.exec(line) ?? [];
  if (unit === undefined || container === undefined || client === undefined) return [];
  return [{ unit, kind: 'stopped', container, client: client.split(' '), isOwn: verdict === 'own' }];
}

/** Parses the lines `started-container UNIT NAME`: containers that are a unit's only because its script started them. */
export function startedContainersIn(lines: readonly string[]): { unit: string; container: string }[] {
  return lines.flatMap((line) => {
    const [, unit, container] = /^started-container ([\w@:.\\-]+) ([\w.-]+)$/.exec(line) ?? [];
    return unit === undefined || container === undefined ? [] : [{ unit, container }];
  });
}

/**
 * Adds the state of a unit's containers to its view. `doubt` is the text of that file of container-record.sh. A unit
 * that is down counts as stopping while its program may still run.
 */
export function withContainerDoubt(view: UnitView, doubt: string | undefined, isRunning = false): UnitView {
  const marked =
    doubt === undefined
      ? view
      : { ...view, isUncontained: true, ...(doubt.startsWith('unclear ') && { hasUnclearContainer: true }) };
  if (mayRun(view) || (doubt === undefined && !isRunning)) return marked;
  return { ...marked, state: 'stopping', endedAs: view.state === 'failed' ? 'failed' : 'stopped' };
}

/**
 * Adds the host's restarts of a detached program to its unit's view, as systemd would show its own. `report` is
 * `up|down COUNT CODE STARTED FINISHED`. A program that is down is `starting`, since the host will restart it until the
 * unit is stopped.
 */
export function withContainerRestarts(view: UnitView, report: string | undefined): UnitView {
  const [, state, count, code, started = '', finished = ''] =
    /^(up|down) (\d{1,9}) (-?\d+) (\S+) (\S+)$/.exec(report ?? '') ?? [];
  if (state === undefined || view.state !== 'running') return view;
  const result = code === '0' ? 'success' : 'exit-code';
  // An engine may date an immediate exit before the start.
  const ranSeconds = Math.max(0, Date.parse(finished) - Date.parse(started)) / 1000;
  return {
    ...view,
    restarts: view.restarts + Number(count),
    lastExit: { result, isOwn: true, ...(Number.isFinite(ranSeconds) && { ranSeconds }) },
    ...(state === 'down' && { state: 'starting', result, endedSeconds: 0 }),
  };
}
