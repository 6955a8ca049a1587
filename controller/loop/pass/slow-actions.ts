import { type Action, type Outcome, unknown } from '../../../reconcilers/action.ts';
import type { Timers } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';

export interface StartedAction {
  readonly action: Action;
  readonly epoch: number;
  readonly begunAt: number;
}

export interface FinishedAction extends StartedAction {
  readonly outcome: Outcome;
}

/**
 * Keeps a slow host, fence or store from blocking the loop. An action that waits too long for a call is
 * suspended, and its pass ends. Only that call stays in flight. The action continues inside a later pass, so
 * two actions never talk to Redis at once. If a newer epoch has begun by then, the action is dropped.
 */
export class SlowActions {
  readonly #timers: Timers;
  readonly #onReady: () => void;
  readonly #nodes = new WeakMap<GroupNode, GroupNode>();
  #suspended: readonly Run[] = [];
  #running: Run | undefined;

  /** `onReady`: the call of a suspended action has returned. */
  constructor(timers: Timers, onReady: () => void) {
    this.#timers = timers;
    this.#onReady = onReady;
  }

  /** A write of status is in flight. */
  get isRecording(): boolean {
    return this.#suspended.some(({ begun }) => begun.action.kind === 'record');
  }

  /** Wraps the nodes so that an action can be suspended in any call to a host or a fence. */
  suspendable(nodes: ReadonlyMap<string, GroupNode>): ReadonlyMap<string, GroupNode> {
    return new Map([...nodes].map(([name, node]) => [name, this.#nodes.get(node) ?? this.#wrapNode(node)]));
  }

  /** Lets the running action be suspended while it waits for this call. */
  wait<T>(call: Promise<T>): Promise<T> {
    return this.#running?.wait(call) ?? call;
  }

  /** Runs an action. Resolves with undefined if it was suspended, after `timeoutMs` or by `interrupt`. */
  run(begun: StartedAction, timeoutMs: number, work: () => Promise<Outcome>): Promise<Outcome | undefined> {
    return this.#runTurn(new Run(begun, work, this.#onReady), timeoutMs);
  }

  /** Suspends the running action in its current or next call, because a node needs a probe now. */
  interrupt(): void {
    this.#running?.suspend();
  }

  /** Continues the actions whose calls have returned, up to their next slow call. `epoch` is the one on record. */
  async resume(epoch: number): Promise<readonly FinishedAction[]> {
    const ready = this.#suspended.filter(({ isReady }) => isReady);
    this.#suspended = this.#suspended.filter((job) => !ready.includes(job));
    const finished: FinishedAction[] = [];
    for (const job of ready) {
      const outcome = job.begun.epoch < epoch ? superseded : await this.#runTurn(job, 0);
      if (outcome !== undefined) finished.push({ ...job.begun, outcome });
    }
    return finished;
  }

  /** The suspended actions that can still continue under this epoch. */
  under(epoch: number): readonly Action[] {
    const isCurrent = ({ begun }: Run): boolean => begun.epoch >= epoch || begun.action.kind === 'record';
    return this.#suspended.filter(isCurrent).map(({ begun }) => begun.action);
  }

  async #runTurn(job: Run, timeoutMs: number): Promise<Outcome | undefined> {
    this.#running = job;
    const cancelTimer = this.#timers.after(Math.max(0, timeoutMs), () => job.suspend());
    try {
      const outcome = await job.turn();
      if (outcome === undefined) this.#suspended = [...this.#suspended, job];
      return outcome;
    } finally {
      cancelTimer();
      this.#running = undefined;
    }
  }

  #wrapNode(node: GroupNode): GroupNode {
    const { host, fence } = node;
    const wrapped = {
      ...node,
      ...(host === undefined ? {} : { host: this.#wrapPort(host) }),
      ...(fence === undefined ? {} : { fence: this.#wrapPort(fence) }),
    };
    this.#nodes.set(node, wrapped);
    return wrapped;
  }

  /**
   * Routes every async method through `wait`, also on returned ports. A proxy, so that no new method can be forgotten.
   */
  #wrapPort<Port extends object>(port: Port): Port {
    const wrapResult = (result: unknown): unknown => {
      if (result instanceof Promise) return this.wait(result);
      return typeof result === 'object' && result !== null ? this.#wrapPort(result) : result;
    };
    return new Proxy(port, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name);
        return typeof member === 'function'
          ? (...args: unknown[]) => wrapResult(member.apply(target, args))
          : member;
      },
    });
  }
}

const superseded = unknown('A newer epoch began while it waited for an answer.');

/**
 * Runs one action as a coroutine. A turn lasts until it finishes or is suspended; a late reply waits for the next turn.
 */
class Run {
  readonly begun: StartedAction;
  readonly #work: () => Promise<Outcome>;
  readonly #onReady: () => void;
  #outcome: Promise<Outcome> | undefined;
  #pendingCalls = 0;
  #mustSuspend = false;
  /** undefined between turns. */
  #endTurn: (() => void) | undefined;
  #continuations: (() => void)[] = [];

  constructor(begun: StartedAction, work: () => Promise<Outcome>, onReady: () => void) {
    this.begun = begun;
    this.#work = work;
    this.#onReady = onReady;
  }

  get isReady(): boolean {
    return this.#pendingCalls === 0;
  }

  /** Starts or continues the action. Resolves with undefined if it is suspended before it finishes. */
  turn(): Promise<Outcome | undefined> {
    this.#mustSuspend = false;
    const ended = new Promise<undefined>((resolve) => {
      this.#endTurn = () => resolve(undefined);
    });
    for (const resume of this.#continuations.splice(0)) resume();
    this.#outcome ??= this.#work();
    return Promise.race([this.#outcome, ended]);
  }

  suspend(): void {
    this.#mustSuspend = true;
    if (this.#pendingCalls === 0) return;
    this.#endTurn?.();
    this.#endTurn = undefined;
  }

  async wait<T>(call: Promise<T>): Promise<T> {
    this.#pendingCalls += 1;
    if (this.#mustSuspend) this.suspend();
    try {
      return await call;
    } finally {
      this.#pendingCalls -= 1;
      if (this.#endTurn === undefined) await this.#nextTurn();
    }
  }

  #nextTurn(): Promise<void> {
    const turn = new Promise<void>((resolve) => this.#continuations.push(resolve));
    if (this.isReady) this.#onReady();
    return turn;
  }
}
