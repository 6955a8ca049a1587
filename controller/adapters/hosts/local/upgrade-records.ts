/** Keeps a plain program warm across an upgrade, as deploy/node/units/helper-containers.sh does. */

import { appendFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { warmUnitsOf } from '../../../../reconcilers/facts/programs/rolling-out.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { attempt } from '../../../ports/error-code.ts';
import { writeDurably } from '../../files/durable-write.ts';
import { judge } from './local-containers.ts';
import { definitionIn } from './unit-file.ts';
import { UnitFolder, type UnitPaths } from './unit-folder.ts';
import { processesOf } from './unit-processes.ts';

/** What the upgrade needs to know of the group. */
export interface WarmUnits {
  /** The units that have `standby: Warm`. */
  readonly names: readonly string[];
  /** Those that have not waited at their gate on some node. */
  readonly gateIgnorers: readonly string[];
  /** The folders of the group's local nodes. */
  readonly directories: readonly string[];
}

/** A local host keeps no marks. Status has a finding instead, whose subject is NODE/UNIT. */
export function warmUnitsIn(spec: FailoverGroupSpec, { findings = [] }: Status): WarmUnits {
  const names = warmUnitsOf(spec).map(({ name }) => name);
  const marks = findings.filter(({ reason }) => reason === Reason.IgnoresItsGate);
  return {
    names,
    gateIgnorers: names.filter((name) => marks.some(({ subject }) => subject.endsWith(`/${name}`))),
    directories: spec.nodes.flatMap(({ local }) => local?.directory ?? []),
  };
}

/** Gives the unit an empty record unless it has one, so that no later probe takes it for one of an older release. */
export function markUpgraded({ helpers }: UnitPaths): void {
  attempt(() => {
    mkdirSync(dirname(helpers), { recursive: true });
    appendFileSync(helpers, '');
  });
}

/** Returns the hash of the unit's text if that is in doubt and the unit has a plain program, and otherwise ''. */
async function proveHelpers(place: UnitPaths, marked: 'yes' | 'no'): Promise<string> {
  const unit = definitionIn(place.file);
  if (unit === undefined) return '';
  const pids = processesOf(place, undefined).map(({ pid }) => `${pid}`);
  return judge('prove_helpers', place, unit, [marked, ...pids]);
}

/** False also if some node runs the unit's plain program alone: it has then only loaded too slowly. */
async function hasIgnoredGate(unit: string, { gateIgnorers, directories }: WarmUnits): Promise<boolean> {
  if (!gateIgnorers.includes(unit)) return false;
  const proofs = await Promise.allSettled(
    directories.map(async (directory) => proveHelpers(new UnitFolder(directory).place(unit), 'yes')),
  );
  return !proofs.some((proof) => proof.status === 'fulfilled' && proof.value !== '');
}

/** Records the units that an older release has started. Never rejects: without a record, a unit only stays cold. */
export function recordHelpers(places: readonly UnitPaths[], warm: WarmUnits | undefined): Promise<unknown> {
  const record = async (place: UnitPaths): Promise<void> => {
    if (!existsSync(place.gate) || existsSync(place.helpers)) return;
    markUpgraded(place);
    if (warm?.names.includes(place.name) !== true) return;
    const marked = (await hasIgnoredGate(place.name, warm)) ? 'yes' : 'no';
    await writeDurably(place.helpers, await proveHelpers(place, marked));
  };
  return Promise.allSettled(places.map(record));
}
