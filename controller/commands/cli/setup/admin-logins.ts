import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AdminShell } from '../../../adapters/hosts/ssh/node-installation.ts';
import { lastLine } from '../../../adapters/hosts/ssh/remote-text.ts';
import {
  fetchHostKey,
  fingerprint,
  KnownHosts,
  keyType,
  knownHostsName,
} from '../../../adapters/hosts/ssh/transport/known-hosts.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { identityOptions, type SshConfig, ssh, sshConfigOf } from '../../operations/survey/ssh-program.ts';
import { agreed, confirmed } from '../confirmed.ts';
import type { Terminal } from '../terminal.ts';
import type { SetupFlags } from './changes.ts';
import { textOf } from './local-files.ts';

/** The operator's own ssh login on a node, pinned to the host keys that the controller will trust. */
export interface AdminLogin extends AdminShell {
  /** USER@HOST */
  readonly place: string;
  readonly destination: Destination;
  readonly options: readonly string[];
  readonly hostKeys: HostKeys;
}

export interface Destination {
  readonly place: string;
  readonly config: SshConfig;
}

export interface Session {
  readonly terminal: Terminal;
  readonly flags: SetupFlags;
  readonly temporaryFolder: string;
}

export async function usingSession<T>(
  terminal: Terminal,
  flags: SetupFlags,
  use: (session: Session) => Promise<T>,
): Promise<T> {
  const temporaryFolder = await mkdtemp(join(tmpdir(), 'understudy-setup-'));
  try {
    // With --json, text for people goes to stderr.
    const forText = flags.json === true ? { ...terminal, out: terminal.err } : terminal;
    return await use({ terminal: forText, flags, temporaryFolder });
  } finally {
    await rm(temporaryFolder, { recursive: true, force: true });
  }
}

/**
 * Resolves a host through ssh_config, without connecting. Rejects one behind a proxy, which the controller cannot use.
 */
export async function destinationOf(place: string, options: readonly string[] = []): Promise<Destination> {
  const config = await sshConfigOf(place, options);
  if (config.proxy === undefined) return { place, config };
  throw new UnderstudyError(
    'NotSupported',
    `ssh_config reaches ${place} through ${config.proxy}, but the controller connects directly to SSH and Redis. Run it on a machine in the nodes' network, or name an address that needs no proxy. Nothing was changed.`,
  );
}

const showKeyCommand = 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';

/**
 * Logs in to each host as the operator, who confirms new and changed host keys. `controllerKeys` is a known_hosts path.
 */
export async function logIn(
  session: Session,
  destinations: readonly Destination[],
  controllerKeys: string | undefined,
): Promise<AdminLogin[]> {
  const logins = await Promise.all(
    destinations.map(async (destination) =>
      pinnedLogin(session, destination, await hostKeysOf(destination.config, controllerKeys)),
    ),
  );
  await confirmNewKeys(
    session,
    logins.map(({ hostKeys }) => hostKeys),
    `Compare these host keys with \`${showKeyCommand}\` on each host's console:`,
  );
  const failures = await Promise.all(logins.map(loginFailure));
  const checked: AdminLogin[] = [];
  for (const [index, login] of logins.entries()) {
    const failure = failures[index];
    const isRebuilt = isHostKeyMismatch(login, failure) && login.hostKeys.knownFrom === controllerKeys;
    if (failure !== undefined && !isRebuilt) throw loginError(login, failure);
    checked.push(isRebuilt ? await confirmChangedKey(session, login) : login);
  }
  return checked;
}

/**
 * Asks to trust a changed host key, then logs in. --yes is not enough: an impostor would get the password and all data.
 */
async function confirmChangedKey(
  session: Session,
  { destination, hostKeys: old }: AdminLogin,
): Promise<AdminLogin> {
  const { terminal, flags } = session;
  const hostKeys = { ...(await hostKeysOf(destination.config, old.knownFrom, 'shown')), isReplacement: true };
  if (!hostKeys.keys.every((key) => flags.newHostKey?.includes(fingerprint(key)))) {
    const question = [
      `The host key of ${destination.place} differs from the one in ${old.knownFrom}. Either the node was rebuilt, or another machine has its address.`,
      ...[old, hostKeys].flatMap(fingerprintLines).map((line) => `  ${line}`),
      `Compare the new key with \`${showKeyCommand}\` on the node's console.`,
    ].join('\n');
    const next = flags.newHostKey?.length
      ? 'The new key does not match --new-host-key. If the console shows the new key, pass its whole fingerprint.'
      : 'To trust that key, add --new-host-key FINGERPRINT.';
    if (flags.yes === true || !terminal.isInteractive)
      throw new UnderstudyError('BadUsage', `${question}\nNothing was changed. ${next}`);
    if (!(await confirmed(terminal, question, 'replace the host key')))
      throw new UnderstudyError('EditFailed', 'The host key was not confirmed. Nothing was changed.');
  }
  const login = await pinnedLogin(session, destination, hostKeys);
  const failure = await loginFailure(login);
  if (failure !== undefined) throw loginError(login, failure);
  return login;
}

/**
 * Logs in only with a known host key: the address may be another machine's by now. Returns the login, or why it failed.
 */
export async function knownLogin(
  session: Session,
  destination: Destination,
  controllerKeys: string | undefined,
): Promise<AdminLogin | string> {
  const hostKeys = await hostKeysOf(destination.config, controllerKeys).catch(() => undefined);
  if (
    hostKeys?.knownFrom === undefined ||
    (controllerKeys !== undefined && hostKeys.knownFrom !== controllerKeys)
  )
    return 'the controller does not know its host key';
  const login = await pinnedLogin(session, destination, hostKeys);
  const failure = await loginFailure(login);
  return failure === undefined ? login : lastLine(failure).replace(/\.$/, '');
}

/** Does not ask if the run can only list its changes: it sends the hosts no secret, unless --password-from gives one. */
export function asksAboutKeys({ terminal, flags }: Session): boolean {
  const onlyLists = flags.dryRun === true || !terminal.isInteractive;
  return flags.yes !== true && (!onlyLists || flags.passwordFrom !== undefined);
}

export async function confirmNewKeys(
  session: Session,
  all: readonly HostKeys[],
  advice: string,
): Promise<void> {
  const lines = all.filter(({ knownFrom }) => knownFrom === undefined).flatMap(fingerprintLines);
  if (lines.length === 0 || !asksAboutKeys(session)) return;
  const question = [advice, ...lines].join('\n  ');
  if (!(await agreed(session.terminal, question, 'trust these host keys')))
    throw new UnderstudyError('EditFailed', 'The host keys were not confirmed. Nothing was changed.');
}

async function pinnedLogin(
  { flags, temporaryFolder }: Session,
  destination: Destination,
  hostKeys: HostKeys,
): Promise<AdminLogin> {
  const { host, port } = destination.config;
  const user = flags.as ?? destination.config.user;
  const place = `${user}@${destination.place.split('@').at(-1)}`;
  const file = join(temporaryFolder, randomUUID());
  await writeFile(file, knownHostsLines('*', hostKeys.keys));
  const options = [
    ...identityOptions(flags.identity),
    `-oPort=${port}`,
    `-oUserKnownHostsFile="${file}"`,
    '-oGlobalKnownHostsFile=/dev/null',
    '-oStrictHostKeyChecking=yes',
    '-oUpdateHostKeys=no',
    '-oControlPath=none',
    '-oRemoteCommand=none',
    '-oClearAllForwardings=yes',
  ];
  const run: AdminShell['run'] = async ({ command, stdin, limitMs }) => {
    const sentAt = performance.now();
    const result = await ssh([...options, '--', place, `timeout ${limitMs / 1_000} ${command}`], stdin);
    if (result.code === 124) return { kind: 'lost', detail: `timed out after ${limitMs / 1_000} s` };
    if (result.code === 255) return { kind: 'lost', detail: lastLine(result.stderr).replace(/\.$/, '') };
    return { kind: 'ended', ...result, sentAt, heardAt: performance.now() };
  };
  return { host, port, user, place, destination, options, hostKeys, run };
}

/** Tries the login. Returns the stderr of `ssh` if it fails. */
async function loginFailure({ place, options }: AdminLogin): Promise<string | undefined> {
  const { code, stderr } = await ssh([...options, '--', place, 'true']);
  return code === 0 ? undefined : stderr;
}

const isHostKeyMismatch = ({ hostKeys }: AdminLogin, stderr = ''): boolean =>
  hostKeys.knownFrom !== undefined && stderr.includes('Host key verification failed');

function loginError(login: AdminLogin, stderr: string): UnderstudyError {
  const [{ place }, { host, port, knownFrom = '' }] = [login, login.hostKeys];
  const advice = isHostKeyMismatch(login, stderr)
    ? `Its key differs from the one in ${knownFrom}. If the host was reinstalled, remove the old key of ${knownHostsName(host, port)} from that file.`
    : `Choose another login with --as or --identity, or make this work without a password: ssh ${place} true`;
  return new UnderstudyError(
    'BadUsage',
    `Cannot log in as ${place}: ${lastLine(stderr)}\nNothing was changed. ${advice}`,
  );
}

export async function asRoot({ user, place, run }: AdminLogin, script: string): Promise<string> {
  const result = await run({
    command: user === 'root' ? 'sh -e' : 'sudo -n sh -e',
    stdin: script,
    limitMs: 60_000,
  });
  if (result.kind === 'ended' && result.code === 0) return result.stdout;
  throw new UnderstudyError(
    'EditFailed',
    `${place}: ${result.kind === 'lost' ? result.detail : lastLine(result.stderr) || `exit code ${result.code}`}`,
  );
}

export interface HostKeys {
  readonly host: string;
  readonly port: number;
  readonly keys: readonly Buffer[];
  /** The known_hosts file that lists the keys. Undefined if the key was fetched from the host itself. */
  readonly knownFrom: string | undefined;
  /** True if the operator has confirmed these keys in place of those that the controller trusts. */
  readonly isReplacement?: boolean;
}

/** Finds a host's keys in the controller's known_hosts, else in the operator's, else (or with 'shown') by asking it. */
export async function hostKeysOf(
  config: SshConfig,
  controllerFile: string | undefined,
  only?: 'shown',
): Promise<HostKeys> {
  const { host, port, addresses, hostKeyAlias, knownHostsFiles } = config;
  const names = [host, ...addresses].map((name) => ({ name, port }));
  if (hostKeyAlias !== undefined) names.unshift({ name: hostKeyAlias, port: 22 });
  const files = [...(controllerFile === undefined ? [] : [controllerFile]), ...knownHostsFiles];
  const texts = await Promise.all(files.map(textOf));
  const all = new KnownHosts(texts.join('\n'));
  const isRevoked = (key: Buffer): boolean =>
    names.some((one) => all.judge(one.name, one.port, key) === 'revoked');
  for (const [index, text] of only === 'shown' ? [] : texts.entries()) {
    const known = new KnownHosts(text);
    for (const one of names) {
      const keys = known
        .keysOf(one.name, one.port)
        .accepted.map(({ bytes }) => bytes)
        .filter((key) => !isRevoked(key));
      if (keys.length > 0) return { host: one.name, port: one.port, keys, knownFrom: files[index] };
    }
  }
  const key = await fetchHostKey(host, port);
  if (!Buffer.isBuffer(key))
    throw new UnderstudyError('BadUsage', `SSH is unreachable at ${key.detail}. Nothing was changed.`);
  if (isRevoked(key))
    throw new UnderstudyError('BadUsage', `The host key of ${host} is revoked: ${fingerprint(key)}`);
  return { host, port, keys: [key], knownFrom: undefined };
}

export const knownHostsLines = (name: string, keys: readonly Buffer[]): string =>
  keys.map((key) => `${name} ${keyType(key)} ${key.toString('base64')}\n`).join('');

export const fingerprintLines = ({ host, port, keys, knownFrom }: HostKeys): string[] =>
  keys.map(
    (key) =>
      `${knownHostsName(host, port)} ${keyType(key)} ${fingerprint(key)} (${knownFrom === undefined ? 'new' : `from ${knownFrom}`})`,
  );
