import { setImmediate as nextTurn } from 'node:timers/promises';
import { newReplyKeys, unseal } from '../../../controller/loop/tasks/sealed-reply.ts';
import { TaskRunner } from '../../../controller/loop/tasks/task-runner.ts';
import {
  drillAnnotation,
  newPasswordAnnotation,
  restoreAnnotation,
  rolloutAnnotation,
} from '../../../crd/annotations.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { formatPasswordRequest } from '../../../crd/requests/password-request.ts';
import { type Task, taskAnnotationPrefix } from '../../../crd/requests/task-request.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { jobKey, type RestoreJob } from '../../../reconcilers/facts/replication/restoring.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { RolloutStage } from '../rollout/rollout-stage.ts';

/** What status shows of one request. */
export type Fate =
  'waits' | 'runs' | 'succeeded' | { readonly refused: string } | { readonly failed: string };

export type Kind =
  'restore' | 'drill' | 'rollout' | 'password' | 'switchover' | 'scheduledBackup' | Task['kind'];

/** How long a task, a scheduled backup and each background job of a restore take. */
const workMs = 10_000;
const { replyKey, privateKey } = newReplyKeys();

/** A simulated group that can carry out every kind of request, with the production pass and task runner. */
export class RequestStage {
  readonly group: SimGroup;
  readonly #stage: RolloutStage;
  readonly #runner: TaskRunner;
  readonly #tasks: { readonly endsAt: number; readonly end: (value: unknown) => void }[] = [];
  #backupAt = Number.NEGATIVE_INFINITY;
  #requests = 0;
  readonly #ending = new AbortController();

  private constructor(stage: RolloutStage) {
    const { group } = stage;
    const { world, programs } = group;
    this.#stage = stage;
    this.group = group;
    group.programs = () => ({
      ...programs(),
      ...this.#restoreJob(),
      ...(world.now < this.#backupAt + workMs ? { backupSince: isoTime(this.#backupAt) } : {}),
    });
    this.#runner = new TaskRunner({
      clock: { now: () => world.now },
      store: {
        get: (key) => {
          const document = { metadata: { annotations: group.annotations } } as FailoverGroup;
          return { key, group: document, status: group.status, version: '' };
        },
        writeStatus: async (_key, status) => {
          group.status = structuredClone(status);
          return { kind: 'done' };
        },
      },
      perform: () => new Promise((end) => this.#tasks.push({ endsAt: world.now + workMs, end })),
      signalOf: () => this.#ending.signal,
      onEnd: () => undefined,
      onFault: (_key, cause) => {
        throw cause;
      },
    });
  }

  static async start(): Promise<RequestStage> {
    const stage = await RolloutStage.start();
    const { group } = stage;
    for (const node of ['a', 'b']) stage.deploy(node, 'ready', 2_000);
    const auth = { passwordFrom: { env: 'PASSWORD' }, keepFormerSeconds: 0 };
    group.edit({
      redis: { ...group.spec.redis, auth },
      switchover: { ...group.spec.switchover, trialSeconds: 8 },
    });
    await stage.seconds(2);
    return new RequestStage(stage);
  }

  /** One pass, and then the tasks, as in the controller. */
  async pass(): Promise<void> {
    let passes = 0;
    await this.#stage.until(() => passes++ > 0);
    for (const { endsAt, end } of this.#tasks) if (endsAt <= this.group.world.now) end('done');
    await nextTurn();
    await this.#runner.sync('sim');
  }

  async until(isMet: () => boolean): Promise<void> {
    for (let passes = 0; !isMet(); passes += 1) {
      if (passes > 600) throw new Error(`timed out: ${JSON.stringify(this.group.status.conditions?.[0])}`);
      await this.pass();
    }
  }

  stop(): void {
    this.#ending.abort();
  }

  /** Submits a request, and returns a function that reads its fate. */
  submit(kind: Kind): () => Fate {
    this.#requests += 1;
    const time = isoTime(this.group.world.now + this.#requests);
    switch (kind) {
      case 'restore':
        return this.#restore(time);
      case 'drill':
        return this.#recorded('drills', drillAnnotation, `switchover ${time}`);
      case 'rollout':
        return this.#recorded('rollouts', rolloutAnnotation, time);
      case 'password':
        return this.#password(time);
      case 'switchover':
        return this.#switchover();
      case 'scheduledBackup':
        this.#backupAt = this.group.world.now;
        return () => {
          if (this.group.status.backups?.open !== undefined) return 'runs';
          return this.group.world.now < this.#backupAt + workMs ? 'waits' : 'succeeded';
        };
      default:
        return this.#task(kind, time);
    }
  }

  #recorded(field: 'drills' | 'rollouts', annotation: string, request: string): () => Fate {
    this.group.annotations[annotation] = request;
    return () => {
      const { open, last, refused } = this.group.status[field] ?? {};
      if (refused?.request === request) return { refused: refused.message };
      if (last?.request !== request) return open?.request === request ? 'runs' : 'waits';
      return ['Passed', 'Completed'].includes(last.outcome) ? 'succeeded' : { failed: last.outcome };
    };
  }

  #restore(time: string): () => Fate {
    this.group.annotations[restoreAnnotation] = JSON.stringify({ time, backup: 'latest' });
    return () => {
      const { open, last, refused } = this.group.status.restores ?? {};
      if (refused?.request === time) return { refused: refused.message };
      if (last?.request !== time) return open?.request === time ? 'runs' : 'waits';
      if (last.failure === undefined) return 'succeeded';
      const { kind, message } = last.failure;
      return kind === 'Refused' ? { refused: message } : { failed: message };
    };
  }

  #password(time: string): () => Fate {
    const hash = String(this.#requests).repeat(64);
    const request = { hash, at: Date.parse(time), isCancelled: false };
    this.group.annotations[newPasswordAnnotation] = formatPasswordRequest(request);
    return () => {
      const known = this.group.status.newPassword;
      if (known?.hash !== hash) return 'waits';
      if (known.step === 'Removed') return { refused: known.message ?? '' };
      return known.step === 'Added' ? 'succeeded' : 'runs';
    };
  }

  #switchover(): () => Fate {
    this.group.edit({ primary: 'b' });
    return () => {
      const { transition, currentPrimary, lastRequestedPrimary } = this.group.status;
      if (transition?.cause === 'Requested') return 'runs';
      return currentPrimary === 'b' && lastRequestedPrimary === 'b' ? 'succeeded' : 'waits';
    };
  }

  #task(kind: Task['kind'], time: string): () => Fate {
    const id = `task${this.#requests}`;
    this.group.annotations[taskAnnotationPrefix + id] = JSON.stringify({ kind, time, replyKey });
    return () => {
      const entry = this.group.status.tasks?.find((one) => one.id === id);
      if (entry?.result === undefined) return entry === undefined ? 'waits' : 'runs';
      const reply = unseal(entry.result, privateKey);
      return 'code' in reply ? { refused: reply.message } : 'succeeded';
    };
  }

  /** The backup is served by a server outside the group. */
  #restoreJob(): { restoreJob?: RestoreJob } {
    const { world, status } = this.group;
    const open = status.restores?.open;
    if (open === undefined || world.now < Date.parse(open.stepTime) + workMs) return {};
    const key = jobKey(open);
    if (open.step !== 'Load')
      return { restoreJob: { key, backup: { id: open.step, memoryBytes: 0 }, ahead: 'Ahead' } };
    const feed = world.redis.get('feed') ?? world.addFeed('feed');
    const replicationId = feed.data.segment.id;
    return { restoreJob: { key, feed: { host: 'feed', port: 6379, replicationId } } };
  }
}
