import type { FailoverGroup, NodeSpec } from '../../../crd/failover-group.ts';
import { redisUnitOf } from '../../../crd/spec/node-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { managedSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { failureAt } from '../../adapters/backup/failures.ts';
import { agentFenceOf } from '../../adapters/hosts/agent/agent-fence.ts';
import { LocalHost } from '../../adapters/hosts/local/local-host.ts';
import { haveSameAppends } from '../../adapters/hosts/local/redis/append-only-proof.ts';
import type { SshAdapters } from '../../adapters/hosts/ssh/transport/connect-ssh.ts';
import { acceptedSpelling, directClient } from '../../adapters/redis/direct-client.ts';
import { Membership } from '../../adapters/redis/membership/membership.ts';
import type { RedisNodeOptions } from '../../adapters/redis/options.ts';
import { OrdinaryClient } from '../../adapters/redis/ordinary-client.ts';
import { presenceAt } from '../../adapters/redis/presence.ts';
import { loadedConfig } from '../../adapters/redis/probe/loaded-config.ts';
import { openRdbStream } from '../../adapters/redis/rdb-stream.ts';
import { RedisNode } from '../../adapters/redis/redis-node.ts';
import { startRecordOf } from '../../adapters/redis/start-record.ts';
import { BulkConnection } from '../../adapters/redis/transport/bulk-connection.ts';
import { readRedisSecrets } from '../../adapters/secrets/redis-secrets.ts';
import { spellingsOf } from '../../adapters/secrets/secret-text.ts';
import type { OpenFolder } from '../../ports/files/file-store.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { ConnectGroup } from '../pass/connected-groups.ts';
import { isOwnNode } from '../pass/own-machine.ts';
import { pulledSnapshots } from './connect-snapshots.ts';
import { firstAofNote } from './first-aof-note.ts';

type Common = Omit<RedisNodeOptions, 'host' | 'port'>;

/** The prefix of a controller's connection names; a colon and the group's name follow. */
export const controllerPrefix = 'understudy';
export const commandTimeoutMs = 500;

export interface ConnectOptions {
  readonly secrets: Pick<SecretsPort, 'read'>;
  /** After this long (ms), plus a few round trips, the outcome of a Redis command counts as unknown. */
  readonly commandTimeoutMs: number;
  readonly connectionPrefix: string;
  /** True if another controller can take over, so it does not matter whether this one runs on a node's machine. */
  readonly hasPeers?: boolean | undefined;
  /** Where snapshots of nodes without a host are preserved. Absent: where the spec says, or else in the database. */
  readonly stateDir?: string | undefined;
  readonly databaseFolder?: OpenFolder | undefined;
}

/**
 * Returns a function that builds the clients for each node of a group: its Redis, host (SSH or local) and
 * power fence. That throws UnderstudyError if something that the spec names is unavailable. An unreachable
 * host only shows in probes.
 */
export function connectGroups(options: ConnectOptions): ConnectGroup {
  return async (group, status) => {
    const common = {
      ...(await commonOptions(group, status, options)),
      membership: new Membership(group.spec.nodes, status),
      isRotating: status.passwordRotation !== undefined,
      addedHash: status.newPassword?.step === 'Added' ? status.newPassword.hash : undefined,
    };
    const bySsh = await sshReach(group, common, options);
    const nodes = await Promise.all(
      group.spec.nodes.map((node) => connectNode(group, node, { status, options, common, bySsh })),
    );
    return options.hasPeers === true ? nodes.map(({ hasController: _, ...node }) => node) : nodes;
  };
}

/** Builds the SSH clients. Their code is loaded only for groups that use it, since it costs time and memory. */
async function sshReach(
  group: FailoverGroup,
  { username, password, tls, membership }: Common,
  options: ConnectOptions,
): Promise<SshAdapters | undefined> {
  if (group.spec.nodes.every(({ ssh, fence }) => ssh === undefined && fence?.ssh === undefined))
    return undefined;
  const { reachBySsh } = await import('../../adapters/hosts/ssh/transport/connect-ssh.ts');
  const login = { username, password, ...(tls && { ca: tls.ca ?? '', client: tls.client }) };
  return reachBySsh(group, login, options.secrets, membership?.names);
}

async function commonOptions(group: FailoverGroup, status: Status, options: ConnectOptions): Promise<Common> {
  const { metadata, spec } = group;
  const { auth } = spec.redis;
  const { source, ...credentials } = await readRedisSecrets(group, options.secrets);
  const common: Common = {
    connectionName: `${options.connectionPrefix}:${metadata.name}`,
    triesWrites: options.connectionPrefix === controllerPrefix,
    managedSettings: managedSettings(spec, status),
    commandTimeoutMs: options.commandTimeoutMs,
    ...credentials,
    ...(auth?.username === undefined ? {} : { username: auth.username }),
  };
  // The password may differ from the secret in white space or a byte order mark. Use the variant that Redis accepts.
  const spellings = source === undefined ? [] : spellingsOf(source);
  if (spellings.length < 2) return common;
  const password = await acceptedSpelling(
    spellings,
    spec.nodes.map(({ redis }) => redis),
    common,
  );
  if (password === undefined) return common;
  source?.respell?.(password);
  const formerPasswords = credentials.formerPasswords.filter((one) => one.reveal() !== password.reveal());
  return { ...common, password, formerPasswords };
}

interface NodeContext {
  readonly status: Status;
  readonly options: ConnectOptions;
  readonly common: Common;
  readonly bySsh: SshAdapters | undefined;
}

async function connectNode(
  group: FailoverGroup,
  node: NodeSpec,
  { status, options, common, bySsh }: NodeContext,
): Promise<GroupNode> {
  const { spec } = group;
  const { name, local } = node;
  const { membership } = common;
  const { host, port } = node.redis;
  const units = spec.units.map((unit) => unit.name);
  const address = { ...common, host, port };
  const hostAdapter =
    local === undefined
      ? bySsh?.host(node)
      : new LocalHost({
          directory: local.directory,
          units,
          redisUnit: redisUnitOf(spec, node.name),
          redis: address,
          peerPorts: spec.nodes.flatMap((peer) =>
            peer === node || peer.local === undefined ? [] : peer.redis.port,
          ),
        });
  const fence = agentFenceOf(group, node, options.secrets) ?? bySsh?.fence(node);
  const hostLogin = local === undefined ? bySsh?.newLogin(node) : undefined;
  const hasController = await isOwnNode(node);
  const peers = spec.nodes.map((peer) => peer.name).filter((peer) => peer !== name);
  const redis = new RedisNode({ ...address, member: { node: name, peers } });
  const isVouchedFor = spec.redis.configRewrite === 'Always';
  const dataClients: Pick<GroupNode, 'direct' | 'bulk'> = {
    direct: (login) => directClient(address, login),
    bulk: async (login) => BulkConnection.open(await redis.checkedOptions(), login),
  };
  const pulled = pulledSnapshots(dataClients, {
    ...options,
    group,
    status,
    node: name,
    checkedOptions: () => redis.checkedOptions(),
    isController: options.connectionPrefix === controllerPrefix,
  });
  const { noteRecord, awaitsFirstAof } = firstAofNote(name, status);
  return {
    name,
    endpoint: { host, port },
    redis,
    noteRecord: (latest) => {
      membership?.noteRecord(latest);
      noteRecord(latest);
    },
    awaitsFirstAof,
    isDnsUnreachable: () => membership?.names.isDnsUnreachable(host) === true,
    access: redis.access,
    connections: () => redis.connections(),
    newLogins: { redis: { attempt: () => redis.tryLogin() }, ...(hostLogin && { host: hostLogin }) },
    presence: presenceAt(redis, address),
    loadedConfig: () => loadedConfig(redis, { username: common.username, isVouchedFor }),
    startRecord: (view) => startRecordOf(spec, { name, redis, membership, awaitsFirstAof }, view),
    // A drill's client must not have a controller's connection name: those connections are killed at a takeover.
    client: () => new OrdinaryClient({ ...address, connectionName: 'drill' }),
    ...dataClients,
    compareWith: async (primary, request) => {
      const { compareContent } = await import('../../adapters/backup/keys/compare-content.ts');
      return compareContent(dataClients, primary, request);
    },
    ...(local && {
      hasSameAppends: async (primary, since) =>
        primary.hasSameAppends !== undefined && haveSameAppends(dataClients, primary, since),
    }),
    compareSnapshot: async (request) => {
      const { compareSnapshot } = await import('../../adapters/backup/keys/compare-snapshot.ts');
      return compareSnapshot({ name, ...dataClients }, request);
    },
    snapshot: (range, signal) =>
      redis.checkedOptions().then(
        (checked) => openRdbStream(checked, range, signal),
        (cause) => Promise.reject(failureAt(`${name} gives no copy of its data`, cause)),
      ),
    ...(hostAdapter === undefined ? {} : { host: hostAdapter }),
    ...(pulled === undefined ? {} : { pulled }),
    ...(fence === undefined ? {} : { fence }),
    ...(hasController ? { hasController } : {}),
  };
}
