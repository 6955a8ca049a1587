/** Situations on real Redis, with a real controller. a is the primary, and a client writes all the time. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { Reason } from '../../../reconcilers/reasons.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import type { RedisStage } from '../../support/redis/redis-stage.ts';
import {
  breakOn,
  diverge,
  kill,
  longAgo,
  mendB,
  noSaveRepairs,
  overflowResyncs,
  powerLoss,
  recorded,
  set,
  withBackups,
  withBot,
  withoutStatus,
  yearly,
} from './redis-faults.ts';

type Step = (stage: RedisStage, t: TestContext) => unknown;

export interface RedisCase {
  readonly reason: Reason;
  readonly when: string;
  readonly config?: readonly string[];
  readonly spec?: (stage: RedisStage) => object;
  /** The servers are units of their hosts. */
  readonly hasUnits?: true;
  /** It may return a map of what the operator types in, such as the value of a placeholder. */
  readonly plant: Step;
  /** What the message asks for before its command. */
  readonly first?: Step;
  /** The commands to run, by position. Default: all. */
  readonly choice?: readonly number[];
  /** The commands only find the cause, and print this. */
  readonly shows?: RegExp;
  /** The finding stays, but no longer advises anything. */
  readonly keepsReport?: true;
  /** Writes may be lost, and the message says so in these words. */
  readonly givesUp?: RegExp;
}

export const redisCases: readonly RedisCase[] = [
  {
    reason: 'ResyncFailing',
    when: 'the output buffer ends every full resync',
    spec: () => ({ repair: { failedResyncs: false }, redis: { config: { 'repl-diskless-sync-delay': 0 } } }),
    hasUnits: true,
    plant: overflowResyncs,
    shows: /overcoming of output buffer limits/,
  },
  {
    reason: 'RedisCrashLooping',
    when: 'a Redis with a logfile cannot load its data',
    config: ['logfile redis.log'],
    hasUnits: true,
    plant: async ({ b }) => {
      writeFileSync(join(b.directory, 'dump.rdb'), 'not a snapshot');
      await kill(b);
    },
    shows: /Wrong signature/,
  },
  {
    reason: 'FailoverIsManual',
    when: 'the primary is down',
    spec: () => ({ failover: { mode: 'Manual' } }),
    plant: ({ a }) => a.kill('SIGTERM'),
    keepsReport: true,
  },
  {
    reason: 'FailedOver',
    when: 'the old primary is back',
    plant: async (stage) => {
      await stage.a.kill('SIGTERM');
      await stage.untilPrimary(stage.b);
      await stage.a.start(['--min-replicas-to-write', fenceValues.fenced]);
      await stage.untilReady();
    },
  },
  {
    reason: 'Restored',
    when: 'a restore has moved the primary',
    spec: ({ folder }) => ({ backup: { to: { directory: `${folder}/backups` } } }),
    plant: async (stage) => {
      await stage.command('backup');
      await stage.command('restore', 'latest', '--yes');
      // The writes since the backup.
      await stage.command('restore', (await stage.status()).restores?.undo?.backup ?? '', '--keys', '*');
    },
  },
  {
    reason: 'PrimaryUnverified',
    when: 'the standby with the newer data stays away',
    plant: async (stage) => {
      await powerLoss(stage);
      await stage.a.start(['--min-replicas-to-write', fenceValues.fenced]);
    },
    givesUp: /To give that up/,
  },
  {
    reason: 'ResyncHeldBack',
    when: 'the primary of a paused group is back without its data',
    plant: async (stage) => {
      await stage.command('pause');
      await stage.a.kill('SIGTERM');
      rmSync(join(stage.a.directory, 'dump.rdb'));
      await stage.a.start(['--min-replicas-to-write', fenceValues.fenced]);
    },
    givesUp: /the other moves to a snapshot/,
  },
  {
    reason: 'DataPreserved',
    when: 'the standby had writes of its own',
    plant: async (stage) => {
      await diverge(stage);
      stage.startController();
      return new Map([['PATTERN', "'*'"]]);
    },
  },
  {
    reason: 'SplitBrainUndecided',
    when: 'status is lost beside two primaries',
    plant: async (stage) => {
      await diverge(stage);
      await withoutStatus(stage);
    },
    choice: [0],
    givesUp: /the data of the others is copied aside/,
  },
  {
    reason: 'OutOfMemory',
    when: 'the primary is full',
    spec: noSaveRepairs,
    plant: ({ a }) => set(a, 'maxmemory', 1),
    shows: /Biggest string/,
  },
  {
    reason: 'MaxClientsNear',
    when: 'a client leaks connections',
    plant: async ({ a }) => {
      await set(a, 'maxclients', 200);
      for (let count = 0; count < 182; count += 1) await (await a.admin()).client('SETNAME', 'leak');
    },
    shows: /name=leak/,
  },
  {
    reason: 'ReplicaNotInSpec',
    when: 'another server replicates',
    plant: async ({ a }, t) => {
      const stranger = await RedisServer.start({ password: '', replicaOf: a.endpoint });
      t.after(() => stranger.stop());
    },
    shows: /flags=S.*flags=S/s,
  },
  {
    reason: 'FollowsUnknownServer',
    when: 'both nodes follow a server that is gone',
    plant: async (stage) => {
      await stage.killController('SIGTERM');
      const port = await freePort();
      for (const node of stage.nodes) await node.call('REPLICAOF', '127.0.0.1', port);
      await withoutStatus(stage);
    },
    givesUp: /give up what only it had/,
  },
  {
    reason: 'PreserveImpossible',
    when: 'a file is in the place of the snapshot folder',
    plant: async (stage) => {
      stage.writeFile('b/preserved', '');
      await diverge(stage);
      await stage.a.fill(500, { prefix: 'more', replicas: 0 });
      stage.startController();
    },
    givesUp: /To give up the data of b/,
  },
  {
    reason: 'ManualChangeUndone',
    when: 'somebody promoted the standby',
    plant: ({ b }) =>
      b.withClient((client) =>
        client
          .multi()
          .config('SET', 'min-replicas-to-write', fenceValues.fenced)
          .replicaof('NO', 'ONE')
          .exec(),
      ),
    first: async (stage) => {
      await stage.until('its link', async () => (await stage.b.info('master_link_status')) === 'up');
      await stage.untilReady();
    },
  },
  {
    reason: 'ProgramFailed',
    when: 'the program keeps exiting',
    spec: withBot({}, { repair: { failedPrograms: false } }),
    plant: (stage) => breakOn(stage, 'a'),
    shows: /no such module/,
  },
  {
    reason: 'KeysCollapsed',
    when: 'a client has flushed a database since a backup',
    spec: withBackups,
    plant: async (stage) => {
      const client = await stage.a.admin();
      await client.select(1);
      await client.mset(Array.from({ length: 5_000 }, (_, at) => [`order:${at}`, 1]).flat());
      await stage.command('backup');
      await client.flushdb();
    },
    keepsReport: true,
  },
  {
    reason: 'CandidateTooFarBehind',
    when: 'the primary died far ahead of its standby',
    spec: () => ({ failover: { maxLagBytes: 10_000 } }),
    plant: async (stage) => {
      await stage.b.kill('SIGTERM');
      await stage.a.fill(1_000, { prefix: 'later', replicas: 0 });
      await stage.untilStatus('a probe', ({ primaryLastSeen }) => (primaryLastSeen?.keys ?? 0) > 1_000);
      await stage.a.kill();
      await stage.b.start();
    },
    givesUp: /To give up the writes that only a has/,
  },
  {
    reason: 'CandidateHistoryUnknown',
    when: 'the primary is down, and the standby is back without its data',
    plant: async ({ a, b }) => {
      await b.kill();
      await a.kill();
      rmSync(join(b.directory, 'dump.rdb'));
      await b.start();
    },
    givesUp: /To give up the writes that only a has/,
  },
  {
    reason: 'ActionIneffective',
    when: 'a script undoes a setting',
    plant: async ({ b }, t) => {
      const script = await b.admin();
      await script.client('SETNAME', 'script');
      const timer = setInterval(
        () => script.config('SET', 'min-replicas-to-write', '3').catch(() => undefined),
        1,
      );
      t.after(() => clearInterval(timer));
    },
    shows: /name=script/,
  },
  {
    reason: 'CheckFailed',
    when: 'the standby lacks a module',
    spec: withBot({ check: 'check.service' }),
    plant: async (stage) => {
      breakOn(stage, 'b');
      await stage.command('rehearse');
    },
    first: mendB,
  },
  {
    reason: 'SwitchoverFailed',
    when: 'the program did not stay up',
    spec: withBot(),
    plant: async (stage) => {
      breakOn(stage, 'b');
      await stage.command('switchover', 'b');
    },
    first: mendB,
  },
  {
    reason: 'UnitsNotRunning',
    when: 'the program keeps exiting',
    spec: withBot({}, { repair: { failedPrograms: false } }),
    plant: (stage) => breakOn(stage, 'a'),
    shows: /no such module/,
  },
  {
    reason: 'DrillFailed',
    when: 'the program did not stay up',
    spec: withBot({}, { drill: { schedule: yearly } }),
    plant: async (stage) => {
      breakOn(stage, 'b');
      await stage.command('drill', 'switchover', '--yes');
      await stage.untilReady();
    },
    first: mendB,
  },
  {
    reason: 'DrillOverdue',
    when: 'none has run for years',
    spec: withBot({}, { drill: { schedule: yearly } }),
    plant: recorded(({ drills = {} }) => Object.assign(drills, { lastPassTime: longAgo })),
  },
  {
    reason: 'BackupOverdue',
    when: 'none has run for years',
    spec: withBackups,
    plant: recorded(({ backups = {} }) => Object.assign(backups, { lastGoodTime: longAgo })),
  },
  {
    reason: 'BackupFailed',
    when: 'the store was away',
    spec: (stage) => ({ ...withBackups(stage), repair: { failedBackups: false } }),
    plant: recorded(({ backups = {} }) =>
      Object.assign(backups, { last: { time: new Date().toISOString(), problem: 'The store was away.' } }),
    ),
  },
];
