import { readFileSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import type { Redis } from 'ioredis';
import type { Status } from '../../../crd/status.ts';
import { fenceSetting, fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { closeAdmin, connectAdmin } from './admin-connection.ts';
import { readBotRuns } from './bot-record.ts';
import {
  isReady,
  type Play,
  type Step,
  until,
  untilBotsWorkOn,
  untilStandbyReady,
  untilStatus,
} from './play.ts';
import { understudy } from './session.ts';
import { botNames, type NodeName, type Stage } from './stage.ts';
import { monotonicMs } from './traffic/monotonic.ts';

export const switchover: Step = {
  name: 'switchover',
  says: 'A planned move. The demo changes spec.primary in group.yaml from ct100 to ct101 while four clients keep writing. No confirmed write may be lost, and no bot may run twice.',
  act: (play) =>
    move(play, 'Switchover', 'ct101', () => {
      play.narrator.report('group.yaml: primary: ct101');
      return editPrimary(play.stage, 'ct100', 'ct101');
    }),
};

export const failover: Step = {
  name: 'failover',
  says: 'A crash at the worst moment. The demo cuts replication, so the latest writes exist only on the primary, and then kills the primary. Understudy promotes the standby and moves the bots.',
  act: (play) => move(play, 'Failover', 'ct100', () => crash(play, 'ct101', 'ct100')),
};

export const rejoin: Step = {
  name: 'rejoin',
  says: 'Nobody repairs the crashed server: Understudy starts it again. It has writes that the new primary lacks. Understudy preserves them in a snapshot, then makes the server a replica.',
  act: async (play) => {
    const hasRejoined = (status: Status) =>
      isReady(status) &&
      status.nodes?.some(
        ({ name, role, linkStatus }) => name === 'ct101' && role === 'replica' && linkStatus === 'up',
      ) === true;
    await untilStatus(play, 'ct101 is a replica of ct100', hasRejoined);
    await untilStatus(
      play,
      'the preserved snapshot is recorded',
      ({ lastTransition }) => lastTransition?.preserved !== undefined,
    );
    play.narrator.report('ct101 is a replica of ct100, and its own writes are preserved');
  },
};

export const failback: Step = {
  name: 'failback',
  says: '`understudy failback` moves the primary back to the node in spec.primary. With failback.policy: Manual, that happens only on request.',
  act: (play) =>
    move(play, 'Failback', 'ct101', () => {
      play.narrator.report('understudy failback --file group.yaml');
      return understudy('failback', '--file', play.stage.groupFile);
    }),
};

export const hang: Step = {
  name: 'hang',
  says: 'A bot hangs: its process is alive but does no work. After 15 s without a heartbeat (a key in Redis), Understudy restarts it. The other bot keeps running.',
  act: async (play) => {
    const [bot] = botNames;
    await untilStatus(
      play,
      'the controller has read both heartbeats',
      ({ heartbeats }) => heartbeats?.length === botNames.length,
    );
    const latestRun = () => readBotRuns(play.stage.records, 'ct101').findLast((one) => one.bot === bot);
    const run = latestRun();
    if (run === undefined) throw new Error(`${bot} does not run on ct101`);
    process.kill(run.pid, 'SIGSTOP');
    play.narrator.report(`SIGSTOP to ${bot} (pid ${run.pid}); this takes about 20 s`);
    const isRestarted = ({ hungUnits }: Status) => hungUnits?.some(({ restarts }) => restarts > 0) === true;
    await untilStatus(play, `${bot} is restarted`, isRestarted);
    // Status records the restart before it happens, and the old process may write once more while it stops.
    await until(play, `${bot} has a new process`, () => latestRun()?.pid !== run.pid);
    await untilBotsWorkOn(play, 'ct101');
    await untilStatus(play, 'the group is Ready', isReady);
  },
};

/** Changes only spec.primary, as an editor would: it writes a new file and renames it over the old one. */
async function editPrimary({ groupFile }: Stage, from: NodeName, to: NodeName): Promise<void> {
  const text = await readFile(groupFile, 'utf8');
  await writeFile(`${groupFile}.edited`, text.replace(`  primary: ${from}`, `  primary: ${to}`));
  await rename(`${groupFile}.edited`, groupFile);
}

/** Causes a change of primary once the standby is ready, and waits until the group has dealt with it. */
async function move(play: Play, kind: string, to: NodeName, cause: () => Promise<void>): Promise<void> {
  await untilStandbyReady(play, to);
  const epochBefore = play.status.latest.epoch ?? 0;
  await cause();
  const isComplete = ({ currentPrimary, transition, lastTransition: last }: Status) =>
    currentPrimary === to && transition === undefined && last?.kind === kind && last.epoch > epochBefore;
  await untilStatus(play, `the ${kind} to ${to} is complete`, isComplete);
  await untilBotsWorkOn(play, to);
  // After a failover the other node is down, so only a planned move ends with a Ready group.
  if (kind !== 'Failover') await untilStatus(play, 'the group is Ready', isReady);
}

/** The primary acknowledges at least this many writes without its replica before it is killed. */
const unreplicatedWrites = 100;

/** Kills the primary at the worst moment: it holds acknowledged writes that its standby lacks. */
async function crash(play: Play, primary: NodeName, standby: NodeName): Promise<void> {
  const { stage, narrator } = play;
  const [victim, replica] = await Promise.all([
    connectAdmin(stage.address[primary]),
    connectAdmin(stage.address[standby]),
  ]);
  const [victimPid, replicaPid] = await Promise.all([pidOf(victim), pidOf(replica)]);
  try {
    await untilDurable(play, victim);
    process.kill(replicaPid, 'SIGSTOP');
    await until(play, `${standby} is frozen`, () => isFrozen(replicaPid));
    narrator.report(`${standby} frozen; ${fenceSetting} ${fenceValues.off} on ${primary}`);
    await causeUnreplicatedWrites(play, victim);
    process.kill(victimPid, 'SIGKILL');
    narrator.report(`SIGKILL to redis-server on ${primary} (pid ${victimPid})`);
  } finally {
    process.kill(replicaPid, 'SIGCONT');
    closeAdmin(victim);
    closeAdmin(replica);
  }
}

/**
 * Waits for the AOF and the replica: the crash must lose no write of an earlier step, and leave an AOF to restart from.
 */
async function untilDurable(play: Play, primary: Redis): Promise<void> {
  // After a full resync, Redis has no usable AOF until its background rewrite ends.
  await until(
    play,
    'the AOF is written',
    async () => !/^aof_rewrite_(in_progress|scheduled):1/m.test(await primary.info('persistence')),
  );
  await until(play, 'the replica has caught up', async () => {
    // WAIT covers only what precedes this connection's last write.
    const replies = await primary.pipeline().incr('demo:barrier').wait(1, 1_000).exec();
    return replies?.[0]?.[0] === null && replies[1]?.[1] === 1;
  });
}

async function causeUnreplicatedWrites(play: Play, primary: Redis): Promise<void> {
  // The controller sets the write fence to prevent just this loss, and may restore it at any moment.
  const liftFence = () => primary.config('SET', fenceSetting, fenceValues.off);
  await Promise.all([liftFence(), primary.call('CLIENT', 'KILL', 'TYPE', 'replica')]);
  const from = monotonicMs();
  await until(play, 'the primary has unreplicated writes', async () => {
    await liftFence();
    return (await play.traffic.report({ from })).ackedWrites >= unreplicatedWrites;
  });
}

const isFrozen = (pid: number): boolean => /^State:\s+T/im.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

async function pidOf(connection: Redis): Promise<number> {
  return Number(/^process_id:(\d+)/m.exec(await connection.info('server'))?.[1]);
}
