import type { BackupResult } from '../../adapters/backup/manual-backup.ts';
import type { DecisionHistory } from '../../ports/kept-decisions.ts';
import type { Masker } from '../../ports/secret.ts';
import type { SpecSource, StorePort } from '../../ports/store.ts';
import type { PerformTask } from '../../ports/task.ts';
import { TaskRunner } from '../tasks/task-runner.ts';
import type { ConnectedGroups, ConnectOptions } from './connected-groups.ts';
import type { DecisionLog } from './decision-log.ts';

interface TaskOptions extends Pick<ConnectOptions, 'clock' | 'secrets'> {
  readonly store: Pick<StorePort, 'get' | 'writeStatus'>;
  readonly performTask?: PerformTask | undefined;
  readonly specSource?: SpecSource | undefined;
  readonly decisions: DecisionLog;
  readonly masker?: Masker | undefined;
  readonly emit: (event: { kind: 'fault'; key: string; cause: unknown }) => void;
}

/** Creates the runner of the tasks that CLI commands request, such as `doctor`. `onEnd` queues a pass of the group. */
export function taskRunnerFor(
  { store, clock, secrets, performTask, specSource, decisions, masker, emit }: TaskOptions,
  groups: ConnectedGroups,
  onEnd: (key: string) => void,
): TaskRunner | undefined {
  if (performTask === undefined || secrets === undefined) return undefined;
  return new TaskRunner({
    store,
    clock,
    onEnd,
    signalOf: (key) => groups.signalOf(key),
    onFault: (key, cause) => emit({ kind: 'fault', key, cause }),
    perform: (task, { key, group, status, commandOptions }, control) => {
      if (task.kind === 'sync' && specSource !== undefined) return specSource.sync(task);
      // `doctor` shows the stored status, so trigger a pass with a full probe to refresh it.
      if (task.kind === 'doctor') {
        groups.get(key)?.observer.forget();
        onEnd(key);
      }
      const latestStatus = () => store.get(key)?.status;
      const history = (): DecisionHistory => {
        const kept = decisions.of(key);
        const planned = kept.at(-1)?.decided.actions ?? [];
        return { kept, backedOff: groups.get(key)?.failing.backedOff(planned, clock.now()) ?? [] };
      };
      const work = (): Promise<unknown> =>
        performTask(task, {
          group,
          status,
          latestStatus,
          history,
          masker,
          commandOptions,
          secrets,
          loads: groups.loads,
          runBy: 'controller',
          ...control,
        });
      // `dismiss` deletes preserved snapshots, so reread the list of those that the controller stores (`pulled`).
      if (task.kind === 'dismiss')
        return work().finally(() => {
          for (const { pulled } of groups.get(key)?.nodes.values() ?? []) void pulled?.refresh?.();
        });
      // A manual backup goes through the poller of the scheduled ones, so that it queues with them.
      const backups = task.kind === 'backup' ? groups.get(key)?.pollers.backups : undefined;
      return backups?.manual(work as () => Promise<BackupResult>) ?? work();
    },
  });
}
