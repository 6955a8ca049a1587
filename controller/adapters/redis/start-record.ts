/**
 * Builds the start record: the role, settings and users that Redis gets at its next start (docs/design/start-hook.md).
 */

import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { configuredReplicas } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { ServerView } from '../../../reconcilers/facts/observation.ts';
import { deviatingSettings } from '../../../reconcilers/plan/settings/costly-settings.ts';
import { aofOff, isAofUnfinished } from '../../../reconcilers/plan/settings/first-aof.ts';
import { appliedSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { loadOf } from '../../../reconcilers/plan/settings/setting-costs.ts';
import type { StartRecord } from '../../ports/host.ts';
import { list } from './answers.ts';
import { listUsers } from './guard/guard-state.ts';
import { guardUser, isGuardLine } from './guard/guard-users.ts';
import type { Membership } from './membership/membership.ts';
import type { RedisNode } from './redis-node.ts';

interface Server {
  readonly name: string;
  readonly redis: Pick<RedisNode, 'query' | 'password'>;
  readonly membership?: Membership | undefined;
  readonly awaitsFirstAof?: () => boolean;
}

export function startRecordOf(spec: FailoverGroupSpec, server: Server, view: ServerView): StartRecord {
  const mark = server.membership?.markOf(server.name);
  const withoutAof = server.awaitsFirstAof?.() === true && isAofUnfinished(view);
  const saved = withoutAof ? { ...view, config: { ...view.config, ...aofOff } } : view;
  const memory = memoryOf(spec, view);
  return {
    ...(memory && { memory }),
    ...(view.guard?.isOn === true && { user: guardUser(server.name), ...(mark && { mark }) }),
    ...(view.role === 'replica' && { replicaOf: view.of }),
    minReplicas: view.role === 'primary' ? configuredReplicas(view) : 0,
    hasPassword: spec.redis.auth !== undefined,
    peers: spec.nodes.flatMap(({ name, redis: { host, port } }) =>
      name === server.name ? [] : [{ name, host, port }],
    ),
    directives: () => directivesOf(spec, server, saved, memory),
  };
}

/** Returns the record's config lines. The start hook reads the `#` lines too: the config file's path and the marks. */
async function directivesOf(
  spec: FailoverGroupSpec,
  { redis, membership }: Server,
  view: ServerView,
  memory: StartRecord['memory'],
): ReturnType<StartRecord['directives']> {
  const { password } = redis;
  const reply = await redis.query([listUsers, ...(password?.isChanging ? [password.getUserCommand] : [])]);
  if (reply.kind !== 'done') return reply;
  const users = list(reply.value[0]);
  // With the resync guard off, a replica that was down still logs in as the guard's ACL user, so keep those users.
  const enabledGuardUsers =
    view.guard?.isOn === true ? [] : users.filter((line) => isGuardLine(line) && line.split(' ')[2] === 'on');
  const settings = [...appliedSettings(spec, view.config), ...deviatingSettings(spec, view)].flatMap(
    ([name, value]) => configLinesOf(name, value),
  );
  const groupIdLines = spec.nodes.flatMap(({ name }) => {
    const mark = membership?.markOf(name);
    return mark ? [`# mark ${guardUser(name)} ${mark}`] : [];
  });
  const passwordLine = password?.directive(users, reply.value[1]);
  return {
    kind: 'done',
    value: [
      `# ${view.configFile ?? ''}`,
      ...groupIdLines,
      ...(memory === undefined ? [] : [`# memory ${memory.limitBytes} ${memory.usedBytes}`]),
      ...settings,
      ...enabledGuardUsers,
      ...(passwordLine === undefined ? [] : [passwordLine]),
    ],
  };
}

function memoryOf(spec: FailoverGroupSpec, view: ServerView): StartRecord['memory'] {
  const { limitBytes, usedBytes } = loadOf(view, undefined);
  return limitBytes === 0 || Object.hasOwn(spec.redis.config, 'maxmemory')
    ? undefined
    : { limitBytes, usedBytes };
}

/** Settings whose value is several arguments in a file, and how many Redis 6.2 accepts in one line. */
const argsPerLine: ReadonlyMap<string, number> = new Map([
  ['save', 2],
  ['client-output-buffer-limit', 4],
  ['oom-score-adj-values', 3],
  ['latency-tracking-info-percentiles', Number.POSITIVE_INFINITY],
  ['shutdown-on-sigint', Number.POSITIVE_INFINITY],
  ['shutdown-on-sigterm', Number.POSITIVE_INFINITY],
]);

function configLinesOf(name: string, value: string): string[] {
  const size = argsPerLine.get(name);
  if (size === undefined || value === '') return [`${name} "${value.replace(/["\\]/g, '\\$&')}"`];
  // Save points add up, unless the earlier ones are cleared.
  const lines = name === 'save' ? ['save ""'] : [];
  for (const args = value.split(' '); args.length > 0;) lines.push([name, ...args.splice(0, size)].join(' '));
  return lines;
}
