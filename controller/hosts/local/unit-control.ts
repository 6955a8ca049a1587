import { readFileSync } from 'node:fs';
import { attempt } from '../../ports/error-code.ts';
import { holdingFolder } from './folder-lock.ts';
import { parseUnitFile } from './unit-file.ts';
import { UnitFolder, type UnitPlace } from './unit-folder.ts';
import { prepareUnit, startPrepared } from './unit-start.ts';
import { defaultStopTerms, type StopTerms, stopProcesses } from './unit-stop.ts';

/** Like `systemctl start`: for a person, without an epoch. Resolves when the unit runs; rejects with a HostFault. */
export async function startUnit(directory: string, name: string): Promise<void> {
  const folder = new UnitFolder(directory);
  await holdingFolder(folder.directory, () => startPrepared(prepareUnit(folder.place(name))));
}

/** Like `systemctl stop`: for a person, without an epoch. Resolves when no process is left; rejects with a HostFault. */
export async function stopUnit(directory: string, name: string): Promise<void> {
  const folder = new UnitFolder(directory);
  const place = folder.place(name);
  await holdingFolder(folder.directory, () => stopProcesses(place, stopTermsOf(place)));
}

/** The terms in the unit file, or defaults: a unit whose file is missing or invalid can still be stopped. */
export function stopTermsOf(place: UnitPlace): StopTerms {
  const parsed = attempt(() => parseUnitFile(readFileSync(place.file, 'utf8'), place.file));
  return parsed?.ok === true ? parsed.definition : defaultStopTerms;
}
