import { execFile } from 'node:child_process';
import { chown, realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import type { SecretSource } from '../../../../crd/failover-group.ts';
import { commandLine } from '../../../../reconcilers/facts/shell-word.ts';
import { writeDurably } from '../../../adapters/files/durable-write.ts';
import { originOf, secretOrigin, serviceOf, unitText } from '../../../adapters/secrets/secret-path.ts';
import { writeFailure } from '../../../ports/error-code.ts';
import type { WritableSecret } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

/** Returns a writer for a secret's file. For a systemd credential, it writes the source and restarts the service. */
export async function writableFile(source: SecretSource, folder: string): Promise<WritableSecret> {
  if (source.file === undefined) {
    throw new UnderstudyError(
      'NotSupported',
      `The secret comes from $${source.env}, which cannot be written.`,
    );
  }
  const pathInSpec = resolve(folder, source.file);
  // A credential is a copy that systemd makes when the service starts. `loadedFrom` is its LoadCredential= source.
  // Without one, a missing credential of understudy.service stands for the file of that name in /etc/understudy.
  const loadedFrom = await originOf(pathInSpec, unitText);
  const file = loadedFrom === undefined ? secretOrigin(pathInSpec) : pathInSpec;
  const service = serviceOf(file);
  const location = service === undefined ? file : loadedFrom;
  if (location === undefined)
    throw new UnderstudyError(
      'NotSupported',
      `No LoadCredential= of ${service} says where ${file} is copied from: ${commandLine(['systemctl', 'cat', service ?? ''])}`,
    );
  return {
    location,
    write: async (value) => {
      await replace(location, `${value}\n`);
      if (service !== undefined) await restart(service);
    },
  };
}

async function replace(file: string, text: string): Promise<void> {
  try {
    const target = await realpath(file);
    const { mode, uid, gid } = await stat(target);
    await writeDurably(target, text, mode & 0o777);
    await chown(target, uid, gid);
  } catch (cause) {
    throw writeFailure(file, cause);
  }
}

async function restart(service: string): Promise<void> {
  try {
    await promisify(execFile)('systemctl', ['restart', '--', service], { timeout: 60_000 });
  } catch (cause) {
    throw new UnderstudyError(
      'EditFailed',
      `The new password is saved, but ${service} did not start again. To see why, run: ${commandLine(['journalctl', '-n', '50', '-u', service])}`,
      { cause },
    );
  }
}
