import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { readRedisSecrets } from '../../../../controller/adapters/secrets/redis-secrets.ts';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import { acceptDataOfAnnotation } from '../../../../crd/annotations.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { groupManifest } from '../../../support/redis/group-manifest.ts';
import { adoptRow, nodeRow } from './host-rows.ts';
import { jsonOf, type SyncedGroup } from './synced-group.ts';

type Row = (group: SyncedGroup, t: TestContext) => Promise<void>;

const run = ({ deployment }: SyncedGroup, line: string, codes?: readonly number[]) =>
  jsonOf([...line.split(' '), ...deployment.options], codes);
const onBackups = ({ deployment, folder }: SyncedGroup, line: string) =>
  jsonOf([...line.split(' '), '--to', join(folder, 'backups'), ...deployment.options]);
const statusOf = async ({ access }: SyncedGroup) => (await access.record()).status;
const botsOn = async ({ bots }: SyncedGroup, ...on: string[]) =>
  assert.deepEqual(await bots.probe(), { on, everTwo: false });
const ready = (group: SyncedGroup) =>
  group.until(
    (status) => status.transition === undefined && isTrue(status, 'Ready') && isTrue(status, 'FailoverReady'),
  );
const passwordOf = ({ deployment }: SyncedGroup) =>
  usingGroup(
    deployment.choice,
    async ({ group, secrets }) => (await readRedisSecrets(group, secrets)).password?.reveal() ?? '',
  );

/** Sends a command to the recorded primary. */
async function redis(group: SyncedGroup, command: string, ...args: string[]): Promise<unknown> {
  const { host, port } =
    (await statusOf(group)).currentPrimary === 'a' ? group.pair.primary : group.pair.replica;
  const client = new Redis({ host, port, password: await passwordOf(group) });
  return client.call(command, ...args).finally(() => client.disconnect());
}

/** One row per command that works on a group. They run in this order, on one group. */
export const commandTable: Readonly<Record<string, Row>> = {
  validate: async (group) => assert.deepEqual((await run(group, 'validate')).groups, ['pair']),
  run: async (group) => {
    group.deployment.run();
    await ready(group);
    await botsOn(group, 'a');
    await redis(group, 'SET', 'order:1', 'filled');
  },
  sync: async (group) =>
    assert.match(String((await run(group, 'sync', [2])).message), /follows no Git repository/),
  status: async (group) =>
    assert.partialDeepStrictEqual(await run(group, 'status'), {
      ready: true,
      observation: { currentPrimary: 'a' },
    }),
  plan: async (group) =>
    assert.partialDeepStrictEqual(await run(group, 'plan'), {
      controllerRunning: true,
      lead: { current: 'a' },
    }),
  // The test servers have no append-only file.
  doctor: async (group) => assert.match(JSON.stringify(await run(group, 'doctor', [3])), /append/),
  rehearse: async (group) =>
    assert.partialDeepStrictEqual((await run(group, 'rehearse')).checks, [
      { node: 'b', checks: [{ state: 'passed' }] },
    ]),
  // The program is cold. The refusal is the controller's answer, so it has come through the annotation and status.
  rollout: async (group) => {
    assert.equal((await run(group, 'rollout', [3])).reason, 'UnitNotWarm');
    assert.equal((await statusOf(group)).rollouts?.refused?.reason, 'UnitNotWarm');
    await botsOn(group, 'a');
  },
  'notify test': async (group) => {
    const before = group.notifications();
    await run(group, 'notify test');
    assert.ok(group.notifications() > before);
  },
  hold: async (group) => {
    await run(group, 'hold bot');
    await group.sync();
    await botsOn(group);
  },
  preview: async (group) => {
    await ready(group);
    const file = join(group.folder, 'proposed.json');
    await writeFile(
      file,
      JSON.stringify(groupManifest('pair', { ...group.access.group.spec, primary: 'b' })),
    );
    const [found] = (await run(group, `preview ${file}`)).groups as [{ fields: unknown }];
    // The hold stays in force, so it is no change, and nothing is left to stop.
    assert.deepEqual(found.fields, [{ field: 'spec.primary', from: 'a', to: 'b' }]);
    assert.partialDeepStrictEqual(found, {
      movesPrimary: true,
      stopsPrograms: false,
      actions: [{ kind: 'handOver' }],
    });
  },
  pause: async (group) => {
    const result = await run(group, 'pause --wait --timeout 60');
    assert.deepEqual([result.outcome, result.revertedBy], ['done', undefined]);
    // The sync sets `paused: false`.
    await group.sync();
    assert.equal((await run(group, 'switchover b --wait', [3])).reason, 'Paused');
    const { generation } = await group.access.record();
    await group.until(({ observedGeneration = 0 }) => observedGeneration >= generation);
    assert.ok(isTrue(await statusOf(group), 'Paused'));
  },
  resume: async (group) => {
    assert.equal((await run(group, 'resume --wait --timeout 60')).outcome, 'done');
    assert.ok(!isTrue(await statusOf(group), 'Paused'));
  },
  release: async (group) => {
    await botsOn(group);
    await run(group, 'release bot');
    await botsOn(group, 'a');
  },
  drain: async (group) => {
    await ready(group);
    assert.equal((await run(group, 'drain a --wait')).canBeShutDown, true);
    await botsOn(group, 'b');
  },
  undrain: async (group) => {
    await group.sync();
    assert.equal((await statusOf(group)).drainedNodes?.length, 1);
    await run(group, 'undrain a --timeout 60');
    assert.deepEqual((await statusOf(group)).drainedNodes ?? [], []);
  },
  failback: async (group) => {
    await ready(group);
    assert.partialDeepStrictEqual(await run(group, 'failback --wait'), {
      outcome: 'done',
      from: 'b',
      to: 'a',
    });
    await botsOn(group, 'a');
  },
  switchover: async (group) => {
    await ready(group);
    const result = await group.committing({ primary: 'b' }, () => run(group, 'switchover b --wait'));
    assert.partialDeepStrictEqual(result, { outcome: 'done', to: 'b', revertedBy: group.deployment.tool });
    const source = group.deployment.tool === 'understudy apply' ? 'that file' : 'Git';
    assert.match(String(result.stderr), new RegExp(`^Warning: .* set spec\\.primary to b in ${source}\\.`));
    await botsOn(group, 'b');
  },
  events: async (group) => {
    const { events } = await run(group, 'events --since 1h');
    assert.partialDeepStrictEqual(events, [
      { kind: 'decided', reason: 'SwitchoverStarted' },
      { kind: 'done', reason: 'ActionDone' },
      { kind: 'done', reason: 'SwitchoverCompleted' },
    ]);
  },
  backup: async (group) => {
    await ready(group);
    assert.match(JSON.stringify(await onBackups(group, 'backup')), /"keys":1\b/);
  },
  backups: async (group) => assert.match(JSON.stringify(await onBackups(group, 'backups')), /"keys":1\b/),
  diff: async (group) => {
    await redis(group, 'RENAME', 'order:1', 'order:2');
    assert.match(JSON.stringify(await onBackups(group, 'diff latest')), /order:1/);
  },
  dismiss: async (group) => {
    const folder = join(
      group.access.group.spec.nodes[0]?.local?.directory ?? assert.fail('no host'),
      'preserved',
    );
    const name = '2026-01-01T00-00-00.000Z-epoch1-dump';
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, `${name}.rdb`), 'data');
    await writeFile(join(folder, 'index'), `4 1 a1b2 17 - ${name}.rdb\n`);
    await group.until(({ preserved = [] }) => preserved.some(({ path }) => path.includes(name)));
    assert.partialDeepStrictEqual(await run(group, `dismiss a/${name} --yes`), {
      runBy: 'controller',
      dismissed: [`a/${name}`],
    });
    assert.equal(existsSync(join(folder, `${name}.rdb`)), false);
  },
  drill: async (group) => {
    await ready(group);
    const { epoch = 0 } = await statusOf(group);
    await run(group, 'drill switchover --yes');
    assert.partialDeepStrictEqual(await statusOf(group), { epoch: epoch + 2, currentPrimary: 'b' });
  },
  restore: async (group) => {
    await ready(group);
    await onBackups(group, 'restore latest --yes');
    assert.deepEqual(await redis(group, 'MGET', 'order:1', 'order:2'), ['filled', null]);
    await ready(group);
    await botsOn(group, (await statusOf(group)).currentPrimary ?? '');
  },
  'rotate-password': async (group) => {
    await run(group, 'rotate-password');
    assert.notEqual(await passwordOf(group), group.pair.primary.password);
    assert.equal(await redis(group, 'PING'), 'PONG');
  },
  'confirm-off': async (group) =>
    assert.equal((await run(group, 'confirm-off a --wait', [3])).reason, 'NodeAnswers'),
  'accept-data-of': async (group) => {
    const { currentPrimary, epoch } = await statusOf(group);
    await run(group, `accept-data-of ${currentPrimary} --wait`);
    await group.sync();
    const { annotations } = (await group.access.read()).metadata;
    assert.equal(annotations?.[acceptDataOfAnnotation], `${currentPrimary}@${epoch}`);
  },
  'accept-mark': async (group) => {
    const { groupId } = await statusOf(group);
    assert.equal((await run(group, `accept-mark ${'0'.repeat(16)}`, [3])).reason, 'ForeignServer');
    assert.equal((await run(group, `accept-mark ${groupId}`)).id, groupId);
  },
  adopt: adoptRow,
  'node install': (group, t) => nodeRow('install', group, t),
  'node uninstall': (group, t) => nodeRow('uninstall', group, t),
};
