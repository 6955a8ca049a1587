import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { GroupStage, StageOptions } from '../../controller/commands/cli/group-stage.ts';
import { FaultProxy } from '../../support/network/fault-proxy.ts';

/** Something that happens to a real group of its own, and the alerts that must fire while it lasts. */
export interface Scene {
  readonly options?: StageOptions;
  /** Before the controller starts. */
  readonly prepare?: (stage: GroupStage) => Promise<void>;
  readonly happen: (stage: GroupStage) => Promise<void>;
  readonly alerts: readonly string[];
}

const fill = async (stage: GroupStage, megabytes: number): Promise<void> => {
  const admin = await stage.pair.primary.admin();
  const value = 'x'.repeat(10_000);
  for (let count = 0; count < megabytes * 100; count += 1) await admin.set(`filling:${count}`, value);
};

export const scenes: Readonly<Record<string, Scene>> = {
  'planned-switchovers': {
    options: { unit: true },
    happen: async (stage) => {
      for (const node of ['b', 'a', 'b']) {
        const { code, err } = await stage.command('switchover', node);
        if (code !== 0) throw new Error(err);
        await delay(20_000);
      }
    },
    alerts: [],
  },
  'redis-killed': {
    happen: (stage) => stage.pair.primary.kill(),
    alerts: ['UnderstudyFailover', 'UnderstudyNoFailoverPossible', 'UnderstudyReplicationDown'],
  },
  'both-killed': {
    happen: async (stage) => {
      await stage.pair.replica.kill();
      await stage.pair.primary.kill();
    },
    alerts: ['UnderstudyNoFailoverPossible', 'UnderstudyNoPrimary', 'UnderstudyReplicationDown'],
  },
  'replica-lags': {
    prepare: async (stage) => {
      const { primary } = stage.pair;
      let bytesPerSecond: number | undefined;
      // Only replication is slow.
      const link = await FaultProxy.start(primary.port, {
        onConnection: (connection) => {
          let isReplica = false;
          connection.onRequest = (data) => {
            isReplica ||= /psync/i.test(String(data));
          };
          connection.onReply = (data) => {
            if (isReplica && bytesPerSecond !== undefined)
              connection.pauseReplies(Math.max(50, (data.length / bytesPerSecond) * 1000));
            return data;
          };
        },
      });
      const text = await readFile(stage.file, 'utf8');
      await writeFile(stage.file, text.replace(`port: ${primary.port}`, `port: ${link.port}`));
      setTimeout(() => {
        bytesPerSecond = 20_000;
      }, 15_000).unref();
    },
    happen: async (stage) => {
      await delay(10_000);
      await fill(stage, 30);
    },
    alerts: ['UnderstudyNoFailoverPossible', 'UnderstudyReplicaLags'],
  },
  'two-primaries': {
    happen: async (stage) => {
      const { code, err } = await stage.command('pause');
      if (code !== 0) throw new Error(err);
      await (await stage.pair.replica.admin()).call('REPLICAOF', 'NO', 'ONE');
    },
    alerts: ['UnderstudyNoFailoverPossible', 'UnderstudyReplicationDown', 'UnderstudyTwoPrimaries'],
  },
  'program-hangs': {
    options: {
      unit: true,
      program: '/bin/sh -c "touch alive; exec sleep 1000"',
      unitLines:
        '      heartbeat: { file: { path: /tmp/understudy-recorded-alive }, staleAfterSeconds: 15, startupSeconds: 0 }\n',
    },
    prepare: (stage) => writeFile('/tmp/understudy-recorded-alive', '').then(() => keepAlive(stage)),
    happen: async () => undefined,
    alerts: ['UnderstudyProgramTrouble'],
  },
  'memory-fills': {
    prepare: async (stage) => {
      for (const server of [stage.pair.primary, stage.pair.replica])
        await (await server.admin()).config('SET', 'maxmemory', '20mb');
    },
    happen: (stage) => fill(stage, 16.2),
    alerts: ['UnderstudyMemoryNearLimit'],
  },
};

/** Heartbeats for half a minute; then the program hangs, whatever is done about it. */
async function keepAlive(_stage: GroupStage): Promise<void> {
  const file = join('/tmp', 'understudy-recorded-alive');
  const timer = setInterval(() => void writeFile(file, String(Date.now())), 1_000);
  setTimeout(() => {
    clearInterval(timer);
    setTimeout(() => void rm(file, { force: true }), 200_000).unref();
  }, 30_000).unref();
}
