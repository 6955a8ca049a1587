import type { FailoverGroup, NodeSpec, SecretSource } from '../../../../../crd/failover-group.ts';
import { fenceLimitMs } from '../../../../../crd/spec/fence-spec.ts';
import { redisUnitOf } from '../../../../../crd/spec/node-spec.ts';
import { leaseSecondsOf } from '../../../../../crd/spec/policy-spec.ts';
import { printed } from '../../../../../reconcilers/facts/advice.ts';
import { setupOf } from '../../../../../reconcilers/facts/operator-command.ts';
import { optionsOf } from '../../../../../reconcilers/facts/shell-word.ts';
import { killAfterSecondsOf } from '../../../../../reconcilers/fencing/watchdog-times.ts';
import type { NewLogins } from '../../../../ports/group-nodes.ts';
import type { SecretsPort } from '../../../../ports/secrets.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { whileOpen } from '../../../../ports/while-open.ts';
import type { HostNames } from '../../../redis/transport/host-names.ts';
import type { RedisAccess, WatchdogOptions } from '../lease-command.ts';
import { NodeCommands } from '../node-commands.ts';
import { NodeScript } from '../node-script.ts';
import { SshFence } from '../ssh-fence.ts';
import { SshHost } from '../ssh-host.ts';
import { LoginBackoff } from './login-backoff.ts';
import { publicKeyOf } from './private-key.ts';
import { SshConnection } from './ssh-connection.ts';
import type { SshLogin, SshTarget, Unreached } from './ssh-login.ts';

/** The controller's Redis credentials, which a node's watchdog uses too. */
type RedisLogin = Omit<RedisAccess, 'redisPort'>;

type SshSecrets = Pick<SecretsPort, 'read' | 'loginBackoffs'>;

export interface SshAdapters {
  host(node: NodeSpec): SshHost | undefined;
  fence(node: NodeSpec): SshFence | undefined;
  newLogin(node: NodeSpec): NewLogins['host'];
}

/**
 * Returns a factory for logins that use the group's `spec.ssh` credentials. Throws UnderstudyError if there are none.
 */
export function sshLogins(
  { spec, metadata: { name, namespace } }: FailoverGroup,
  secrets: SshSecrets,
): (target: SshTarget) => SshLogin {
  const { ssh } = spec;
  if (ssh === undefined)
    throw new UnderstudyError('NotSupported', 'spec.ssh: {privateKeyFrom, knownHostsFrom} is missing.');
  const places = {
    privateKey: describeSource('spec.ssh.privateKeyFrom', ssh.privateKeyFrom),
    knownHosts: describeSource('spec.ssh.knownHostsFrom', ssh.knownHostsFrom),
  };
  const read = async () => {
    const [privateKey, known] = await Promise.all([
      secrets.read(ssh.privateKeyFrom, { field: 'spec.ssh.privateKeyFrom', namespace }),
      secrets.read(ssh.knownHostsFrom, { field: 'spec.ssh.knownHostsFrom', namespace }),
    ]);
    return { privateKey: privateKey.current, knownHosts: known.current.reveal() };
  };
  const remedy = setupOf({ spec, commandOptions: optionsOf({ group: name }) });
  return ({ host, port, user }) => {
    const replacesKey = spec.nodes.some((node) => node.ssh?.host === host && node.ssh.port === port);
    const setup = remedy && { command: printed(remedy), replacesKey };
    const shared = secrets.loginBackoffs?.get(`${host}:${port}`);
    const backoff = shared instanceof LoginBackoff ? shared : new LoginBackoff<Unreached>();
    secrets.loginBackoffs?.set(`${host}:${port}`, backoff);
    return { host, port, user, read, places, setup, backoff };
  };
}

/**
 * Prepares SSH access to a group's nodes. Reads the key, known hosts and script now, to fail early with
 * UnderstudyError.
 */
export async function reachBySsh(
  group: FailoverGroup,
  redisLogin: RedisLogin,
  secrets: SshSecrets,
  names?: HostNames,
): Promise<SshAdapters> {
  const { metadata, spec } = group;
  const login = (target: SshTarget): SshLogin => ({
    ...sshLogins(group, secrets)(target),
    lookup: names?.lookup,
  });
  // Resolve the fence hosts now to cache their addresses: the failure that needs a fence may take DNS down too.
  for (const { fence } of spec.nodes)
    if (fence?.ssh) names?.addressesOf(fence.ssh.host).catch(() => undefined);
  const firstTarget = spec.nodes.flatMap(({ ssh, fence }) => ssh ?? fence?.ssh ?? [])[0];
  if (firstTarget !== undefined) {
    const { read, places } = login(firstTarget);
    publicKeyOf((await read()).privateKey, places.privateKey);
  }
  const script = await NodeScript.read();
  const units = spec.units.map((unit) => unit.name);
  const common = { script, group: metadata.name, units };
  return {
    host: (node) => {
      if (node.ssh === undefined) return undefined;
      const redis = { ...redisLogin, redisPort: node.redis.port };
      return new SshHost({
        ...common,
        redis,
        redisUnit: redisUnitOf(spec, node.name),
        login: login(node.ssh),
        lease: watchdogOf(group, node, redisLogin),
      });
    },
    newLogin: ({ ssh }) =>
      ssh && {
        attempt: () => tryLogin(login(ssh), script),
        id: JSON.stringify([ssh, spec.ssh, metadata.namespace]),
      },
    fence: ({ fence }) =>
      fence?.ssh &&
      fence.command &&
      fence.confirm &&
      new SshFence({
        login: login(fence.ssh),
        command: fence.command,
        confirm: fence.confirm,
        limitMs: fenceLimitMs(fence),
        ...(fence.powerOn === undefined ? {} : { powerOn: fence.powerOn }),
      }),
  };
}

const tryLogin = (login: SshLogin, script: NodeScript): Promise<Unreached | undefined> =>
  whileOpen(new SshConnection(login), (opened) => new NodeCommands(opened, script, login.user).whyUnusable());

function watchdogOf({ spec }: FailoverGroup, node: NodeSpec, login: RedisLogin): WatchdogOptions | undefined {
  const seconds = leaseSecondsOf(spec);
  if (seconds === 0) return undefined;
  const peers = spec.nodes.flatMap(({ name, redis }) => (name === node.name ? [] : redis));
  const stopDeadlineSeconds = killAfterSecondsOf(spec.failover);
  return { ...login, seconds, redisPort: node.redis.port, peers, stopDeadlineSeconds };
}

function describeSource(field: string, { file, env, secret }: SecretSource): string {
  if (secret !== undefined) return `${field} (Secret ${secret.name}, key ${secret.key})`;
  if (file !== undefined) return `${field} (${file})`;
  return env === undefined ? field : `${field} ($${env})`;
}
