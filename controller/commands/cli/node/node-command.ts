import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { SecretSource } from '../../../../crd/failover-group.ts';
import { userName } from '../../../../crd/field-formats.ts';
import { type Installed, installNode, installTried } from '../../../adapters/hosts/ssh/node-installation.ts';
import { sshLogins } from '../../../adapters/hosts/ssh/transport/connect-ssh.ts';
import {
  fetchHostKey,
  fingerprint,
  KnownHosts,
  keyType,
  knownHostsName,
} from '../../../adapters/hosts/ssh/transport/known-hosts.ts';
import { publicKeyOf } from '../../../adapters/hosts/ssh/transport/private-key.ts';
import { loginName, type SshLogin } from '../../../adapters/hosts/ssh/transport/ssh-login.ts';
import { resolveSecret } from '../../../adapters/secrets/resolve-secret.ts';
import { succeeds, writeFailure } from '../../../ports/error-code.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { retryLogins } from '../../operations/retry-logins.ts';
import { checkNode } from '../check-node.ts';
import { type CommandOutcome, done, failed } from '../outcome.ts';
import type { GroupFlags } from '../program-frame.ts';
import type { Terminal } from '../terminal.ts';
import { installationOf } from './installation.ts';

export interface NodeOptions extends GroupFlags {
  readonly node: string;
  /** The admin user on the node: root, or a user with passwordless sudo. */
  readonly as: string;
  /** Private key file of that user. Default: the controller's key, then the operator's. An ssh-agent is tried too. */
  readonly identity?: string | undefined;
  /** The user that is created for the controller. */
  readonly user: string;
  readonly dataFolder?: string | undefined;
  readonly acceptNewHostKey?: boolean | undefined;
}

/**
 * Runs `node install` or `uninstall`: adds or removes understudy-node, the only command the controller's key may run.
 */
export async function nodeCommand(
  terminal: Terminal,
  source: GroupAccess,
  how: 'install' | 'remove',
  options: NodeOptions,
): Promise<CommandOutcome> {
  const { admins, controller } = await loginsOf(source, options, terminal);
  const installation = await installationOf(source, how, options);
  const { node } = options;
  const installed = await tryLogins(admins, (admin) =>
    how === 'install'
      ? installTried(admin, controller, installation)
      : installNode(admin, controller, installation, 'remove'),
  );
  if (installed.kind !== 'done') {
    const isRefused = installed.kind === 'unreached' && installed.refusesKey;
    const advice = `\nThis command logs in to ${node} as ${options.as}. Give a private key that ${options.as} accepts (--identity FILE) or another login (--as LOGIN).`;
    const message = `${installed.message}${isRefused ? advice : ''}`;
    return failed(message, { outcome: installed.kind, node, message });
  }
  if (how === 'install') await retryLogins(source);
  const nextStep = advice(how, options, controller);
  return done([...installed.lines, nextStep].join('\n'), { node, did: installed.lines, next: nextStep });
}

async function loginsOf(
  { group, secrets }: GroupAccess,
  options: NodeOptions,
  terminal: Terminal,
): Promise<{ admins: readonly SshLogin[]; controller: SshLogin }> {
  const { spec } = group;
  checkNode(group, options.node);
  const index = spec.nodes.findIndex(({ name }) => name === options.node);
  const target = spec.nodes[index]?.ssh;
  if (target === undefined || spec.ssh === undefined)
    throw new UnderstudyError(
      'BadUsage',
      `spec.nodes[${index}] (${options.node}) has no ssh. Give it a host and a user first.`,
    );
  for (const name of [options.as, options.user])
    if (!userName.safeParse(name).success)
      throw new UnderstudyError('BadUsage', `${name} is not a valid login name.`);
  const login = sshLogins(group, secrets);
  const baseLogin = login({ ...target, user: options.as });
  const checked =
    options.acceptNewHostKey === true
      ? await acceptNewHostKey(baseLogin, spec.ssh.knownHostsFrom, terminal)
      : baseLogin;
  const controller = { ...checked, user: options.user };
  const { identity } = options;
  const socket = process.env.SSH_AUTH_SOCK;
  const agent = socket === undefined || socket === '' ? {} : { agent: socket };
  const admin = { ...checked, ...agent };
  const admins = identity === undefined ? await loginsToTry(admin) : [withKey(admin, identity, '--identity')];
  return { admins, controller };
}

function advice(how: 'install' | 'remove', { node, user }: NodeOptions, { host, port }: SshLogin): string {
  if (how === 'remove') return `Removed from ${node}. The controller's key no longer works there.`;
  const address = port === 22 ? host : `${host}, port: ${port}`;
  return `Tested: the controller's key can run understudy-node on ${node}, and nothing else. Check that the spec has this for ${node}:\n  ssh: { host: ${address}, user: ${user} }`;
}

/** Where ssh(1) looks for a key when it is given none. */
const usualKeys = () => ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(homedir(), '.ssh', name));

/** The same login with the key in that file. `field`: where the path comes from, for messages. */
function withKey(login: SshLogin, path: string, field: string): SshLogin {
  const read = async () => {
    const surroundings = { env: process.env, folder: process.cwd() };
    return {
      ...(await login.read()),
      privateKey: await resolveSecret({ file: path }, { field }, surroundings),
    };
  };
  return { ...login, read, places: { ...login.places, privateKey: `${field} (${path})` } };
}

/** The login with each key that may work: the one in the spec, then those that ssh(1) would try without asking. */
async function loginsToTry(login: SshLogin): Promise<readonly SshLogin[]> {
  const userLogins = usualKeys()
    .filter((path) => existsSync(path))
    .map((path) => withKey(login, path, 'your own key'));
  const readable = await Promise.all(userLogins.map(isReadable));
  return [login, ...userLogins.filter((_login, index) => readable[index])];
}

/** False for a key with a passphrase, which has to come from the ssh-agent. */
const isReadable = ({ read, places }: SshLogin): Promise<boolean> =>
  succeeds(read().then(({ privateKey }) => publicKeyOf(privateKey, places.privateKey)));

/** Tries the logins in turn, until the node accepts a key. */
async function tryLogins(
  logins: readonly SshLogin[],
  install: (login: SshLogin) => Promise<Installed>,
): Promise<Installed> {
  const refused: SshLogin[] = [];
  for (const login of logins) {
    const installed = await install(login);
    if (installed.kind !== 'unreached' || !installed.refusesKey) return installed;
    refused.push(login);
  }
  const [first] = refused;
  const keys = refused.map(({ places }) => places.privateKey).join(', nor of ');
  const who = first === undefined ? 'The node' : loginName(first);
  return { kind: 'unreached', message: `${who} does not take the key of ${keys}.`, refusesKey: true };
}

/**
 * Implements --accept-new-host-key: trusts the key of a host that has no known key yet, and returns a login
 * that knows it. A key that differs from the known one is still refused.
 */
async function acceptNewHostKey(
  login: SshLogin,
  source: SecretSource,
  terminal: Terminal,
): Promise<SshLogin> {
  const { host, port } = login;
  const text = source.file === undefined ? '' : await ensureKnownHosts(source.file);
  const { knownHosts } = await login.read();
  if (new KnownHosts(knownHosts).keysOf(host, port).accepted.length > 0) return login;
  const key = await fetchHostKey(host, port);
  if (!Buffer.isBuffer(key)) throw new UnderstudyError('EditFailed', key.detail);
  const line = `${knownHostsName(host, port)} ${keyType(key)} ${key.toString('base64')}`;
  terminal.err(`Accepted the host key of ${host}: ${fingerprint(key)}\n${line}\n`);
  if (source.file === undefined)
    terminal.err(
      `Add this line to ${login.places.knownHosts} yourself: it is not a file that this command can write.\n`,
    );
  else {
    await append(source.file, `${text.endsWith('\n') ? '' : '\n'}${line}\n`);
    terminal.err(`Added to ${source.file}.\n`);
  }
  return {
    ...login,
    read: async () => ({ ...(await login.read()), knownHosts: `${knownHosts}\n${line}\n` }),
  };
}

/**
 * Reads the known_hosts file. A missing or empty one gets a header line first, since other code rejects an empty file.
 */
async function ensureKnownHosts(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch(() => '');
  if (text.trim() !== '') return text;
  const title = '# Host keys, as ssh-keyscan gives them.\n';
  await append(file, title);
  return title;
}

const append = (file: string, text: string): Promise<void> =>
  appendFile(file, text).catch((cause) => Promise.reject(writeFailure(file, cause)));
