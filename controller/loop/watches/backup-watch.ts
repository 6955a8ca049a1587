import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { BackupReport, Observation } from '../../../reconcilers/facts/observation.ts';
import { isBackupRetryOpen } from '../../../reconcilers/plan/retries/failed-backups.ts';
import { knownBackups } from '../../backup/find-copy.ts';
import { inStore } from '../../backup/in-store.ts';
import { type Backup, isGood } from '../../backup/manifest.ts';
import { takeBackup } from '../../backup/take-backup.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { Calendar } from '../calendar.ts';

/** How long (ms) a backup waits for a drill that may be due at the same minute. */
const drillFirstMs = 20_000;

const reportOf = ({ time, id, bytes, keys, problem }: Backup): BackupReport => ({
  time,
  id,
  bytes,
  ...(keys === undefined ? {} : { keys }),
  ...(problem === undefined ? {} : { problem }),
});

/** Makes the backups of the schedule, beside the looks. */
export class BackupWatch {
  readonly #clock: Clock;
  readonly #secrets: Pick<SecretsPort, 'read'> | undefined;
  readonly #calendar: Calendar;
  #last: BackupReport | undefined;
  #pending = 0;
  #queue: Promise<unknown> = Promise.resolve();
  #hasCheckedStore = false;

  constructor(clock: Clock, secrets: Pick<SecretsPort, 'read'> | undefined) {
    this.#clock = clock;
    this.#secrets = secrets;
    this.#calendar = new Calendar(clock);
  }

  take(
    group: FailoverGroup,
    status: Status,
    nodes: ReadonlyMap<string, GroupNode>,
  ): Pick<Observation, 'backup' | 'backupDue'> {
    const { backups, currentPrimary, transition, drills, restores, rollouts } = status;
    const { schedule, timeZone } = group.spec.backup ?? {};
    if (schedule === undefined || timeZone === undefined) return this.#last ? { backup: this.#last } : {};
    const due = this.#calendar.lastDue({ schedule, timeZone });
    const last = this.#last?.time ?? backups?.last?.time ?? backups?.since;
    const isDue =
      due !== undefined &&
      last !== undefined &&
      (due.at > Date.parse(last) || isBackupRetryOpen(status, last, this.#clock.now()));
    // A drill that may be due at the same minute goes first: it would end the connection that the copy comes over.
    const mayDrill = group.spec.drill !== undefined && this.#clock.now() - (due?.at ?? 0) < drillFirstMs;
    const isCalm =
      currentPrimary !== undefined &&
      transition === undefined &&
      drills?.open === undefined &&
      restores?.open === undefined &&
      rollouts?.open === undefined &&
      !mayDrill;
    const secrets = this.#secrets;
    if (secrets !== undefined && this.#pending === 0) {
      const failure =
        this.#hasCheckedStore || backups?.last?.problem === undefined ? undefined : backups.last;
      if (isDue && isCalm) void this.#inTurn(() => this.#run(group, nodes, secrets));
      else if (failure !== undefined) void this.#inTurn(() => this.#findNewer(failure, group, secrets));
      this.#hasCheckedStore = true;
    }
    return {
      ...(due === undefined ? {} : { backupDue: due }),
      ...(this.#last === undefined ? {} : { backup: this.#last }),
    };
  }

  /** Runs a manual backup in turn with the scheduled ones. A good one counts as theirs. */
  manual<T extends { readonly backup: Backup }>(work: () => Promise<T>): Promise<T> {
    return this.#inTurn(async () => {
      const time = new Date(this.#clock.now()).toISOString();
      const result = await work();
      if (isGood(result.backup)) this.#last = reportOf({ ...result.backup, time });
      return result;
    });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    this.#pending += 1;
    const result = this.#queue.then(work).finally(() => {
      this.#pending -= 1;
    });
    this.#queue = result.catch(() => undefined);
    return result;
  }

  /** The operator may have answered a failure with a manual backup while no controller ran. */
  async #findNewer(
    failure: { readonly time: string },
    group: FailoverGroup,
    secrets: Pick<SecretsPort, 'read'>,
  ): Promise<void> {
    const found = await knownBackups({ group, secrets }).catch(() => undefined);
    const newest = found?.backups.find((one) => isGood(one) && one.before === undefined);
    if (newest !== undefined && Date.parse(newest.time) > Date.parse(failure.time))
      this.#last = reportOf(newest);
  }

  async #run(
    group: FailoverGroup,
    nodes: ReadonlyMap<string, GroupNode>,
    secrets: Pick<SecretsPort, 'read'>,
  ): Promise<void> {
    const time = new Date(this.#clock.now()).toISOString();
    const terms = { group: group.metadata.name, nodes: nodes.values(), keep: group.spec.backup?.keep };
    let stored: Pick<BackupReport, 'id'> = {};
    const onStored = (id: string): void => {
      stored = { id };
    };
    try {
      const made = await inStore({ group, secrets }, (store) => takeBackup({ ...terms, store, onStored }));
      this.#last = reportOf({ ...made, time });
    } catch (cause) {
      this.#last = { time, ...stored, problem: cause instanceof Error ? cause.message : 'It failed.' };
    }
  }
}
