import { shellCommand, shellQuote } from '../../../../reconcilers/facts/shell-word.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { whileOpen } from '../../../ports/while-open.ts';
import { loginInput, type RedisAccess } from './lease-command.ts';
import { NodeScript } from './node-script.ts';
import { remoteText } from './remote-text.ts';
import { isPlainPath } from './script-args.ts';
import { failureOf, scriptReply } from './script-reply.ts';
import { openSession } from './transport/open-session.ts';
import { publicKeyOf } from './transport/private-key.ts';
import { loginName, type SshLogin, type SshTarget } from './transport/ssh-login.ts';
import { type Command, type Ran, SshSession } from './transport/ssh-session.ts';

export interface Installation {
  readonly group: string;
  /** The user that is created for the controller. */
  readonly user: string;
  readonly redisUnit: string;
  /** Redis's data directory, the only place that snapshots are copied from. undefined: its current one. */
  readonly dataFolder: string | undefined;
  readonly units: readonly string[];
  /** What else the controller may use there, as KIND=NAME (deploy/understudy-node-install). */
  readonly more: readonly string[];
  /** If given, `remove` also returns the node's Redis to ordinary replication. */
  readonly redis?: RedisAccess;
}

/** A login with full rights that brings its own connection, such as the operator's ssh. */
export interface AdminShell extends SshTarget {
  run(command: Command): Promise<Ran>;
}

export type Installed =
  | { readonly kind: 'done'; readonly lines: readonly string[] }
  | { readonly kind: 'failed' | 'unknown'; readonly message: string }
  | NotReached;

/** Nothing was done on the host. */
interface NotReached {
  readonly kind: 'unreached';
  readonly message: string;
  readonly refusesKey: boolean;
}

const limitMs = 60_000;
/** Longer than the controller's own connect timeout, since only an operator waits here. */
const connectMs = 10_000;
/** Runs the first `$1` bytes of stdin, which are the installer, as a script. The rest of stdin is its input. */
const loader = 'n=$1; shift; S=$(head -c "$n") && exec sh -c "$S" understudy-node-install "$@"';

/**
 * Runs one step of deploy/understudy-node-install as `admin`. `install` adds the script and the controller's
 * key; `guard` lets programs start only where the controller permits. Idempotent. Throws UnderstudyError for
 * a local problem.
 */
export async function installNode(
  admin: SshLogin | AdminShell,
  controller: SshLogin,
  installation: Installation,
  step: 'install' | 'guard' | 'undo' | 'remove',
): Promise<Installed> {
  const { group, user, redisUnit, dataFolder = '-', units, more, redis } = installation;
  if (dataFolder !== '-' && !isPlainPath(dataFolder))
    throw new UnderstudyError('BadUsage', `${dataFolder} is not a plain absolute path.`);
  const [{ text: installer }, script] = await Promise.all([
    NodeScript.read('understudy-node-install'),
    NodeScript.read(),
  ]);
  const stepFlag = step === 'install' ? [] : [`--${step}`];
  const args = [...stepFlag, group, user, redisUnit, dataFolder, ...units, ...more];
  const input =
    step === 'remove' && redis !== undefined
      ? `redis ${redis.redisPort}\n${loginInput(redis)}`
      : `${publicKeyOf((await controller.read()).privateKey, controller.places.privateKey)}\n${script.text}`;
  const length = String(Buffer.byteLength(installer));
  const sudo = admin.user === 'root' ? '' : 'sudo -n ';
  const ran = await runOnce(admin, {
    command: `${sudo}sh -c ${shellQuote(loader)} ${shellCommand(['sh', length, ...args])}`,
    stdin: installer + input,
    limitMs,
  });
  if (ran.kind === 'unreached') return ran;
  const name = loginName(admin);
  if (ran.kind === 'lost')
    return { kind: 'unknown', message: `${name}: ${ran.detail}. It may be half done. Run this again.` };
  const lines = ran.stdout.split('\n').map(remoteText).filter(Boolean);
  if (ran.code === 0) return { kind: 'done', lines };
  const message = [...lines, `${name}: ${failureOf(ran.code, ran.stderr)}`].join('\n');
  return { kind: 'failed', message };
}

/**
 * Installs, tests the controller's login, and only then adds the guards, without which programs start as
 * before. A failed installation is rolled back, unless it replaced an earlier one.
 */
export async function installTried(
  admin: SshLogin | AdminShell,
  controller: SshLogin,
  installation: Installation,
): Promise<Installed> {
  const install = await installNode(admin, controller, installation, 'install');
  if (install.kind === 'unknown' || install.kind === 'unreached') return install;
  const problem = install.kind === 'done' ? await testLogin(controller) : install.message;
  if (problem === undefined && install.kind === 'done') {
    const guarded = await installNode(admin, controller, installation, 'guard');
    return guarded.kind === 'done' ? { kind: 'done', lines: [...install.lines, ...guarded.lines] } : guarded;
  }
  const undone = await installNode(admin, controller, installation, 'undo');
  const why = install.kind === 'done' ? `The new login does not work: ${problem}` : problem;
  const lines =
    undone.kind === 'done' ? undone.lines : [`The installation could not be removed: ${undone.message}`];
  return { kind: 'failed', message: [why, ...lines].join('\n') };
}

/** Returns a problem unless the controller's key runs the installed script, and only that (a forced command). */
async function testLogin(controller: SshLogin): Promise<string | undefined> {
  const ran = await runOnce(controller, { command: 'understudy-node hello', limitMs: connectMs });
  if (ran.kind === 'unreached') return ran.message;
  const reply = scriptReply(ran);
  if (reply.kind !== 'done') return `${loginName(controller)}: ${reply.message}`;
  return reply.value.includes('mode forced') ? undefined : 'it can run other commands too';
}

async function runOnce(login: SshLogin | AdminShell, command: Command): Promise<Ran | NotReached> {
  if ('run' in login) return login.run(command);
  const session = await openSession({ ...login, backoff: undefined }, connectMs);
  if (!(session instanceof SshSession))
    return { kind: 'unreached', message: session.detail, refusesKey: session.refusesKey === true };
  return whileOpen(session, () => session.run(command));
}
