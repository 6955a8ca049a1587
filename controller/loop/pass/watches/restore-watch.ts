import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Observation } from '../../../../reconcilers/facts/observation.ts';
import { jobKey, type RestoreJob } from '../../../../reconcilers/facts/replication/restoring.ts';
import { type RestoreWork, restoreEnded } from '../../../adapters/restore/restore-work.ts';
import { wordsOf } from '../../../ports/error-code.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { SecretsPort } from '../../../ports/secrets.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

/** Loaded on demand: most controllers never restore. */
export const storedBackups =
  (secrets: Pick<SecretsPort, 'read'> | undefined): RestoreWork =>
  async (job) => {
    if (secrets === undefined) throw new UnderstudyError('NotSupported', 'This controller has no backups.');
    const { runRestoreJob } = await import('../../../adapters/restore/restore-jobs.ts');
    return runRestoreJob({ ...job, secrets });
  };

/** Runs the background work of the recorded step, and stops it when the step changes. A new process starts it again. */
export class RestoreWatch {
  readonly #work: RestoreWork;
  readonly #onResult: () => void;
  #job: { readonly key: string; readonly abort: AbortController; result?: RestoreJob } | undefined;
  #restore: { readonly request: string; readonly abort: AbortController } | undefined;

  constructor(work: RestoreWork, onResult: () => void) {
    this.#work = work;
    this.#onResult = onResult;
  }

  take(
    group: FailoverGroup,
    status: Status,
    nodes: ReadonlyMap<string, GroupNode>,
  ): Pick<Observation, 'restoreJob'> {
    const restore = status.restores?.open;
    const key = restore && jobKey(restore);
    if (key === this.#job?.key)
      return this.#job?.result === undefined ? {} : { restoreJob: this.#job.result };
    if (restore?.request === this.#restore?.request) this.#job?.abort.abort();
    else this.close(restoreEnded);
    if (restore === undefined || key === undefined) return {};
    this.#restore ??= { request: restore.request, abort: new AbortController() };
    const lifetime = this.#restore.abort.signal;
    this.#job = { key, abort: new AbortController() };
    const job = this.#job;
    const { signal } = job.abort;
    const report = (result: Omit<RestoreJob, 'key'>): void => {
      job.result = { ...job.result, ...result, key };
      if (!signal.aborted) this.#onResult();
    };
    this.#work({ group, status, restore, nodes: [...nodes.values()], signal, lifetime, report }).catch(
      (cause: unknown) => {
        const isRefused =
          restore.step === 'Prepare' && cause instanceof UnderstudyError && cause.code === 'BadUsage';
        const message = wordsOf(cause);
        report({
          failure: { kind: isRefused ? 'Refused' : 'Failed', message, inStore: restore.step === 'Prepare' },
        });
      },
    );
    return {};
  }

  close(reason?: typeof restoreEnded): void {
    this.#job?.abort.abort();
    this.#restore?.abort.abort(reason);
    this.#job = undefined;
    this.#restore = undefined;
  }
}
