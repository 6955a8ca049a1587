import { readFileSync } from 'node:fs';
import type { Redis } from 'ioredis';
import { closeAdmin, connectAdmin } from './admin-connection.ts';
import type { Play } from './play.ts';
import type { NodeName } from './stage.ts';
import { monotonicMs } from './traffic/monotonic.ts';
import { until } from './waits.ts';

/** The primary acknowledges at least this many writes without its replica before it is killed. */
const unreplicatedWrites = 100;

/** Kills the primary at the worst moment: it holds acknowledged writes that its standby lacks. */
export async function crash(play: Play, primary: NodeName, standby: NodeName): Promise<void> {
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
    narrator.tell(`${standby} frozen; min-replicas-to-write 0 on ${primary}`);
    await writeAlone(play, victim);
    process.kill(victimPid, 'SIGKILL');
    narrator.tell(`SIGKILL to redis-server on ${primary} (pid ${victimPid})`);
  } finally {
    process.kill(replicaPid, 'SIGCONT');
    closeAdmin(victim);
    closeAdmin(replica);
  }
}

/** The crash must cost no write of an earlier step, and must leave an AOF to restart from. */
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

async function writeAlone(play: Play, primary: Redis): Promise<void> {
  // The controller keeps this setting at 1 to prevent just this loss, and may restore it at any moment.
  const unprotect = () => primary.config('SET', 'min-replicas-to-write', '0');
  await Promise.all([unprotect(), primary.call('CLIENT', 'KILL', 'TYPE', 'replica')]);
  const from = monotonicMs();
  await until(play, 'the primary has unreplicated writes', async () => {
    await unprotect();
    return (await play.traffic.report({ from })).ackedWrites >= unreplicatedWrites;
  });
}

const isFrozen = (pid: number): boolean => /^State:\s+T/im.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

async function pidOf(connection: Redis): Promise<number> {
  return Number(/^process_id:(\d+)/m.exec(await connection.info('server'))?.[1]);
}
