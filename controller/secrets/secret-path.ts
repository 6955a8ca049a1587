import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

const secretsFolder = '/etc/understudy/';
const credentialsFolder = '/run/credentials/understudy.service/';

/** The file that root edits. A credential that systemd does not provide is an alias of /etc/understudy/NAME. */
export function secretOrigin(file: string): string {
  const isAlias = file.startsWith(credentialsFolder) && !existsSync(file);
  return isAlias ? join(secretsFolder, file.slice(credentialsFolder.length)) : file;
}

/** Where this process can read a secret file: the service reads /etc/understudy through its mirror. */
export function readablePath(file: string, env: NodeJS.ProcessEnv = process.env): string {
  const origin = secretOrigin(resolve(file));
  const mirror = env.UNDERSTUDY_SECRETS_MIRROR;
  const isMirrored = mirror !== undefined && origin.startsWith(secretsFolder) && existsSync(mirror);
  return isMirrored ? join(mirror, origin.slice(secretsFolder.length)) : origin;
}
