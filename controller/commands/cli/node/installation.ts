import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { installedAddress } from '../../../../crd/spec/address-spec.ts';
import { redisUnitOf } from '../../../../crd/spec/node-spec.ts';
import { withMembers } from '../../../../reconcilers/facts/members.ts';
import type { RedisAccess } from '../../../adapters/hosts/ssh/lease-command.ts';
import type { Installation } from '../../../adapters/hosts/ssh/node-installation.ts';
import { readRedisSecrets } from '../../../adapters/secrets/redis-secrets.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';

interface NodeChoice {
  readonly node: string;
  readonly user: string;
  readonly dataFolder?: string | undefined;
  /** For a node that has left the spec. */
  readonly redisPort?: number;
}

/** Builds the arguments of the script that installs Understudy on one node, or removes it. */
export async function installationOf(
  source: Pick<GroupAccess, 'group' | 'secrets' | 'record'>,
  how: 'install' | 'remove',
  { node, user, dataFolder, redisPort }: NodeChoice,
): Promise<Installation> {
  const { metadata } = source.group;
  // A removed primary has the virtual IP until it has handed over. Status is read only to include that node.
  const { status = {} } = (await source.record().catch(() => undefined)) ?? {};
  const { spec } = withMembers({ spec: source.group.spec, status });
  const port = redisPort ?? spec.nodes.find(({ name }) => name === node)?.redis.port;
  return {
    group: metadata.name,
    user,
    redisUnit: redisUnitOf(spec, node),
    dataFolder,
    units: spec.units.map((unit) => unit.name),
    more: [
      ...allowlistArgs(spec),
      ...peersOf(spec, node),
      ...(port === undefined ? [] : [`port=${port}`]),
      `hold=${spec.switchover.shutdownHoldSeconds}`,
    ],
    ...(how === 'remove' ? await redisAccess(source, port) : {}),
  };
}

/** Lists what else the controller may use on a node: warm units, heartbeats, checks, `sameFiles` and the virtual IP. */
function allowlistArgs({ units, address }: FailoverGroup['spec']): string[] {
  const args = units.flatMap(({ name, standby, check, sameFiles = [], heartbeat }) => {
    const target = heartbeat?.file?.path ?? heartbeat?.http?.url;
    return [
      ...(standby === 'Warm' ? [`warm=${name}`] : []),
      ...(target === undefined ? [] : [`heartbeat=${target}`]),
      ...(check === undefined ? [] : [`check=${check}`]),
      ...sameFiles.map((path) => `same=${path}`),
    ];
  });
  const addressArgs = address === undefined ? [] : [`address=${installedAddress(address)}`];
  return [...new Set([...args, ...addressArgs])];
}

/** The group's other hosts: the only other machines that may hold the virtual IP. */
const peersOf = ({ address, nodes }: FailoverGroup['spec'], nodeName: string): string[] =>
  address === undefined
    ? []
    : nodes.flatMap(({ name, redis }) => (name === nodeName ? [] : [`peer=${redis.host}`]));

/** The Redis credentials for an uninstall. Unreadable secrets are omitted: the node then prints what is left to do. */
async function redisAccess(
  { group, secrets }: Pick<GroupAccess, 'group' | 'secrets'>,
  redisPort: number | undefined,
): Promise<{ redis?: RedisAccess }> {
  const { redis } = group.spec;
  if (redisPort === undefined) return {};
  const { password, tls } = (await readRedisSecrets(group, secrets).catch(() => undefined)) ?? {};
  return {
    redis: {
      redisPort,
      username: redis.auth?.username ?? '',
      ...(password === undefined ? {} : { password }),
      ...(redis.tls === undefined ? {} : { ca: tls?.ca ?? '', client: tls?.client }),
    },
  };
}
