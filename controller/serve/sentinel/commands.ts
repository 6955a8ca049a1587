import { timingSafeEqual } from 'node:crypto';
import type { Endpoint } from '../../ports/redis-node.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Directory, ListedGroup, WaitLimits } from '../clients/directory.ts';
import { answerClient } from './client-command.ts';
import { type SentinelClient, subscriptionCount } from './connection.ts';
import { idOf, listedReplicas, peerFields, primaryFields, primaryOf } from './groups.ts';
import type { Reply } from './resp-reply.ts';

export interface SentinelBackend {
  readonly directory: Directory;
  readonly version: string;
  readonly peers: () => readonly Endpoint[];
  /** undefined: no password is required. */
  readonly password: () => Promise<string | undefined>;
  /** Moves the primary of a group without loss. Throws UnderstudyError. */
  readonly failover: (group: ListedGroup) => Promise<void>;
}

type Args = readonly string[];
type Handler = (backend: SentinelBackend, client: SentinelClient, args: Args) => Reply | Promise<Reply>;

const ok: Reply = { plain: 'OK' };
const error = (message: string): Reply => ({ error: message });
const noGroup = error('ERR No such master with that name');
// IDONTKNOW makes a client library ask the next Sentinel. A nil reply would tell it that the group's name is wrong.
const noPrimary = error(
  'IDONTKNOW This controller knows of no primary that is safe to use. To see why, run on its machine: understudy status',
);
const storeError = error('IDONTKNOW This controller cannot read its store, so it may not know every group.');

const notFound = ({ isComplete }: Directory, denial: Reply): Reply => (isComplete ? denial : storeError);

const isSamePassword = (one: string, other: string): boolean =>
  timingSafeEqual(Buffer.from(idOf(one)), Buffer.from(idOf(other)));

/** AUTH [user] password. If none is configured, any is accepted, so clients set up for a real Sentinel keep working. */
const logIn: Handler = async (backend, client, args) => {
  const wanted = await backend.password();
  if (wanted !== undefined && !isSamePassword(args.at(-1) ?? '', wanted))
    return error('WRONGPASS invalid username-password pair or user is disabled.');
  client.hasPassword = true;
  return ok;
};

/** HELLO [2|3 [AUTH user password] [SETNAME name]] */
const hello: Handler = async (backend, client, [version, ...more]) => {
  if (version !== undefined && version !== '2' && version !== '3')
    return error('NOPROTO unsupported protocol version');
  const at = more.findIndex((word) => word.toUpperCase() === 'AUTH');
  if (at >= 0) {
    const reply = await logIn(backend, client, more.slice(at + 1, at + 3));
    if (reply !== ok) return reply;
  }
  if (await needsAuth(backend, client))
    return error('NOAUTH HELLO must be called with the client already authenticated.');
  const named = more.findLastIndex((word) => word.toUpperCase() === 'SETNAME');
  if (named >= 0) client.name = more[named + 1];
  if (version !== undefined) client.protocol = version === '3' ? 3 : 2;
  return {
    fields: {
      server: 'redis',
      version: backend.version,
      proto: client.protocol,
      id: client.id,
      mode: 'sentinel',
      modules: [],
    },
  };
};

export const needsAuth = async (backend: SentinelBackend, client: SentinelClient): Promise<boolean> =>
  !client.hasPassword && (await backend.password()) !== undefined;

/**
 * Whether INFO reports the group as `odown`: it has no primary, or the primary is unreachable. SENTINEL MASTER does not
 * flag an unreachable primary as down, since clients would then avoid a node that may still work for them.
 */
const isDown = (directory: Directory, { key, primary, writeObstacle }: ListedGroup): boolean =>
  primary === undefined || (writeObstacle === 'unavailable' && directory.roleOf(key, primary) === 'unknown');

const info: Handler = async ({ directory, version, peers }) => {
  await directory.whenRead();
  const groups = directory.groups();
  const lines = groups.map((group, at) => {
    const node = primaryOf(group);
    const address = node === undefined ? '?:0' : `${node.redis.host}:${node.redis.port}`;
    return `master${at}:name=${group.name},status=${isDown(directory, group) ? 'odown' : 'ok'},address=${address},slaves=${listedReplicas(group).length},sentinels=${peers().length + 1}`;
  });
  return [
    '# Server',
    `redis_version:${version}`,
    'redis_mode:sentinel',
    `run_id:${idOf('understudy')}`,
    `uptime_in_seconds:${Math.floor(process.uptime())}`,
    '',
    '# Sentinel',
    `sentinel_masters:${groups.length}`,
    'sentinel_tilt:0',
    'sentinel_running_scripts:0',
    'sentinel_scripts_queue_length:0',
    'sentinel_simulate_failure_flags:0',
    ...lines,
    '',
  ].join('\r\n');
};

/**
 * How long a query waits for a new primary. Each limit is below a client timeout that docs/clients.md recommends.
 * - `briefMs`, while the old primary can still be named: enough for most failovers, and below phpredis's 1 s.
 * - `maxMs`, while the reply would be an error: below the other clients' 10 s. It is long because Predis
 *   gives up when its last Sentinel returns an error.
 */
export const waitLimits: WaitLimits = { briefMs: 800, maxMs: 8_000 };

const forGroup =
  (respond: (backend: SentinelBackend, group: ListedGroup) => Reply | Promise<Reply>): Handler =>
  (backend, _client, [name = '']) => {
    const group = backend.directory.find(name);
    return group === undefined ? notFound(backend.directory, noGroup) : respond(backend, group);
  };

const primaryAddress: Handler = async ({ directory }, _client, [name = '']) => {
  const group = await directory.findWithPrimary(name, waitLimits);
  if (group === undefined) return notFound(directory, null);
  const node = primaryOf(group);
  return node === undefined ? noPrimary : [node.redis.host, String(node.redis.port)];
};

const primary = (backend: SentinelBackend, group: ListedGroup): Reply => ({
  fields: primaryFields(group, primaryOf(group), backend.peers().length),
});

const namedPrimary: Handler = async (backend, _client, [name = '']) => {
  const group = await backend.directory.findWithPrimary(name, waitLimits);
  if (group === undefined) return notFound(backend.directory, noGroup);
  return primaryOf(group) === undefined ? noPrimary : primary(backend, group);
};

/**
 * Answers SENTINEL MASTERS. A group without a primary is listed as down, because redis-py would not retry an error.
 * With no error to avoid, the brief wait is enough. The query names no group, so it waits only if there is just one.
 */
const allPrimaries: Handler = async (backend) => {
  const [only, second] = backend.directory.groups();
  if (only !== undefined && second === undefined)
    await backend.directory.findWithPrimary(only.key, { ...waitLimits, maxMs: waitLimits.briefMs });
  const groups = backend.directory.groups();
  const aliased = groups.flatMap((group) => group.aliases.map((name) => ({ ...group, name })));
  return [...groups, ...aliased].map((group) => primary(backend, group));
};

const replicas = forGroup((_backend, group) => listedReplicas(group).map((fields) => ({ fields })));

const failover = forGroup(async (backend, group) => {
  if ((await backend.password()) === undefined)
    return error(
      'NOPERM Anybody could ask for this. To allow it, run the controller with --sentinel-password-from.',
    );
  try {
    await backend.failover(group);
    return ok;
  } catch (cause) {
    if (!(cause instanceof UnderstudyError)) throw cause;
    return error(`NOGOODSLAVE ${cause.message}`);
  }
});

const subcommands: Readonly<Record<string, Handler>> = {
  'GET-MASTER-ADDR-BY-NAME': primaryAddress,
  // Valkey's names.
  'GET-PRIMARY-ADDR-BY-NAME': primaryAddress,
  PRIMARIES: allPrimaries,
  PRIMARY: namedPrimary,
  MASTERS: allPrimaries,
  MASTER: namedPrimary,
  REPLICAS: replicas,
  SLAVES: replicas,
  SENTINELS: forGroup(({ peers }) => peers().map((peer) => ({ fields: peerFields(peer) }))),
  MYID: () => idOf('understudy'),
  CKQUORUM: forGroup(({ peers }) => ({
    plain: `OK ${peers().length + 1} usable Sentinels. Quorum and failover authorization can be reached`,
  })),
  FAILOVER: failover,
};

const unknownCommand = (args: Args, known: readonly string[]): Reply =>
  error(
    `ERR unknown command '${args.join(' ').slice(0, 64)}'. This is Understudy in the place of a Sentinel. It knows: ${known.join(', ')}`,
  );

const commands: Readonly<Record<string, Handler>> = {
  PING: (_backend, client, [word]) =>
    client.protocol === 2 && subscriptionCount(client) > 0
      ? ['pong', word ?? '']
      : (word ?? { plain: 'PONG' }),
  AUTH: logIn,
  HELLO: hello,
  INFO: info,
  ROLE: async ({ directory }) => {
    await directory.whenRead();
    return ['sentinel', directory.groups().map(({ name }) => name)];
  },
  TIME: () => [String(Math.floor(Date.now() / 1000)), '0'],
  COMMAND: (_backend, _client, [word = '', ...names]) =>
    ({ COUNT: 0, DOCS: { fields: {} }, INFO: names.map(() => ({ optional: undefined })) })[
      word.toUpperCase()
    ] ?? [],
  ACL: (_backend, _client, [word = '']) =>
    word.toUpperCase() === 'WHOAMI' ? 'default' : unknownCommand(['ACL', word], ['WHOAMI']),
  CLIENT: (_backend, client, args) => answerClient(client, args),
  SENTINEL: async (backend, client, [word = '', ...more]) => {
    await backend.directory.whenRead();
    const answer = subcommands[word.toUpperCase()];
    return answer === undefined
      ? unknownCommand(['SENTINEL', word], Object.keys(subcommands))
      : answer(backend, client, more);
  },
};

const preAuthCommands: readonly string[] = ['AUTH', 'HELLO'];

/** Answers everything but the subscription commands. */
export async function answerCommand(
  backend: SentinelBackend,
  client: SentinelClient,
  [name = '', ...args]: Args,
): Promise<Reply> {
  const command = name.toUpperCase();
  if (!preAuthCommands.includes(command) && (await needsAuth(backend, client)))
    return error('NOAUTH Authentication required.');
  const answer = commands[command];
  return answer === undefined ? unknownCommand([name], Object.keys(commands)) : answer(backend, client, args);
}
