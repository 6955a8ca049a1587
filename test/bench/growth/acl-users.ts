/** Times `understudy switchover` with many ACL users that differ between the nodes, beside a group that has none. */
import { shippedCommand } from '../../support/controller/controller-process.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { type Contest, ratioOf } from '../contest.ts';
import { cpuSeconds } from '../process-cost.ts';
import { type CommandCost, commandCost, medianOf } from './command-cost.ts';

/** Returns the rules of the user with this number, on the first node or on the others. undefined: it is not there. */
type Shape = (user: number, isFirst: boolean) => readonly string[] | undefined;

const commands = 'get set del incr expire ttl hget hset hdel lpush rpop sadd srem zadd zrem xadd xread'.split(
  ' ',
);

/** A different choice of commands for each user, so that no result can be reused. */
const commandsOf = (user: number): string[] => commands.filter((_, bit) => ((user + 1) >> bit) % 2 === 1);
const grants = (user: number): string[] => commandsOf(user).map((command) => `+${command}`);
const denials = (user: number): string[] => commandsOf(user).map((command) => `-${command}`);
const times = (count: number, rule: (at: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => rule(at));

export const aclShapes = {
  same: (user) => [`~app${user}:*`, ...grants(user)],
  commands: (user, isFirst) => [`~app${user}:*`, isFirst ? '+@read' : '+@write', ...grants(user)],
  denials: (user, isFirst) => ['~*', '+@all', ...denials(isFirst ? user : user + 1)],
  order: (user, isFirst) => {
    const rules = [`~app${user}:*`, `~jobs${user}:*`, '&news', '&alerts', ...grants(user)];
    return isFirst ? rules : rules.toReversed();
  },
  spelling: (user, isFirst) => [...(isFirst ? ['~app:*'] : ['~app:*', `%R~app:${user}:*`]), ...grants(user)],
  'many-rules': (user, isFirst) => [
    ...times(20, (at) => `~app${user}:${isFirst ? at : at + 1}:*`),
    ...grants(user),
    ...times(3, (at) => `(~log${user}:${at}:* ${isFirst ? '+@read' : '+@hash'} ${denials(user).join(' ')})`),
  ],
  'one-node': (user, isFirst) => (isFirst ? [`~app${user}:*`, ...grants(user)] : undefined),
} satisfies Record<string, Shape>;

export interface AclBenchOptions {
  readonly users: number;
  readonly nodes: number;
  readonly runs: number;
  readonly shape: readonly (keyof typeof aclShapes)[];
}

/** The cost of `switchover --wait`. */
interface Cost extends CommandCost {
  readonly controllerCpuMs: number;
}

const highestRatio = 2;

export async function benchAclUsers(options: AclBenchOptions, contest: Contest) {
  const measure = (name: string, shape: Shape): Promise<Cost | undefined> =>
    contest.ownPart(name, options.runs, () => medianCost(shape, options));
  const none = await measure('none', () => undefined);
  const shapes = [];
  for (const shape of options.shape) {
    const cost = await measure(shape, aclShapes[shape]);
    shapes.push({ shape, ...cost, timesNone: ratioOf(cost?.wallMs, none?.wallMs) });
  }
  const ok = shapes.every(({ timesNone = Infinity }) => timesNone <= highestRatio);
  return { ok, users: options.users, nodes: options.nodes, none, shapes };
}

async function medianCost(shape: Shape, { users, nodes, runs }: AclBenchOptions): Promise<Cost> {
  const stage = new RedisStage({
    nodes: [...'abcde'].slice(0, nodes),
    launch: { command: [shippedCommand] },
  });
  try {
    await stage.startServers({ inSync: true });
    for (const node of stage.nodes) await addUsers(node, users, (user) => shape(user, node === stage.a));
    stage.writeGroup({
      failover: { fencing: 'BestEffort', cooldownSeconds: 0 },
      switchover: { trialSeconds: 0 },
    });
    const { pid } = stage.startController();
    const costs: Cost[] = [];
    for (let run = 0; run < runs; run += 1) {
      await stage.untilReady();
      const before = cpuSeconds(pid);
      const cost = await commandCost([
        '--file',
        stage.file,
        'switchover',
        run % 2 === 0 ? 'b' : 'a',
        '--wait',
      ]);
      costs.push({ ...cost, controllerCpuMs: (cpuSeconds(pid) - before) * 1_000 });
    }
    return medianOf(costs);
  } finally {
    await stage.stop();
  }
}

async function addUsers(
  node: RedisServer,
  count: number,
  rulesOf: (user: number) => ReturnType<Shape>,
): Promise<void> {
  const admin = await node.admin();
  const added = Array.from({ length: count }, (_, user) => {
    const rules = rulesOf(user);
    return rules && admin.call('ACL', 'SETUSER', `app${user}`, 'on', `>app${user}`, ...rules);
  });
  await Promise.all(added);
  // Redis 7.0 takes seconds to print new rules for the first time, whoever asks.
  await admin.call('ACL', 'LIST');
}
