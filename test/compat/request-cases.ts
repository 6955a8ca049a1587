import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { formatMark } from '../../controller/adapters/redis/membership/group-mark.ts';
import { overridesOf } from '../../controller/loop/pass/overrides.ts';
import { forceAnnotation, keysRestoredAnnotation } from '../../crd/annotations.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { lastRestoreAt } from '../../reconcilers/facts/replication/snapshot-comparisons.ts';
import { agreedWall } from '../../reconcilers/facts/time/wall-clock.ts';
import type { StageOptions } from '../controller/commands/cli/group-stage.ts';
import type { Deployment } from './deployment.ts';
import { readSampleData, sampleData, writeSampleData } from './sample-data.ts';

export const requestFile = 'state/.stage.requests.json';

type Step = (group: Deployment) => Promise<unknown>;

/** Requests that a release's commands submit and its controller never sees, and what the next controller must do. */
export interface RequestCase {
  readonly sentence: string;
  readonly stage?: StageOptions;
  /** Prepares servers and units, for the recording and for the test. */
  readonly arrange?: Step;
  /** With the release's controller running. Default: waits until the group is Ready. */
  readonly reach?: Step;
  readonly commands: readonly string[];
  /** In the test, puts the servers where `reach` left them. */
  readonly reenact?: Step;
  /** After the recorded files are in place, before today's controller starts. */
  readonly beforeStart?: Step;
  /** The controller answers it once, or only within a minute, so the test delivers it when the group is Ready. */
  readonly needsReadyGroup?: boolean;
  /** With today's controller running. */
  readonly check: Step;
}

async function succeed(group: Deployment, ...args: readonly string[]): Promise<void> {
  const { code, document } = await group.run(...args);
  assert.equal(code, 0, JSON.stringify(document));
}

async function addBackupStore(group: Deployment): Promise<void> {
  await group.editSpec(/$/, `  backup: { to: { directory: ${group.path('backups')} } }\n`);
}

async function passwordHashes(group: Deployment, node: 'a' | 'b'): Promise<string[]> {
  const users = (await (await group.servers[node].admin()).acl('LIST')) as string[];
  return users.find((line) => line.startsWith('user default '))?.match(/(?<=#)\w+/g) ?? [];
}

const groupId = '0123456789abcdef';

const freezePrimary: Step = ({ servers }) => servers.a.kill('SIGSTOP');

export const requestCases: Readonly<Record<string, RequestCase>> = {
  'hold-and-drain': {
    sentence: 'a hold stops the program, and a drain moves the primary',
    commands: ['hold bot.service --for 2h', 'drain a'],
    check: (group) =>
      group.until(
        'b to be primary with the program stopped',
        ({ currentPrimary, transition, heldUnits, nodes = [] }) =>
          currentPrimary === 'b' &&
          transition === undefined &&
          heldUnits?.[0]?.until !== undefined &&
          nodes.every(({ units }) => units?.[0]?.state === 'stopped'),
      ),
  },
  pause: {
    sentence: 'a pause is in force',
    commands: ['pause'],
    check: (group) => group.until('the pause', (status) => isTrue(status, 'Paused')),
  },
  force: {
    sentence: 'the time of --force is understood',
    commands: ['drain a --force'],
    check: async (group) => {
      const { requests } = JSON.parse(await readFile(group.path(requestFile), 'utf8'));
      const [value] = requests[forceAnnotation].added;
      assert.equal(overridesOf({ [forceAnnotation]: value }).forcedAt, Date.parse(value));
    },
  },
  failback: {
    sentence: 'a failback moves the primary back',
    reach: async (group) => {
      await group.untilPrimary('a');
      await group.servers.a.kill();
      await group.untilPrimary('b', 'UnitsPlaced');
      await group.servers.a.restart();
      await group.untilPrimary('b');
    },
    commands: ['failback'],
    reenact: async ({ servers: { a, b } }) => {
      await (await b.admin()).replicaof('NO', 'ONE');
      await (await a.admin()).replicaof(b.host, b.port);
      await a.untilLinked();
    },
    check: (group) => group.untilPrimary('a'),
  },
  'confirm-off': {
    sentence: 'confirm-off allows a failover from a node that cannot be fenced',
    stage: { unit: false },
    reach: async (group) => {
      await group.untilPrimary('a');
      await freezePrimary(group);
      await group.until('a to be unreachable', ({ nodes }) => nodes?.[0]?.reachable === false);
    },
    commands: ['confirm-off a'],
    beforeStart: freezePrimary,
    check: (group) => group.until('b to be primary', ({ currentPrimary }) => currentPrimary === 'b'),
  },
  'accept-data-of': {
    sentence: 'accept-data-of chooses between two primaries',
    stage: { unit: false },
    arrange: async ({ servers }) => {
      await (await servers.b.admin()).replicaof('NO', 'ONE');
      for (const [node, server] of Object.entries(servers)) await (await server.admin()).set('writer', node);
    },
    reach: (group) =>
      group.until('the question', (status) => JSON.stringify(status).includes('accept-data-of')),
    commands: ['accept-data-of b'],
    check: async (group) => {
      await group.until('b to be primary', ({ currentPrimary }) => currentPrimary === 'b');
      assert.equal(await (await group.servers.b.admin()).get('writer'), 'b');
    },
  },
  'accept-mark': {
    sentence: 'accept-mark takes the ID that the servers carry',
    stage: { unit: false },
    arrange: async ({ servers }) => {
      for (const server of Object.values(servers)) {
        const redis = await server.admin();
        const [, password] = (await redis.config('GET', 'masterauth')) as string[];
        await redis.config(
          'SET',
          'masterauth',
          `${formatMark({ groupId, addressTag: '0'.repeat(8) })}${password}`,
        );
      }
    },
    reach: (group) => group.until('the offer', (status) => JSON.stringify(status).includes('accept-mark')),
    commands: [`accept-mark ${groupId}`],
    check: (group) => group.until('the mark to be taken', (status) => status.groupId === groupId),
  },
  'keys-restored': {
    sentence: 'restored keys outdate the comparison of a preserved snapshot',
    arrange: addBackupStore,
    reach: async (group) => {
      await writeSampleData(await group.servers.a.admin());
      await group.untilPrimary('a');
      await succeed(group, 'backup');
      const standby = await group.servers.b.admin();
      await standby
        .pipeline()
        .replicaof('NO', 'ONE')
        .config('SET', 'min-replicas-to-write', '0')
        .set('only-here', '1')
        .exec();
      await (await group.servers.a.admin()).set('later', '1');
      await group.until('a comparison', ({ preserved }) => preserved?.[0]?.comparison !== undefined);
    },
    commands: ['restore latest --keys * --replace --yes'],
    check: async (group) => {
      const { requests } = JSON.parse(await readFile(group.path(requestFile), 'utf8'));
      const overrides = overridesOf({ [keysRestoredAnnotation]: requests[keysRestoredAnnotation].added[0] });
      const status = await group.until('a primary', ({ currentPrimary }) => currentPrimary === 'a');
      assert.ok(lastRestoreAt({ status, overrides, now: Date.now(), wall: agreedWall }) > 0);
    },
  },
  drill: {
    sentence: 'a drill runs and passes',
    commands: ['drill switchover --yes'],
    needsReadyGroup: true,
    check: async (group) => {
      const { drills } = await group.until('the drill', (status) => status.drills?.last !== undefined);
      assert.partialDeepStrictEqual(drills?.last, { kind: 'switchover', outcome: 'Passed' });
    },
  },
  rollout: {
    sentence: 'a rollout restarts the warm program',
    stage: { unitLines: '      standby: Warm\n' },
    arrange: async (group) => {
      await writeFile(group.path('bot.sh'), 'cat "$UNDERSTUDY_GATE" >/dev/null && exec sleep 1000\n');
      for (const node of ['a', 'b'])
        await writeFile(
          group.path(`${node}/bot.service`),
          `[Service]\nExecStart=/bin/sh ${group.path('bot.sh')}\n`,
        );
    },
    commands: ['rollout'],
    needsReadyGroup: true,
    check: async (group) => {
      const { rollouts } = await group.until(
        'the rollout',
        (status) => (status.rollouts?.last ?? status.rollouts?.refused) !== undefined,
      );
      assert.equal(rollouts?.last?.outcome, 'Completed', JSON.stringify(rollouts));
    },
  },
  restore: {
    sentence: "a restore verifies the release's backup and replaces all data",
    arrange: addBackupStore,
    reach: async (group) => {
      await writeSampleData(await group.servers.a.admin());
      await group.untilPrimary('a');
      await succeed(group, 'backup');
    },
    commands: ['restore latest --yes'],
    needsReadyGroup: true,
    check: async (group) => {
      const { restores } = await group.until('the restore', (status) => status.restores?.last !== undefined);
      assert.equal(restores?.last?.failure, undefined);
      const redis = await group.servers.b.admin();
      assert.deepEqual(await readSampleData(redis), sampleData);
      assert.equal(await redis.dbsize(), 3);
    },
  },
  tasks: {
    sentence: 'backup, doctor and notify test are run by the controller',
    arrange: addBackupStore,
    commands: ['backup --from a', 'doctor', 'notify test'],
    check: async (group) => {
      const { tasks = [] } = await group.until(
        'three results',
        (status) => status.tasks?.filter(({ result }) => result !== undefined).length === 3,
      );
      assert.deepEqual(tasks.map(({ kind }) => kind).sort(), ['backup', 'doctor', 'notifyTest']);
      assert.match((await readdir(group.path('backups/stage'))).join(), /-a\.rdb\.gz/);
    },
  },
  'new-password': {
    sentence: 'a new password is added to every node',
    commands: ['rotate-password'],
    needsReadyGroup: true,
    check: async (group) => {
      const requests = await readFile(group.path(requestFile), 'utf8');
      const hash = /sha256:(\w+)/.exec(requests)?.[1] ?? '';
      await group.until('the new password', ({ newPassword }) => newPassword?.step === 'Added');
      for (const node of ['a', 'b'] as const)
        assert.ok((await passwordHashes(group, node)).includes(hash), node);
    },
  },
  'end-former-password': {
    sentence: 'the previous password is revoked',
    reach: async (group) => {
      await group.untilPrimary('a');
      await succeed(group, 'rotate-password');
    },
    commands: ['rotate-password --finish --yes'],
    reenact: async ({ servers }) => {
      for (const server of Object.values(servers))
        await (await server.admin()).acl('SETUSER', 'default', '>previous');
    },
    check: async (group) => {
      await group.until(
        'the end of the rotation',
        ({ epoch, passwordRotation }) => epoch !== undefined && passwordRotation === undefined,
      );
      for (const node of ['a', 'b'] as const)
        assert.equal((await passwordHashes(group, node)).length, 1, node);
    },
  },
};
