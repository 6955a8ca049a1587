import { copyFile, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Status } from '../../../crd/status.ts';
import { isPending } from '../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import { info } from '../../support/redis/info.ts';
import { roles } from './cases.ts';
import { loadData, readData } from './data-files.ts';
import { type Evidence, type ProgramStart, questionIn } from './oracle.ts';
import { isTrue } from './play.ts';
import { type RestartStage, tick, tryReading } from './restart-stage.ts';
import type { Data } from './writes.ts';

/** How long the group may take to settle, and how long a question to the operator may stand. */
const limitTicks = 300;
const questionTicks = 50;

/** Records what a node holds whenever the program starts on it. `starts` grows until `signal` aborts. */
export async function watchProgram(
  stage: RestartStage,
  starts: ProgramStart[],
  signal: AbortSignal,
): Promise<void> {
  for (let seen = stage.programStarts().length; !signal.aborted; await tick())
    for (const { node } of stage.programStarts().slice(seen)) {
      const on = stage.roleOf(node) ?? 'primary';
      const other = stage.server(on === 'primary' ? 'standby' : 'primary');
      const [data, pong] = await Promise.all([
        tryReading(stage.node(node), readData),
        tryReading(other, (client) => client.ping()),
      ]);
      // A program whose Redis is not serving yet works on the first data that it gets.
      if (data === undefined) break;
      starts.push({ on, data, isOtherUp: pong !== undefined });
      seen += 1;
    }
}

/** What keeps the group from being settled, according to status and then to the servers. */
async function obstacleIn(stage: RestartStage, status: Status): Promise<string | undefined> {
  const primary = stage.nodes.find(({ name }) => name === status.currentPrimary);
  const replica = stage.nodes.find((node) => node !== primary);
  if (primary === undefined || replica === undefined) return 'status names no primary';
  if (isTrue(status, 'Paused')) return 'the group is still paused';
  if (status.transition !== undefined) return `a ${status.transition.kind} is still open`;
  const [own, other] = await Promise.all(
    [primary, replica].map((node) => tryReading(node, (client) => info(client, 'replication'))),
  );
  if (own?.role !== 'master') return `${primary.name} does not serve as the primary`;
  if (other?.master_link_status !== 'up') return `${replica.name} does not replicate`;
  if (status.primaryReplicationId !== own.master_replid) return 'status describes an earlier primary process';
  if (!isTrue(status, 'ReplicaInSync')) return `status does not show ${replica.name} in sync`;
  if (stage.case.hosts !== 'none' && !isTrue(status, 'UnitsPlaced')) return 'the program is not running';
  if (status.preserved?.some(isPending)) return 'a snapshot is still being compared';
  return undefined;
}

/** It comes last, because a write would change the data that the controller has to compare. */
async function writeObstacle(
  stage: RestartStage,
  { currentPrimary = '' }: Status,
): Promise<string | undefined> {
  await stage.writer.stop();
  const confirmed = await tryReading(stage.node(currentPrimary), async (client) => {
    await client.multi().set('probe', '1').del('probe').exec();
    return client.wait(1, 5_000);
  });
  return confirmed === 1 ? undefined : `${currentPrimary} accepts no confirmed write`;
}

/** Waits until the group has been settled for `quietTicks`. Returns the obstacle if that does not happen. */
export async function settle(stage: RestartStage, quietTicks: number): Promise<string | undefined> {
  let [quiet, asked] = [0, 0];
  for (let ticks = 0; ; ticks += 1) {
    await tick();
    const controller = stage.controllers.at(-1);
    if (controller?.isRunning !== true) throw new Error(`the controller exited:\n${controller?.logTail()}`);
    const status = await stage.status();
    let obstacle = await obstacleIn(stage, status);
    quiet = obstacle === undefined ? quiet + 1 : 0;
    asked = questionIn(status.findings ?? []) === undefined ? 0 : asked + 1;
    if (quiet >= quietTicks) {
      obstacle = await writeObstacle(stage, status);
      if (obstacle === undefined) return undefined;
    }
    if (obstacle !== undefined && (ticks >= limitTicks || asked >= questionTicks)) return obstacle;
  }
}

async function loadSnapshot(stage: RestartStage, path: string): Promise<Data> {
  const directory = await mkdtemp(join(stage.folder, 'snapshot-'));
  await copyFile(path, join(directory, 'dump.rdb'));
  return loadData(directory, stage.a.binary, false);
}

type EndState = Pick<Evidence, 'records' | 'findings' | 'primary' | 'final' | 'snapshots'>;

/** `before` is the status from before the restarts. */
export async function readEndState(stage: RestartStage, before: Status): Promise<EndState> {
  const status = await stage.status();
  const final: Evidence['final'] = {};
  for (const role of roles) {
    const data = await tryReading(stage.server(role), readData);
    if (data !== undefined) final[role] = data;
  }
  const snapshots: Evidence['snapshots'][number][] = [];
  for (const { path } of status.preserved ?? [])
    snapshots.push(
      await loadSnapshot(stage, path).then(
        (data) => ({ path, data }),
        () => ({ path }),
      ),
    );
  // The switchover of the setup is not part of the case, unless a loss has been added to its record.
  const records = (status.history ?? []).filter(
    ({ startTime, kind, lostBytes = 0 }) =>
      lostBytes > 0 || !before.history?.some((old) => old.startTime === startTime && old.kind === kind),
  );
  return {
    records,
    findings: status.findings ?? [],
    primary: stage.roleOf(status.currentPrimary),
    final,
    snapshots,
  };
}
