import PQueue from 'p-queue';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import type { BackupReport, Observation } from '../../../../reconcilers/facts/observation.ts';
import { recordedRun } from '../../../../reconcilers/facts/schedule-in-force.ts';
import { onWall, stamp } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { neededBackups } from '../../../../reconcilers/findings/backed-up-writes.ts';
import { isBackupRetryOpen } from '../../../../reconcilers/plan/retries.ts';
import { mayStart } from '../../../../reconcilers/requests/exclusions.ts';
import { knownBackups } from '../../../adapters/backup/find-copy.ts';
import { inStore } from '../../../adapters/backup/in-store.ts';
import { type Backup, isGood } from '../../../adapters/backup/manifest.ts';
import { isOwn } from '../../../adapters/backup/ownership.ts';
import { takeBackup } from '../../../adapters/backup/take-backup.ts';
import { isClosedByRestore } from '../../../adapters/backup/undo.ts';
import { type Clock, wallNow } from '../../../ports/clock.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { SecretsPort } from '../../../ports/secrets.ts';
import type { SerialQueue } from '../../../ports/task.ts';
import { Calendar } from '../calendar.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

const drillFirstMs = 20_000;

const reportOf = ({ time, id, bytes, keys, problem, replicationId, offset }: Backup): BackupReport => ({
  time,
  id,
  bytes,
  upTo: { replicationId, offset },
  ...(keys === undefined ? {} : { keys }),
  ...(problem === undefined ? {} : { problem }),
});

interface Source {
  readonly group: FailoverGroup;
  readonly status: Status;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly secrets: Pick<SecretsPort, 'read'>;
  readonly signal: AbortSignal;
}

/** Runs scheduled backups in the background. Each pass calls `take` to start a due backup and get the last result. */
export class BackupPoller implements Poller {
  readonly #clock: Clock;
  readonly #secrets: Pick<SecretsPort, 'read'> | undefined;
  readonly #calendar: Calendar;
  #lastReport: BackupReport | undefined;
  #runningSince: string | undefined;
  readonly #scheduledJob: Job<void>;
  #nodes: Source['nodes'] | undefined;
  readonly #queue = new PQueue({ concurrency: 1 });
  readonly #loads: SerialQueue;
  #hasCheckedStore = false;

  constructor(lifetime: Lifetime, secrets: Pick<SecretsPort, 'read'> | undefined, loads: SerialQueue) {
    this.#loads = loads;
    this.#clock = lifetime.clock;
    this.#scheduledJob = new Job(lifetime);
    this.#secrets = secrets;
    this.#calendar = new Calendar(lifetime.clock);
  }

  take({
    group,
    status,
    nodes,
    wall,
  }: Pick<PassContext, 'group' | 'status' | 'nodes' | 'wall'>): Pick<
    Observation,
    'backup' | 'backupDue' | 'backupSince'
  > {
    this.#nodes = nodes;
    const { backups, currentPrimary } = status;
    const { schedule, timeZone } = group.spec.backup ?? {};
    if (schedule === undefined || timeZone === undefined)
      return this.#lastReport ? { backup: this.#lastReport } : {};
    const due = this.#calendar.lastDue({ schedule, timeZone }, wall);
    const lastRunTime = this.#lastReport?.time ?? backups?.last?.time ?? backups?.since;
    const clocks = { now: this.#clock.now(), wall };
    // Due if the schedule has fired since the last run, the planner asks for a retry, or that run's date is
    // in the future.
    const isDue =
      due !== undefined &&
      lastRunTime !== undefined &&
      (due.at > (recordedRun(clocks, lastRunTime, due) ?? 0) ||
        isBackupRetryOpen(status, lastRunTime, clocks));
    // Wait briefly, so that a drill due at the same minute goes first: it would cut the backup's connection.
    const waitsForDrill =
      group.spec.drill !== undefined && onWall(wall, clocks.now) - (due?.at ?? 0) < drillFirstMs;
    // While a restore makes the nodes refuse writes, they may have old data, which must not become the latest backup.
    const hasData = currentPrimary !== undefined && !isClosedByRestore(status);
    const mayRun = hasData && !waitsForDrill && mayStart({ status, ...clocks }, 'scheduledBackup');
    const secrets = this.#secrets;
    if (secrets !== undefined && this.#queue.pending === 0) {
      const failure =
        this.#hasCheckedStore || backups?.last?.problem === undefined ? undefined : backups.last;
      if (isDue && mayRun)
        this.#scheduledJob.every(0, (signal) => {
          // Set before the backup starts, so that this pass already refuses requests that conflict with it.
          const time = stamp(wall, clocks.now);
          this.#runningSince = time;
          return this.#queue.add(() => this.#run({ group, status, nodes, secrets, signal }, time));
        });
      else if (failure !== undefined)
        this.#scheduledJob.once((signal) =>
          this.#queue.add(() => this.#adoptNewerBackup(failure, { group, status, secrets, signal })),
        );
      this.#hasCheckedStore = true;
    }
    return {
      ...(due === undefined ? {} : { backupDue: due }),
      ...(this.#runningSince === undefined ? {} : { backupSince: this.#runningSince }),
      ...(this.#lastReport === undefined ? {} : { backup: this.#lastReport }),
    };
  }

  /** Queues a manual backup with the scheduled ones. If it succeeds, it counts for the schedule. */
  manual<T extends { readonly backup?: Backup }>(work: () => Promise<T>): Promise<T> {
    return this.#queue.add(async () => {
      const time = isoTime(wallNow(this.#clock));
      const result = await work();
      if (result.backup !== undefined && isGood(result.backup))
        this.#lastReport = reportOf({ ...result.backup, time });
      return result;
    });
  }

  /** After a failure, looks once for a good backup made while no controller ran. Skips those for --undo (`before`). */
  async #adoptNewerBackup(failure: { readonly time: string }, source: Omit<Source, 'nodes'>): Promise<void> {
    const listing = await knownBackups(source).catch(() => undefined);
    const newest = listing?.backups.find(
      (one) =>
        isGood(one) &&
        isOwn(source, one) &&
        one.before === undefined &&
        Date.parse(one.time) <= wallNow(this.#clock) + 1_000,
    );
    if (newest !== undefined && Date.parse(newest.time) > Date.parse(failure.time))
      this.#lastReport = reportOf(newest);
  }

  async #run({ group, status, nodes, secrets, signal }: Source, time: string): Promise<void> {
    const options = {
      group,
      status,
      nodes: nodes.values(),
      keep: group.spec.backup?.keep,
      spared: neededBackups(status),
      signal,
    };
    let stored: Pick<BackupReport, 'id'> = {};
    const onStored = (id: string): void => {
      stored = { id };
    };
    try {
      const backup = await inStore({ group, secrets, signal }, (store) =>
        takeBackup({ ...options, store, onStored, loads: this.#loads }),
      );
      this.#lastReport = reportOf({ ...backup, time });
    } catch (cause) {
      const problem = cause instanceof Error ? cause.message : 'It failed.';
      // Report no failure if the group reconnected and nothing was stored. The backup then stays due, and is
      // tried again.
      if (nodes === this.#nodes || stored.id !== undefined) this.#lastReport = { time, ...stored, problem };
    }
    this.#runningSince = undefined;
  }
}
