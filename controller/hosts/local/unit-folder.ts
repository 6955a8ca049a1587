import { mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { unitName } from '../../../crd/field-formats.ts';
import { logFile, recordFile, unitFolders } from '../../../reconcilers/facts/programs/unit-folders.ts';
import { HostFault, wordsOf } from './host-fault.ts';

/** Where everything of one unit is. */
export interface UnitPlace {
  readonly name: string;
  /** `<directory>/<name>`: the unit file. */
  readonly file: string;
  /** Written by the unit's supervisor. The record's folder is watched, so nothing else may be written there. */
  readonly record: string;
  readonly log: string;
  /** While this is a FIFO, its program waits (local-gate.ts). */
  readonly gate: string;
  /** For the unit of Redis: how it must start (redis/start-record.ts). */
  readonly startRecord: string;
  /** In the environment of every process of the unit. */
  readonly marker: string;
}

/** The folder of a node on this machine: unit files, and what the controller keeps below `.understudy`. */
export class UnitFolder {
  readonly directory: string;
  readonly records: string;
  readonly logs: string;
  readonly epochFile: string;
  readonly preserved: string;

  /** Creates missing subfolders. Throws HostUnusable when the folder itself does not exist. */
  constructor(directory: string) {
    try {
      // Locks and markers contain the folder's name, so it must be the same whatever links lead to it.
      this.directory = realpathSync(directory);
      const { own, records, logs } = unitFolders(this.directory);
      this.records = records;
      this.logs = logs;
      this.epochFile = join(own, 'epoch');
      this.preserved = join(this.directory, 'preserved');
      mkdirSync(this.records, { recursive: true });
      mkdirSync(this.logs, { recursive: true, mode: 0o700 });
    } catch (cause) {
      throw new HostFault('HostUnusable', `${directory}: ${wordsOf(cause)}`, { cause });
    }
  }

  /** Throws UnitInvalid for a name that could lead out of the folder. */
  place(name: string): UnitPlace {
    const checked = unitName.safeParse(name);
    if (!checked.success)
      throw new HostFault('UnitInvalid', `${JSON.stringify(name)} is no name of a unit (NAME.service).`);
    const file = join(this.directory, name);
    return {
      name,
      file,
      record: recordFile(this.directory, name),
      log: logFile(this.directory, name),
      gate: join(unitFolders(this.directory).own, 'gates', name),
      startRecord: join(unitFolders(this.directory).own, 'start-records', name),
      marker: `UNDERSTUDY_UNIT=${file}`,
    };
  }
}
