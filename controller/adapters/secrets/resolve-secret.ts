import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { SecretSource } from '../../../crd/failover-group.ts';
import { maskValue } from '../../../crd/mask.ts';
import { decodeText } from '../../../crd/yaml/encoding.ts';
import { commandLine } from '../../../reconcilers/facts/shell-word.ts';
import { codeOf } from '../../ports/error-code.ts';
import { type Masker, Secret } from '../../ports/secret.ts';
import type { SecretPlace } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { originOf, readablePath, secretOrigin, serviceOf, type UnitText } from './secret-path.ts';
import { isBadUtf8, notUtf8, SavedSecret, whyNoSecret, withoutBom } from './secret-text.ts';

/** Where secrets come from when there is no cluster. */
export interface SecretSurroundings {
  /** Relative paths start here: the folder of the group's file. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * For commands: while a service is stopped, its systemd credentials are read from the files that they are
   * copied from.
   */
  readonly unitText?: UnitText;
  /** Receives each secret that `FileSecrets` reads, in order to mask it. */
  readonly masker?: Masker | undefined;
}

/** Reads a secret from its file or environment variable. Strips a file's outer blank lines. Throws UnderstudyError. */
export async function resolveSecret(
  source: SecretSource,
  place: SecretPlace,
  { folder, env, unitText }: SecretSurroundings,
): Promise<Secret> {
  const { field } = place;
  if (source.file !== undefined)
    return new SavedSecret(await fromFile(resolve(folder, source.file), place, env, unitText));
  if (source.env !== undefined) return new Secret(fromEnvironment(source.env, place, env));
  throw new UnderstudyError(
    'NotSupported',
    `${field}: {secret: …} is read in a Kubernetes cluster only; use {file: …} or {env: …} here.`,
  );
}

/** Strips the final newline and surrounding blank lines. Spaces on the secret's own line may belong to it, and stay. */
export function withoutNewline(text: string): string {
  return text.replace(/^(\ufeff?)\s*\n/, '$1').replace(/(\S[^\S\r\n]*)[\r\n]\s*$/, '$1');
}

async function fromFile(
  pathInSpec: string,
  place: SecretPlace,
  env: SecretSurroundings['env'],
  unitText?: UnitText,
): Promise<string> {
  const loadedFrom =
    unitText === undefined || existsSync(pathInSpec) ? undefined : await originOf(pathInSpec, unitText);
  const file = loadedFrom ?? secretOrigin(pathInSpec);
  let text: string;
  try {
    text = decodeText(await readFile(readablePath(file, env)));
  } catch (cause) {
    const code = codeOf(cause);
    const message = `${place.field}: ${maskValue(file)} cannot be read (${code}). ${remedyFor(file, code, unitText !== undefined)}`;
    throw new UnderstudyError('SecretUnavailable', message, { cause });
  }
  return validated(withoutNewline(text), file, place);
}

function remedyFor(file: string, code: string, isCliCommand: boolean): string {
  const service = serviceOf(file);
  if (code === 'EACCES' && isCliCommand) return 'Run this command as root, or fix its permissions.';
  if (code === 'EACCES')
    return 'Fix its permissions. The service reads secrets from /etc/understudy, which needs: systemctl status understudy-secrets';
  return service === undefined || code !== 'ENOENT'
    ? 'Fix its path or its permissions.'
    : `It exists only while ${service} runs. To start that, run: ${commandLine(['systemctl', 'start', service])}`;
}

function fromEnvironment(name: string, place: SecretPlace, env: SecretSurroundings['env']): string {
  const value = env[name];
  if (value !== undefined) return validated(value, `$${name}`, place);
  // A name that is not in upper case may be the secret itself.
  const shownName = /^[A-Z_]+[A-Z\d_]{0,4}$|^[A-Z\d]+_[A-Z\d_]+$/.test(name) ? name : 'that it names';
  const message = `${place.field}: the environment variable ${shownName} is not set. Set it for this command and for the controller.`;
  throw new UnderstudyError('SecretUnavailable', message);
}

/**
 * Returns the text if it is a usable secret. Otherwise throws UnderstudyError; connections keep the previous secret.
 */
export function validated(text: string, origin: string, { field, isPassword = false }: SecretPlace): string {
  const why = whyNoSecret(withoutBom(text), isPassword);
  if (why === undefined) return text;
  const service = serviceOf(origin);
  const remedy =
    service === undefined
      ? 'put the secret itself there. Until then the one before stays in use, if there was one.'
      : `it is a copy. Nothing is changed on the servers until you put the secret itself into the file that LoadCredential= names (${commandLine(['systemctl', 'cat', service])}) and run: ${commandLine(['systemctl', 'restart', service])}`;
  throw new UnderstudyError('SecretUnavailable', `${field}: ${origin} ${why}: ${remedy}`);
}

/** The text of a file that an option of the command line names. Throws UnderstudyError. */
export async function textIn(file: string, option: string): Promise<string> {
  try {
    return withoutBom(decodeText(await readFile(readablePath(file))));
  } catch (cause) {
    const code = codeOf(cause);
    throw new UnderstudyError('BadUsage', `${option}: ${file} cannot be read (${code}).`, { cause });
  }
}

/** Like `textIn`, for a password or token, which must be valid UTF-8 or UTF-16. */
export async function passwordTextIn(file: string, option: string): Promise<string> {
  const text = await textIn(file, option);
  if (!isBadUtf8(text, true)) return text;
  throw new UnderstudyError('BadUsage', `${option}: ${file} ${notUtf8}.`);
}
