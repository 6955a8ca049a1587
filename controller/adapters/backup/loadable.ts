import { plural } from '../../../crd/plural.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { modulesIn } from '../redis/probe/info.ts';
import { failureAt } from './failures.ts';
import type { RdbSummary } from './rdb/read-rdb.ts';
import { limitOf } from './server-facts.ts';

/** The first release that reads each RDB version. Redis and Valkey both read every version up to 11. */
const minReleases: Readonly<Record<number, string>> = {
  10: '7.0',
  11: '7.2',
  12: '7.4',
  13: '8.6',
  14: '8.8',
  80: '9.0',
};
const lastSharedVersion = 11;

/** The modules that provide well-known data types. For any other type, any module that is not built in will do. */
const knownModules: Readonly<Record<string, readonly string[]>> = {
  vectorset: ['vectorset'],
  'ReJSON-RL': ['ReJSON', 'json'],
  'TSDB-TYPE': ['timeseries'],
  'MBbloom--': ['bf'],
};
const builtInModules = ['vectorset', 'lua'];

/** Returns why a server such as "Redis 7.0.15" cannot read this RDB version, or undefined if it can. */
function whyTooOld({ flavor, version, writer }: RdbSummary, server: string): string | undefined {
  const [product, release = ''] = server.split(' ');
  const minRelease = version < 10 ? '0' : (minReleases[version] ?? writer.split('.').slice(0, 2).join('.'));
  const isSameProduct = version <= lastSharedVersion || product === flavor;
  if (isSameProduct && release.localeCompare(minRelease, 'en', { numeric: true }) >= 0) return undefined;
  return `runs ${server}, but RDB version ${version} needs ${flavor} ${minRelease} or later`;
}

/** Returns why the node cannot load this RDB (version, `databases`, modules), or undefined. Throws UnderstudyError. */
export async function whyNotLoadable(summary: RdbSummary, node: GroupNode): Promise<string | undefined> {
  const view = await node.redis.observe();
  if (view.state !== 'answers') return `Redis on ${node.name} is unavailable.`;
  const tooOld = view.version === undefined ? undefined : whyTooOld(summary, view.version);
  if (tooOld !== undefined) return `${node.name} ${tooOld}.`;
  const client = node.direct?.();
  if (client === undefined) return undefined;
  try {
    const databases = await limitOf(client, 'databases');
    if (databases < summary.databases)
      return `${node.name} has ${plural(databases, 'database')}, but the data needs ${summary.databases}. Raise "databases" in its redis.conf.`;
    const loaded = modulesIn(String(await client.callBuffer('INFO', 'modules'))).modules ?? [];
    const missing = summary.modules.filter(
      (type) => !loaded.some((name) => knownModules[type]?.includes(name) ?? !builtInModules.includes(name)),
    );
    return missing.length === 0
      ? undefined
      : `${node.name} has not loaded the module for ${missing.join(', ')}.`;
  } catch (cause) {
    throw failureAt(`Cannot read the settings of ${node.name}`, cause);
  } finally {
    client.disconnect();
  }
}
