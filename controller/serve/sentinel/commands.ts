import { timingSafeEqual } from 'node:crypto';
import type { Endpoint } from '../../ports/redis-node.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Directory, ListedGroup, Patience } from '../clients/directory.ts';
import { answerClient, type SentinelClient } from './client-command.ts';
import { idOf, listedReplicas, peerFields, primaryFields, primaryOf } from './groups.ts';
import type { Reply } from './resp-reply.ts';

/** The data and operations behind the Sentinel commands. */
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
type Answer = (desk: SentinelBackend, client: SentinelClient, args: Args) => Reply | Promise<Reply>;

const ok: Reply = { plain: 'OK' };
const error = (message: string): Reply => ({ error: message });
const noGroup = error('ERR No such master with that name');
// Libraries take this code as a reason to ask the next Sentinel, and nil as a wrong name.
const noPrimary = error(
  'IDONTKNOW This controller knows of no primary that is safe to use. To see why, run on its machine: understudy status',
);
const notRead = error('IDONTKNOW This controller cannot read its store, so it may not know every group.');

const unlisted = ({ isComplete }: Directory, denial: Reply): Reply => (isComplete ? denial : notRead);

const isSame = (one: string, other: string): boolean => {
  const [a, b] = [Buffer.from(idOf(one)), Buffer.from(idOf(other))];
  return timingSafeEqual(a, b);
};

/** AUTH [user] password. If none is configured, any is accepted, so clients set up for a real Sentinel keep working. */
const logIn: Answer = async (desk, client, args) => {
  const wanted = await desk.password();
  if (wanted !== undefined && !isSame(args.at(-1) ?? '', wanted))
    return error('WRONGPASS invalid username-password pair or user is disabled.');
  client.hasPassword = true;
  return ok;
};

/** HELLO [2|3 [AUTH user password] [SETNAME name]] */
const hello: Answer = async (desk, client, [version, ...more]) => {
  if (version !== undefined && version !== '2' && version !== '3')
    return error('NOPROTO unsupported protocol version');
  const at = more.findIndex((word) => word.toUpperCase() === 'AUTH');
  if (at >= 0) {
    const reply = await logIn(desk, client, more.slice(at + 1, at + 3));
    if (reply !== ok) return reply;
  }
  if (await isLockedOut(desk, client))
    return error('NOAUTH HELLO must be called with the client already authenticated.');
  const named = more.findLastIndex((word) => word.toUpperCase() === 'SETNAME');
  if (named >= 0) client.name = more[named + 1];
  if (version !== undefined) client.protocol = version === '3' ? 3 : 2;
  return {
    fields: {
      server: 'redis',
      version: desk.version,
      proto: client.protocol,
      id: client.id,
      mode: 'sentinel',
      modules: [],
    },
  };
};

export const isLockedOut = async (desk: SentinelBackend, client: SentinelClient): Promise<boolean> =>
  !client.hasPassword && (await desk.password()) !== undefined;

/** Whether INFO shows `odown`. The primary's flags do not, since clients would then avoid a node that may work for them. */
const isDown = (directory: Directory, { key, primary, writeObstacle }: ListedGroup): boolean =>
  primary === undefined || (writeObstacle === 'unavailable' && directory.roleOf(key, primary) === 'unknown');

const info: Answer = async ({ directory, version, peers }) => {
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
 * Most failovers take less than the brief wait. Each wait is shorter than a timeout that docs/clients.md gives a client: 1 s
 * for phpredis, 10 s for others. Predis gives up on an error from its last Sentinel, so a longer wait serves it better.
 */
const patience: Patience = { briefMs: 800, longestMs: 8_000 };

const about =
  (respond: (desk: SentinelBackend, group: ListedGroup) => Reply | Promise<Reply>): Answer =>
  (desk, _client, [name = '']) => {
    const group = desk.directory.find(name);
    return group === undefined ? unlisted(desk.directory, noGroup) : respond(desk, group);
  };

const primaryAddress: Answer = async ({ directory }, _client, [name = '']) => {
  const group = await directory.findWithPrimary(name, patience);
  if (group === undefined) return unlisted(directory, null);
  const node = primaryOf(group);
  return node === undefined ? noPrimary : [node.redis.host, String(node.redis.port)];
};

const primary = (desk: SentinelBackend, group: ListedGroup): Reply => ({
  fields: primaryFields(group, primaryOf(group), desk.peers().length),
});

const oneOfAll: Answer = async (desk, _client, [name = '']) => {
  const group = await desk.directory.findWithPrimary(name, patience);
  if (group === undefined) return unlisted(desk.directory, noGroup);
  return primaryOf(group) === undefined ? noPrimary : primary(desk, group);
};

/**
 * SENTINEL MASTERS names no group, so it waits for a primary only if there is just one group. It returns no error,
 * which redis-py would not retry, so the brief wait is enough.
 */
const all: Answer = async (desk) => {
  const [only, second] = desk.directory.groups();
  if (only !== undefined && second === undefined)
    await desk.directory.findWithPrimary(only.key, { ...patience, longestMs: patience.briefMs });
  const groups = desk.directory.groups();
  const aliased = groups.flatMap((group) => group.aliases.map((name) => ({ ...group, name })));
  return [...groups, ...aliased].map((group) => primary(desk, group));
};

const replicas = about((_desk, group) => listedReplicas(group).map((fields) => ({ fields })));

const failover = about(async (desk, group) => {
  if ((await desk.password()) === undefined)
    return error(
      'NOPERM Anybody could ask for this. To allow it, run the controller with --sentinel-password-from.',
    );
  try {
    await desk.failover(group);
    return ok;
  } catch (cause) {
    if (!(cause instanceof UnderstudyError)) throw cause;
    return error(`NOGOODSLAVE ${cause.message}`);
  }
});

const ofSentinel: Readonly<Record<string, Answer>> = {
  'GET-MASTER-ADDR-BY-NAME': primaryAddress,
  // Valkey's names.
  'GET-PRIMARY-ADDR-BY-NAME': primaryAddress,
  PRIMARIES: all,
  PRIMARY: oneOfAll,
  MASTERS: all,
  MASTER: oneOfAll,
  REPLICAS: replicas,
  SLAVES: replicas,
  SENTINELS: about(({ peers }) => peers().map((peer) => ({ fields: peerFields(peer) }))),
  MYID: () => idOf('understudy'),
  CKQUORUM: about(({ peers }) => ({
    plain: `OK ${peers().length + 1} usable Sentinels. Quorum and failover authorization can be reached`,
  })),
  FAILOVER: failover,
};

const withoutAnswer = (args: Args, known: readonly string[]): Reply =>
  error(
    `ERR unknown command '${args.join(' ').slice(0, 64)}'. This is Understudy in the place of a Sentinel. It knows: ${known.join(', ')}`,
  );

const commands: Readonly<Record<string, Answer>> = {
  PING: (_desk, client, [word]) =>
    client.protocol === 2 && client.channels.size + client.patterns.size > 0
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
  COMMAND: (_desk, _client, [word = '', ...names]) =>
    ({ COUNT: 0, DOCS: { fields: {} }, INFO: names.map(() => ({ optional: undefined })) })[
      word.toUpperCase()
    ] ?? [],
  ACL: (_desk, _client, [word = '']) =>
    word.toUpperCase() === 'WHOAMI' ? 'default' : withoutAnswer(['ACL', word], ['WHOAMI']),
  CLIENT: (_desk, client, args) => answerClient(client, args),
  SENTINEL: async (desk, client, [word = '', ...more]) => {
    await desk.directory.whenRead();
    const answer = ofSentinel[word.toUpperCase()];
    return answer === undefined
      ? withoutAnswer(['SENTINEL', word], Object.keys(ofSentinel))
      : answer(desk, client, more);
  },
};

/** Commands that need no authentication. */
const open: readonly string[] = ['AUTH', 'HELLO'];

/** Answers everything but the subscription commands. */
export async function answerCommand(
  desk: SentinelBackend,
  client: SentinelClient,
  [name = '', ...args]: Args,
): Promise<Reply> {
  const command = name.toUpperCase();
  if (!open.includes(command) && (await isLockedOut(desk, client)))
    return error('NOAUTH Authentication required.');
  const answer = commands[command];
  return answer === undefined ? withoutAnswer([name], Object.keys(commands)) : answer(desk, client, args);
}
