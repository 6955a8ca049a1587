import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Observation } from '../../../../reconcilers/facts/observation.ts';
import { jobKey, type RestoreJob } from '../../../../reconcilers/facts/replication/restoring.ts';
import { type RestoreWork, restoreEnded } from '../../../adapters/restore/restore-work.ts';
import { errorText } from '../../../ports/error-code.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { SecretsPort } from '../../../ports/secrets.ts';
import type { SerialQueue } from '../../../ports/task.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/**
 * Runs restore jobs against the group's backup store. Their code is loaded on demand: most controllers never restore.
 */
export const storedBackups =
  (
    secrets: Pick<SecretsPort, 'read'> | undefined,
    loads: SerialQueue,
    groupSignal?: AbortSignal,
  ): RestoreWork =>
  async (job) => {
    if (secrets === undefined) throw new UnderstudyError('NotSupported', 'This controller has no backups.');
    const { runRestoreJob } = await import('../../../adapters/restore/restore-jobs.ts');
    return runRestoreJob({ ...job, secrets, loads, groupSignal });
  };

/**
 * Runs the background work of a restore's current step, and cancels it when the step changes. A new process reruns it.
 */
export class RestorePoller implements Poller {
  readonly #work: RestoreWork;
  readonly #lifetime: Lifetime;
  #stepJob: Job<RestoreJob> | undefined;
  /** Runs nothing itself. Its signal aborts the work that spans several steps when the restore ends. */
  #restoreJob: Job<void> | undefined;
  #nodes: ReadonlyMap<string, GroupNode> = new Map();

  constructor(lifetime: Lifetime, work: RestoreWork) {
    this.#lifetime = lifetime;
    this.#work = work;
  }

  take({
    group,
    status,
    nodes,
  }: Pick<PassContext, 'group' | 'status' | 'nodes'>): Pick<Observation, 'restoreJob'> {
    // The restore command runs the jobs of a restore that it supplies, because only it can reach that backup.
    return this.runStep(group, status.restores?.open?.supplied ? {} : status, nodes);
  }

  /** Starts the job of the open restore's step unless it has begun, and returns its result so far. */
  runStep(
    group: FailoverGroup,
    status: Status,
    nodes: ReadonlyMap<string, GroupNode>,
  ): Pick<Observation, 'restoreJob'> {
    const restore = status.restores?.open;
    this.#nodes = nodes;
    if ((restore && jobKey(restore)) !== this.#stepJob?.subject) this.#stepJob?.cancel();
    if (restore?.request !== this.#restoreJob?.subject) {
      this.#restoreJob?.cancel(restoreEnded);
      this.#restoreJob = undefined;
    }
    if (restore === undefined) return {};
    if (this.#stepJob?.signal.aborted === false)
      return this.#stepJob.result ? { restoreJob: this.#stepJob.result } : {};
    this.#restoreJob ??= new Job(this.#lifetime, restore.request);
    this.#stepJob = new Job(this.#lifetime, jobKey(restore));
    const [step, lifetime] = [this.#stepJob, this.#restoreJob.signal];
    const report = (result: Omit<RestoreJob, 'key'>): void => {
      if (step.signal.aborted) return;
      step.result = { ...step.result, ...result, key: step.subject };
      // A reconnect may have cut a transfer from a host, so the step starts again.
      if (result.failure !== undefined && nodes !== this.#nodes) step.cancel();
      this.#lifetime.wake();
    };
    const liveNodes = [...nodes.values()].map((node) => liveNode(() => this.#nodes.get(node.name) ?? node));
    step.once(async (signal) => {
      try {
        await this.#work({ group, status, restore, nodes: liveNodes, signal, lifetime, report });
      } catch (cause) {
        const inStore = restore.step === 'Prepare';
        const isRefused = inStore && cause instanceof UnderstudyError && cause.code === 'BadUsage';
        report({ failure: { kind: isRefused ? 'Refused' : 'Failed', message: errorText(cause), inStore } });
      }
    });
    return {};
  }
}

/** Wraps a node so that `redis` and `snapshot` always use its current connection, even after a reconnect. */
function liveNode(current: () => GroupNode): GroupNode {
  const node = current();
  const { snapshot } = node;
  const get = (_: unknown, name: keyof GroupNode['redis']) => current().redis[name]?.bind(current().redis);
  return {
    ...node,
    redis: new Proxy<GroupNode['redis']>(node.redis, { get }),
    ...(snapshot && { snapshot: (range, signal) => (current().snapshot ?? snapshot)(range, signal) }),
  };
}
