import { existsSync } from 'node:fs';
import { chown, realpath, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { setPasswordFile } from '../../../../crd/yaml/edit.ts';
import { writeDurably } from '../../../adapters/files/durable-write.ts';
import { serviceFolder } from '../../../adapters/stores/file/options-for-file.ts';
import { writeFailure } from '../../../ports/error-code.ts';
import type { GroupAccess, WritableSecret } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { editGroupFile } from './edit-group-file.ts';

/**
 * Returns a writer that creates a password file and names it in the spec. undefined: the group is not in a file that
 * a command may edit, or the controller could not rely on a new file beside it.
 */
export async function firstPasswordFile(access: GroupAccess): Promise<WritableSecret | undefined> {
  const { location: file, group } = access;
  const stateDir = await access.stateDir?.();
  if (stateDir === undefined || (await access.record()).status.source !== undefined) return undefined;
  const folder = dirname(file);
  // A file that is mounted alone lies in a folder that is lost with its container.
  if ((await stat(file)).dev !== (await stat(folder)).dev) return undefined;
  const isService = (await realpath(folder)) === (await realpath(serviceFolder).catch(() => undefined));
  const location = isService
    ? `/etc/understudy/${group.metadata.name}-redis-password`
    : `${resolve(file)}.password`;
  if (existsSync(location)) return undefined;
  const write = async (password: string): Promise<void> => {
    try {
      await writeDurably(location, `${password}\n`, 0o600);
      // The service reads a mirror of its secrets. Any other controller runs as the owner of its state.
      const { uid, gid } = await stat(stateDir);
      if (!isService && uid !== 0 && uid !== process.getuid?.()) await chown(location, uid, gid);
      await editGroupFile(file, (text) => setPasswordFile(text, location));
    } catch (cause) {
      // The file stays if the spec may name it already.
      if ((await access.read()).spec.redis.auth === undefined) await rm(location, { force: true });
      throw cause instanceof UnderstudyError ? cause : writeFailure(location, cause);
    }
  };
  return { location, write };
}
