import { userName } from '../../../crd/field-formats.ts';
import { withGroup } from '../../access/open-group.ts';
import { installNode, installTried } from '../../hosts/ssh/node-installation.ts';
import { sshLogins } from '../../hosts/ssh/transport/connect-ssh.ts';
import type { SshLogin } from '../../hosts/ssh/transport/ssh-login.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { checkNode } from '../check-node.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { installationOf, type Source } from './installation.ts';
import { acceptNewHostKey } from './new-host-key.ts';
import { byFirstAccepted, withKey, withOwnKeys } from './own-keys.ts';

export interface NodeOptions extends GroupChoice, OutputOptions {
  readonly node: string;
  /** A login with full rights on the node: root, or one that needs no password for sudo. */
  readonly as: string;
  /** File with the private key of that login; absent: the controller's own key, then your own. Those of an ssh-agent are tried too. */
  readonly identity?: string | undefined;
  /** The login that is created for the controller. */
  readonly user: string;
  readonly dataFolder?: string | undefined;
  readonly acceptNewHostKey?: boolean | undefined;
}

/** Installs or removes the one command that the controller's key may run on a node. */
export async function nodeCommand(
  terminal: Terminal,
  how: 'install' | 'remove',
  options: NodeOptions,
): Promise<ExitCode> {
  return withGroup(options, (access) => changeNode(terminal, access, how, options));
}

async function changeNode(
  terminal: Terminal,
  source: Source,
  how: 'install' | 'remove',
  options: NodeOptions,
): Promise<ExitCode> {
  const { admins, controller } = await loginsOf(source, options, terminal);
  const installation = await installationOf(source, how, options);
  const { node } = options;
  const installed = await byFirstAccepted(admins, (admin) =>
    how === 'install'
      ? installTried(admin, controller, installation)
      : installNode(admin, controller, installation, 'remove'),
  );
  if (installed.kind !== 'done') {
    const isRefused = installed.kind === 'unreached' && installed.refusesKey;
    const advice = `\nThis command logs in to ${node} as ${options.as}. Give a private key that ${options.as} accepts (--identity FILE) or another login (--as LOGIN).`;
    const message = `${installed.message}${isRefused ? advice : ''}`;
    // `did` and `next` are for scripts written against c05b4ec.
    const document = { outcome: installed.kind, node, message, did: [] as string[], next: message };
    return printOutcome(terminal, options, { code: ExitCode.failed, text: message, document });
  }
  const last = advice(how, options, controller);
  return printOutcome(terminal, options, {
    code: ExitCode.done,
    text: [...installed.lines, last].join('\n'),
    document: { outcome: 'done', node, did: installed.lines, next: last },
  });
}

async function loginsOf(
  { group, secrets }: Source,
  options: NodeOptions,
  terminal: Terminal,
): Promise<{ admins: readonly SshLogin[]; controller: SshLogin }> {
  const { spec } = group;
  const names = spec.nodes.map(({ name }) => name);
  checkNode(names, options.node);
  const index = names.indexOf(options.node);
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
  const known = login({ ...target, user: options.as });
  const checked =
    options.acceptNewHostKey === true
      ? await acceptNewHostKey(known, spec.ssh.knownHostsFrom, terminal)
      : known;
  const controller = { ...checked, user: options.user };
  const { identity } = options;
  const socket = process.env.SSH_AUTH_SOCK;
  const agent = socket === undefined || socket === '' ? {} : { agent: socket };
  const admin = { ...checked, ...agent };
  const admins = identity === undefined ? await withOwnKeys(admin) : [withKey(admin, identity, '--identity')];
  return { admins, controller };
}

function advice(how: 'install' | 'remove', { node, user }: NodeOptions, { host, port }: SshLogin): string {
  if (how === 'remove') return `Removed from ${node}. The controller's key no longer works there.`;
  const address = port === 22 ? host : `${host}, port: ${port}`;
  return `Tested: the controller's key can run understudy-node on ${node}, and nothing else. Check that the spec has this for ${node}:\n  ssh: { host: ${address}, user: ${user} }`;
}
