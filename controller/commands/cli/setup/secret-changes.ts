import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { KnownHosts, knownHostsName } from '../../../adapters/hosts/ssh/transport/known-hosts.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { sshConfigOf } from '../../operations/survey/ssh-program.ts';
import { passwordAt, type SurveyOptions } from '../../operations/survey/survey.ts';
import {
  type AdminLogin,
  asksAboutKeys,
  fingerprintLines,
  type HostKeys,
  hostKeysOf,
  knownHostsLines,
  type Session,
} from './admin-logins.ts';
import { type Change, thisMachine } from './changes.ts';
import { putFile, textOf } from './local-files.ts';
import { secretFile } from './service-group.ts';

const keygen = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)('ssh-keygen', args)).stdout.trim();

export const publicKeyOf = (file: string): Promise<string> => keygen('-y', '-P', '', '-f', file);

/** Generates an SSH key pair, and returns the temporary path of the private key. */
export async function generateKey({ temporaryFolder }: Session): Promise<string> {
  const file = join(temporaryFolder, 'key');
  await keygen('-q', '-t', 'ed25519', '-N', '', '-C', 'understudy', '-f', file);
  return file;
}

/** The files that setup will copy from the nodes. They are not created anew. */
type Fetched = ReadonlyMap<string, string>;

const credentialsIn = (file: string): string[] => [`Save the controller's credentials in ${dirname(file)}`];

export async function keyChanges(
  session: Session,
  spec: FailoverGroupSpec,
  fetched: Fetched,
): Promise<Change[]> {
  const file = await secretFile(spec.ssh?.privateKeyFrom);
  if (file === undefined || fetched.has(file) || existsSync(file)) return [];
  const apply = async (): Promise<void> => {
    const fresh = await generateKey(session);
    await putFile(`${file}.pub`, await textOf(`${fresh}.pub`), 0o644);
    await putFile(file, await textOf(fresh), 0o600);
  };
  return [
    {
      on: thisMachine,
      summary: `Create the controller's SSH key, ${file}`,
      brief: credentialsIn(file),
      apply,
    },
  ];
}

/** Plans to save the Redis password. An existing one is never replaced, since that would start a rotation. */
export async function passwordChanges(
  { redis, nodes }: FailoverGroupSpec,
  options: SurveyOptions,
  fetched: Fetched,
): Promise<Change[]> {
  const file = await secretFile(redis.auth?.passwordFrom);
  if (file === undefined || fetched.has(file) || (await textOf(file)) !== '') return [];
  const isDefaultUser = (redis.auth?.username ?? 'default') === 'default';
  const password =
    options.password ??
    (isDefaultUser ? await passwordAt({ ...options, port: nodes[0]?.redis.port }, 0) : '');
  if (password === '')
    throw new UnderstudyError(
      'SecretUnavailable',
      `${file} is missing, and the password is not in the config file of Redis. Add --password-from FILE.`,
    );
  const apply = (): Promise<void> => putFile(file, `${password}\n`, 0o600);
  return [
    { on: thisMachine, summary: `Save the Redis password as ${file}`, brief: credentialsIn(file), apply },
  ];
}

/**
 * Removes a host's keys from the text of a known_hosts file. A line that also serves other hosts stays valid for them.
 */
export function withoutHost(text: string, { host, port }: Pick<HostKeys, 'host' | 'port'>): string {
  const lines = text.split('\n').flatMap((line) => {
    if (new KnownHosts(line).keysOf(host, port).accepted.length === 0) return line;
    return /^\s*\S*[,*?]/.test(line) ? line.replace(/\S+/, `$&,!${knownHostsName(host, port)}`) : [];
  });
  return lines.join('\n');
}

/**
 * Plans to add the missing host keys of the nodes, their fences and the backup server to the controller's known_hosts.
 */
export async function hostKeyChanges(
  session: Session,
  spec: FailoverGroupSpec,
  logins: readonly AdminLogin[],
  fetchedText: (file: string) => string | undefined,
): Promise<Change[]> {
  const file = await secretFile(spec.ssh?.knownHostsFrom);
  if (file === undefined) return [];
  // The operator has confirmed new host keys for these nodes, so their old keys are deleted and the new ones added.
  const rebuilt = spec.nodes.flatMap(({ ssh }, index) =>
    ssh && logins[index]?.hostKeys.isReplacement ? ssh : [],
  );
  // If setup is about to copy the file from a node, `fetchedText` returns what it will contain.
  const known = new KnownHosts(rebuilt.reduce(withoutHost, fetchedText(file) ?? (await textOf(file))));
  const targets = [
    ...spec.nodes.map(({ ssh }) => ssh),
    ...spec.nodes.map(({ fence }) => fence?.ssh),
    spec.backup?.to.ssh,
  ];
  const missing = new Map<string, HostKeys>();
  for (const [index, target] of targets.entries()) {
    if (target === undefined) continue;
    const { host, port } = target;
    const name = knownHostsName(host, port);
    if (missing.has(name) || known.keysOf(host, port).accepted.length > 0) continue;
    const keys =
      logins[index]?.hostKeys ??
      (await hostKeysOf(await sshConfigOf(host, [`-oHostName=${host}`, `-oPort=${port}`]), file));
    missing.set(name, { ...keys, host, port });
  }
  if (missing.size === 0) return [];
  const added = [...missing].map(([name, { keys }]) => knownHostsLines(name, keys)).join('');
  const deleted = rebuilt.map(({ host, port }) => `delete the old key of ${knownHostsName(host, port)}`);
  const wasAsked = ({ keys }: HostKeys): boolean =>
    asksAboutKeys(session) && logins.some(({ hostKeys }) => hostKeys.keys === keys);
  const needsCheck = [...missing.values()].some((one) => one.knownFrom === undefined && !wasAsked(one));
  return [
    {
      on: thisMachine,
      summary: `Trust host keys in ${file}`,
      details: [...[...missing.values()].flatMap(fingerprintLines), ...deleted],
      ...(!needsCheck && deleted.length === 0 && { brief: credentialsIn(file) }),
      apply: async () => {
        const kept = rebuilt.reduce(withoutHost, await textOf(file));
        await putFile(file, `${kept.trimEnd()}\n${added}`.trimStart(), 0o644);
      },
    },
  ];
}
