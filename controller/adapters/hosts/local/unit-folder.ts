import { mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { unitName } from '../../../../crd/field-formats.ts';
import { logFile, recordFile, unitFolders } from '../../../../reconcilers/facts/programs/unit-folders.ts';
import { errorText } from '../../../ports/error-code.ts';
import { writeDurably } from '../../files/durable-write.ts';
import { readOrAbsent } from '../../files/stamp.ts';
import { HostFault } from './host-fault.ts';

export interface UnitPaths {
  readonly name: string;
  /** `<directory>/<name>`: the unit file. */
  readonly file: string;
  /** The state file that the unit's supervisor writes. Its folder is watched, so nothing else may be written there. */
  readonly record: string;
  readonly log: string;
  /** While this is shut, its program waits (local-gate.ts). */
  readonly gate: string;
  /** For Redis's unit: the file with the role it must start in (redis/start-record.ts). */
  readonly startRecord: string;
  /** Not a path: the `NAME=value` in the environment of the unit's processes, by which they are found. */
  readonly marker: string;
}

/** Lays out the folder of a node on this machine: its unit files, and the controller's state below `.understudy`. */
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
      throw new HostFault('HostUnusable', `${directory}: ${errorText(cause)}`, { cause });
    }
  }

  /** Returns the paths of a unit's files. Throws UnitInvalid for a name that could lead out of the folder. */
  place(name: string): UnitPaths {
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

/** Returns the highest epoch (fencing token) that this node has accepted, or 0. Throws HostUnusable if unreadable. */
export function readEpoch(file: string): number {
  let text: string;
  try {
    text = readOrAbsent(file)?.trim() ?? '0';
  } catch (cause) {
    throw new HostFault('HostUnusable', errorText(cause), { cause });
  }
  const epoch = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(epoch)) return epoch;
  // A damaged epoch must not count as 0: the host would obey a deposed controller again.
  throw new HostFault('HostUnusable', `${file} holds no epoch: write the group's epoch into it.`);
}

/** Stores a command's epoch before the command runs. Needs the folder's lock. Throws EpochTooOld or HostUnusable. */
export async function acceptEpoch(file: string, epoch: number): Promise<void> {
  const highest = readEpoch(file);
  // Written as a negation so that NaN is refused too.
  if (!(epoch >= highest))
    throw new HostFault(
      'EpochTooOld',
      `Epoch ${epoch} is too old: this node has already accepted epoch ${highest}.`,
    );
  if (epoch === highest) return;
  try {
    await writeDurably(file, `${epoch}\n`);
  } catch (cause) {
    throw new HostFault('HostUnusable', `${file}: ${errorText(cause)}`, { cause });
  }
}
