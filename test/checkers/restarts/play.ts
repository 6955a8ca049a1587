import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import type { Status } from '../../../crd/status.ts';
import { info } from '../../support/redis/info.ts';
import { filesOf, isPromotedByHand, type Role, restarted, roles } from './cases.ts';
import { beginRewrite, copyDataFiles, damageFiles, loadData, readData } from './data-files.ts';
import type { Evidence } from './oracle.ts';
import { type RestartStage, tick, tryReading } from './restart-stage.ts';
import { firstWrites, laterWrites, type Write, writesAfterPromotion } from './writes.ts';

export const isTrue = ({ conditions }: Status, type: string): boolean =>
  conditions?.some((one) => one.type === type && one.status === 'True') === true;

/** Where copies of a node's data files are kept: from before the later writes, and as it restarts with them. */
const copyOf = (stage: RestartStage, role: Role, when: 'old' | 'survived'): string =>
  join(stage.folder, `${when}-${role}`);

/** The content of each node's redis.conf before the controller has touched it. */
export type OriginalConfigs = Readonly<Record<Role, Buffer>>;

/** Without hosts, the controller cannot verify the guard on Redis 6.2. */
const isGuarded = ({ case: { server, hosts } }: RestartStage, status: Status): boolean =>
  server === 'redis-6.2' && hosts === 'none'
    ? status.conditions?.some(({ reason }) => reason === 'ResyncGuardUnverified') === true
    : isTrue(status, 'ResyncGuarded');

/** Brings up a healthy, guarded group with the roles that the case needs. */
export async function startGroup(stage: RestartStage): Promise<OriginalConfigs> {
  await stage.startServers({ inSync: true });
  const read = (role: Role): Promise<Buffer> => readFile(stage.server(role).configFile);
  const originals = { primary: await read('primary'), standby: await read('standby') };
  stage.addProgram();
  stage.writeSpec({ primary: 'a' });
  await stage.launchController();
  await stage.untilReady();
  if (stage.case.client === 'writing') stage.writer.start();
  if (stage.case.config === 'original') {
    stage.writeSpec();
    await stage.untilPrimary(stage.b);
    await stage.untilReady();
  }
  await stage.untilStatus(
    'the guard to be on and saved',
    (status) => isGuarded(stage, status) && (status.configNotSaved ?? []).length === 0,
  );
  await stage.until('the guard in both config files', async () =>
    (await Promise.all(roles.map(read))).every((config) =>
      /^(master|primary)user "?understudy-replica-/m.test(String(config)),
    ),
  );
  await stage.until('the files of the first sync', async () => {
    const sections = await Promise.all(stage.nodes.map((node) => node.call('INFO', 'persistence')));
    return !/(bgsave_in_progress|rewrite_in_progress|rewrite_scheduled):1/.test(sections.join());
  });
  if (stage.case.client === 'writing')
    await stage.until(
      'an eviction',
      async () => (await stage.server('primary').info('evicted_keys')) !== '0',
    );
  return originals;
}

async function writeConfirmed(stage: RestartStage, writes: readonly Write[]): Promise<void> {
  stage.step(`${writes.length} writes`);
  const confirmed = await stage.server('primary').withClient(async (client) => {
    await Promise.all(
      writes.map(({ key, value }) => (value === undefined ? client.del(key) : client.set(key, value))),
    );
    return client.wait(1, 30_000);
  });
  if (confirmed < 1) throw new Error('the standby did not confirm the writes');
}

/** Writes the data, and brings each restarting node's files as far as a running server can. */
export async function writeData(stage: RestartStage): Promise<readonly Write[]> {
  const { persistence, data } = stage.case;
  await writeConfirmed(stage, firstWrites);
  for (const role of restarted(stage.case)) {
    const [server, state] = [stage.server(role), filesOf(stage.case, role)];
    // The reply to either command follows the write of the files.
    await server.call(persistence === 'rdb' ? 'SAVE' : 'PING');
    await copyDataFiles(server.directory, copyOf(stage, role, 'old'));
    if (state === 'mid-rewrite' || state === 'first-rewrite')
      await server.withClient((client) => beginRewrite(client, state, persistence));
  }
  await writeConfirmed(stage, laterWrites[data]);
  for (const role of restarted(stage.case))
    if (persistence === 'rdb' && filesOf(stage.case, role) === 'current')
      await stage.server(role).call('SAVE');
  // No controller can report the loss of writes that it never saw.
  await stage.untilProbed(stage.server('primary'), 3);
  return [...firstWrites, ...laterWrites[data]];
}

/** Stops the controller or pauses the group, if the case says so. */
export async function withdrawController(stage: RestartStage): Promise<void> {
  if (stage.case.controller === 'away' || isPromotedByHand(stage.case)) {
    stage.step('stop the controller');
    await stage.killController('SIGTERM');
  } else if (stage.case.controller === 'paused') {
    stage.writeSpec({ paused: true });
    await stage.untilCondition('Paused', 'Paused');
    await stage.untilProbed(stage.server('primary'), 3);
  }
}

/** Stops the nodes and changes their files. Returns what each node still has. */
export async function stopNodes(
  stage: RestartStage,
  originals: OriginalConfigs,
  binary: string,
): Promise<Evidence['survived']> {
  const { config, hosts, persistence } = stage.case;
  const stopping = restarted(stage.case);
  const survived: Evidence['survived'] = {};
  for (const role of roles)
    if (!stopping.includes(role)) survived[role] = await stage.server(role).withClient(readData);

  // The controller would start a crashed Redis unit before its files have been changed.
  const frozen = hosts === 'redis-unit' ? stage.controllers.at(-1) : undefined;
  frozen?.freeze();
  await stage.stopServers(stopping.map((role) => stage.server(role)));
  if (stopping.length === roles.length) stage.stopProgram();
  for (const role of stopping) {
    const { directory, configFile } = stage.server(role);
    await damageFiles(directory, filesOf(stage.case, role), copyOf(stage, role, 'old'));
    await copyDataFiles(directory, copyOf(stage, role, 'survived'));
    if (config === 'original') await writeFile(configFile, originals[role]);
  }
  frozen?.thaw();

  // A node without files is empty by accident: it does not hold the deletions.
  for (const role of stopping)
    if (persistence !== 'none' && filesOf(stage.case, role) !== 'missing')
      survived[role] = await loadData(copyOf(stage, role, 'survived'), binary, persistence === 'aof');
  return survived;
}

/** What `take-over` sends to Redis after the promotion. The script itself needs systemd, so it runs in the lab. */
async function releaseGuard(client: Redis): Promise<void> {
  const [, own] = (await client.config('GET', 'masteruser')) as string[];
  for (const user of await client.acl('USERS'))
    if (user.startsWith('understudy-replica-') && user !== own) await client.acl('SETUSER', user, 'on');
  for (const name of ['masteruser', 'masterauth']) await client.config('SET', name, '');
  await client.config('REWRITE');
}

/** Promotes the standby as an operator would, if the case says so. Returns what clients then write to it. */
export async function promoteByHand(stage: RestartStage): Promise<readonly Write[]> {
  if (!isPromotedByHand(stage.case)) return [];
  const server = stage.server('standby');
  stage.step(`${server.name} is ${stage.case.controller}`);
  await server.call('REPLICAOF', 'NO', 'ONE');
  if (stage.case.controller === 'taken-over') await server.withClient(releaseGuard);
  stage.promoted = { server, epoch: (await stage.status()).epoch };
  await server.call('MSET', ...writesAfterPromotion.flatMap(({ key, value = '' }) => [key, value]));
  return writesAfterPromotion;
}

/** Starts the nodes in order. A controller gets about a second to act on the first one alone. */
export async function startNodes(stage: RestartStage): Promise<void> {
  const servers = restarted(stage.case).map((role) => stage.server(role));
  for (const server of servers) {
    await stage.startServer(server);
    if (server !== servers.at(-1) && stage.case.controller !== 'away') await stage.untilProbed(server, 10);
  }
}

/** Starts the controller again or resumes the group, once Redis has had time to resync on its own. */
export async function returnController(stage: RestartStage): Promise<void> {
  if (stage.case.controller === 'running') return;
  // A replica tries to connect once a second.
  for (let ticks = 0; ticks < 20; ticks += 1) {
    await tick();
    const seen = await Promise.all(
      stage.nodes.map((node) => tryReading(node, (client) => info(client, 'replication'))),
    );
    if (seen.some((fields) => fields?.master_link_status === 'up')) break;
  }
  if (stage.case.controller === 'paused') stage.writeSpec();
  else await stage.launchController();
}
