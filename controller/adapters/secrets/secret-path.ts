import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

const secretsFolder = '/etc/understudy/';
const credentialsFolder = '/run/credentials/understudy.service/';

/** Returns /etc/understudy/NAME for a credential of understudy.service that systemd has not provided, else `file`. */
export function secretOrigin(file: string): string {
  const isAlias = file.startsWith(credentialsFolder) && !existsSync(file);
  return isAlias ? join(secretsFolder, file.slice(credentialsFolder.length)) : file;
}

/** Returns the path from which to read a secret. The sandboxed service reads a copy (mirror) of /etc/understudy. */
export function readablePath(file: string, env: NodeJS.ProcessEnv = process.env): string {
  const origin = secretOrigin(resolve(file));
  const mirror = env.UNDERSTUDY_SECRETS_MIRROR;
  const isMirrored = mirror !== undefined && origin.startsWith(secretsFolder) && existsSync(mirror);
  return isMirrored ? join(mirror, origin.slice(secretsFolder.length)) : origin;
}

/** Gives the unit file of a service with its drop-ins, as `systemctl cat` does. Rejects where there is none. */
export type UnitText = (service: string) => Promise<string>;

export const unitText: UnitText = async (service) =>
  (await promisify(execFile)('systemctl', ['cat', '--', service], { timeout: 5_000 })).stdout;

const credentialPath = /^\/run\/credentials\/([^/]+)\/([^/]+)$/;

/** The service whose credentials folder (LoadCredential=) contains this file, if any. */
export const serviceOf = (file: string): string | undefined => credentialPath.exec(file)?.[1];

/** Returns a credential's source file, as LoadCredential= names it. Root can read that while the service is stopped. */
export async function originOf(file: string, textOf: UnitText): Promise<string | undefined> {
  const [, service, name] = credentialPath.exec(file) ?? [];
  if (service === undefined || name === undefined) return undefined;
  const text = await textOf(service).catch(() => '');
  const sources = [...text.matchAll(/^\s*LoadCredential\s*=\s*([^:\s]+):(\/.*?)\s*$/gm)];
  return sources.findLast(([, id]) => id === name)?.[2];
}
