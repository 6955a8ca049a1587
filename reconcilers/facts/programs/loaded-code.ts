/** Tracks which version of its files each warm program (preloaded on a standby) has loaded, to detect outdated code. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { isBehindGate, type UnitView, unitsOn } from '../observation.ts';
import { instantOf, stamp } from '../time/wall-clock.ts';
import type { LoadedCode, RehearsalMemory } from './rehearsal.ts';

/** Placeholder that equals no version: the files changed around the start, so the process may have loaded either. */
const eitherVersion = 'unknown';
/** Placeholder that matches any process. Status stores no process ID, or each crash would cause a write. */
const anyProcess = 'any';

export const hasTrackedCode = ({ standby, sameFiles = [] }: UnitSpec): boolean =>
  standby === 'Warm' && sameFiles.length > 0;

/** Returns the version of a program's `sameFiles` on a node: their joined hashes. undefined until all are hashed. */
export function versionOf(
  { sameFiles = [] }: UnitSpec,
  known: RehearsalMemory | undefined,
): string | undefined {
  const digests = sameFiles.map((path) => known?.files[path]?.digest);
  return digests.includes(undefined) ? undefined : digests.map((one) => one?.slice(0, 8) ?? '-').join('.');
}

/**
 * Returns the loaded version of each warm program on the node. `rehearsal` has the file hashes, including this probe's.
 */
export function loadedCodeAfter(
  group: GroupFacts,
  { name: node, host, memory }: NodeFacts,
  rehearsal: RehearsalMemory | undefined,
): Readonly<Record<string, LoadedCode>> | undefined {
  if (node === group.status.currentPrimary) return undefined;
  const view = group.rehearsals[node];
  const probe = { now: group.now, isHashed: view !== undefined && 'files' in view };
  const loaded = group.spec.units.filter(hasTrackedCode).flatMap((spec): [string, LoadedCode][] => {
    const { name } = spec;
    const unit = unitsOn(host).find((one) => one.name === name);
    // Skip a program that is working on a standby instead of waiting at its gate: it is about to be stopped.
    if (unit !== undefined && unit.state === 'running' && !isBehindGate(unit)) return [];
    const instance = host.state === 'answers' ? waitingProcessId(host.bootId, unit) : undefined;
    const before = memory.loadedCode?.[name] ?? codeFromStatus(group, node, name);
    const files = versionOf(spec, rehearsal);
    const after =
      unit === undefined || files === undefined ? before : codeAfter(before, { ...probe, files, instance });
    return after === undefined ? [] : [[name, after]];
  });
  return loaded.length === 0 ? undefined : Object.fromEntries(loaded);
}

const waitingProcessId = (boot: string, unit: UnitView | undefined): string | undefined =>
  unit !== undefined && isBehindGate(unit) ? `${boot}/${unit.mainPid ?? unit.restarts}` : undefined;

/**
 * Reads the version from status, and assumes that the same process still waits. At worst, that costs a
 * needless restart.
 */
function codeFromStatus({ status, wall }: GroupFacts, node: string, name: string): LoadedCode | undefined {
  const record = status.loadedCode?.find((one) => one.node === node && one.name === name);
  return record && { files: record.files, since: instantOf(wall, record.since), instance: anyProcess };
}

interface Probe {
  readonly files: string;
  readonly instance: string | undefined;
  /** `files` arrived with this probe. */
  readonly isHashed: boolean;
  readonly now: number;
}

/** Assumes that a new process loaded the current files. Their next hashes confirm that, or give `eitherVersion`. */
function codeAfter(before: LoadedCode | undefined, { files, instance, isHashed, now }: Probe): LoadedCode {
  const since = before?.files === files ? before.since : now;
  if (instance === undefined) return { files, since };
  if (before === undefined || (before.instance !== instance && before.instance !== anyProcess))
    return { files, since, instance, isUnconfirmed: true };
  if (before.isUnconfirmed !== true || !isHashed) return { ...before, instance };
  return { files: before.files === files ? files : eitherVersion, since, instance };
}

/** Returns `status.loadedCode`, by which a new controller notices a deployment that it did not see. */
export function loadedCodeOnRecord({ nodes, wall }: GroupFacts): Status['loadedCode'] {
  return nodes.flatMap(({ name: node, memory }) =>
    Object.entries(memory.loadedCode ?? {}).map(([name, { files, since }]) => ({
      node,
      name,
      files,
      since: stamp(wall, since),
    })),
  );
}
