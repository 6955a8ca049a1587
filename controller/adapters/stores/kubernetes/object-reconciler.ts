import type PQueue from 'p-queue';
import { backoffMs } from '../../../../reconcilers/backoff.ts';
import type { Leadership } from '../../leadership/leadership.ts';
import { Deadline } from '../../time/deadline.ts';
import { ApiFault, unlessNotFound } from './api-fault.ts';
import { belongsTo, epochOn, isOrphan, type OwnedObject } from './endpoints/endpoint-objects.ts';
import { type ApiCall, type KubeAccess, type KubeObject, PatchType } from './kube-access.ts';
import { patchFor } from './object-patch.ts';

/** The desired state of one object of the group with this `uid`. An undefined `object` must not exist. */
export interface Desired {
  readonly uid: string;
  readonly object: OwnedObject | undefined;
  /**
   * Set while the group's Services are off. An object without an owner is then kept: somebody may have taken it over.
   */
  readonly sparesOrphan?: boolean;
}

export type ObjectEvent =
  | { readonly kind: 'written'; readonly method: string }
  /** An object that is not the group's has this name. It is left alone. */
  | { readonly kind: 'taken' }
  /** The object was written under a higher epoch than ours. */
  | { readonly kind: 'newer'; readonly epoch: number }
  /** The server refuses the request, or keeps failing on it. */
  | { readonly kind: 'refused'; readonly fault: ApiFault }
  /** The object is in its desired state. */
  | { readonly kind: 'well' };

export interface ReconcilerOptions {
  readonly access: Pick<KubeAccess, 'call'>;
  readonly leadership: Leadership;
  /** Limits the writes that are not urgent. */
  readonly queue: PQueue;
  readonly path: string;
  readonly emit: (event: ObjectEvent) => void;
}

/** Timeout of a first attempt (ms). No request is sent with less time left on the lease. */
const callMs = 2_000;
/** The timeout doubles with each failure, up to this (ms): an admission webhook may take 30 s. */
const maxCallMs = 32_000;
/** A slow write leaves its place in the queue after this long (ms), so that it delays no other namespace. */
const slotMs = 500;
const firstBackoffMs = 50;
const maxBackoffMs = 5_000;
/** How long (ms) to wait after a change by somebody else, so that the watch catches up with our own writes. */
const settleMs = 100;
/** How long (ms) to wait before the next try when too little time is left on the lease. */
const leaseRetryMs = 1_000;
/** After this many conflicts in a row the write waits for a later try. */
const maxConflicts = 5;
/** A server error or timeout is reported after this many failures in a row. A broken admission webhook causes both. */
const maxFailures = 6;

/**
 * Reconciles one Service or EndpointSlice: creates, patches or deletes it if it differs from the desired state. Writes
 * are conditional on the resourceVersion, never replace a higher epoch, and need time left on the leader's Lease.
 */
export class ObjectReconciler {
  readonly #options: ReconcilerOptions;
  #live: KubeObject | undefined;
  #desired: Desired | undefined;
  #busy = false;
  /** Starts the queued work immediately. */
  #begin: (() => void) | undefined;
  /** Set if another reconcile was requested while one was running. */
  #rerun: { readonly urgent: boolean } | undefined;
  #failures = 0;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(options: ReconcilerOptions, live: KubeObject | undefined) {
    this.#options = options;
    this.#live = live;
  }

  /** Sets the desired state, and reconciles. An urgent write skips the queue. */
  want(desired: Desired, urgent = false): void {
    this.#desired = desired;
    this.#reconcile(urgent);
  }

  /** Records the object as the watch reports it, and schedules a comparison. */
  saw(live: KubeObject | undefined): void {
    this.#live = live;
    if (this.#busy) return;
    this.#requeue(settleMs);
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #requeue(ms: number): void {
    clearTimeout(this.#timer);
    if (this.#stopped) return;
    this.#timer = setTimeout(() => this.#reconcile(false), ms);
    this.#timer.unref();
  }

  #reconcile(urgent: boolean): void {
    if (this.#stopped) return;
    if (this.#busy) {
      // If the work is still queued, an urgent request starts it now, with the newest desired state.
      // Otherwise run again.
      if (urgent && this.#begin !== undefined) this.#begin();
      else this.#rerun = { urgent: urgent || this.#rerun?.urgent === true };
      return;
    }
    clearTimeout(this.#timer);
    if (this.#desired === undefined) return;
    if (!this.#isNameTaken() && this.#nextCall(this.#desired) === undefined) {
      // Report only while leading: a deposed leader would report every object as written under a higher epoch.
      if (this.#hasLeaseTime()) this.#options.emit(this.#stateEvent());
      return;
    }
    this.#busy = true;
    let running: Promise<void> | undefined;
    const begin = (): Promise<void> => {
      if (running !== undefined) return running;
      this.#begin = undefined;
      running = this.#work().then(() => this.#finishWork());
      return running;
    };
    this.#begin = () => void begin();
    if (urgent) void begin();
    else void this.#options.queue.add(() => new Deadline(slotMs).ignoreStalls().race(begin(), undefined));
  }

  #finishWork(): void {
    this.#busy = false;
    const rerun = this.#rerun;
    this.#rerun = undefined;
    if (rerun !== undefined) this.#reconcile(rerun.urgent);
  }

  /** Writes until the object is as desired. Never rejects: a fault schedules a retry. */
  async #work(): Promise<void> {
    const { emit } = this.#options;
    try {
      if (this.#isNameTaken()) await this.#read();
      for (let conflicts = 0; conflicts < maxConflicts; conflicts += 1) {
        const call = this.#desired === undefined ? undefined : this.#nextCall(this.#desired);
        if (call === undefined || this.#stopped) break;
        // If the Lease is not renewed, the next leader writes the object.
        if (!this.#hasLeaseTime()) return this.#requeue(leaseRetryMs);
        if (!(await this.#send(call))) await this.#read();
      }
      this.#failures = 0;
      emit(this.#stateEvent());
      // Somebody else has the name, or keeps writing the object.
      if (this.#isNameTaken() || (this.#desired && this.#nextCall(this.#desired)))
        this.#requeue(maxBackoffMs);
    } catch (cause) {
      const fault = cause instanceof ApiFault ? cause : new ApiFault('Unknown', 'unexpected', { cause });
      this.#failures += 1;
      const isLasting = fault.code === 'Unknown' && this.#failures >= maxFailures;
      if (isLasting || fault.code === 'Invalid' || fault.code === 'Forbidden')
        emit({ kind: 'refused', fault });
      this.#requeue(backoffMs(this.#failures, firstBackoffMs, maxBackoffMs));
    }
  }

  #hasLeaseTime(): boolean {
    return this.#options.leadership.leftMs() >= callMs;
  }

  /**
   * Returns the write that is needed. undefined: the object is up to date, has another owner, or has a higher epoch.
   */
  #nextCall({ uid, object, sparesOrphan }: Desired): ApiCall | undefined {
    const { path } = this.#options;
    const live = this.#live;
    if (live === undefined) {
      if (object === undefined) return undefined;
      return { method: 'POST', path: path.slice(0, path.lastIndexOf('/')), body: object.body };
    }
    if (isOrphan(live) ? sparesOrphan : !belongsTo(live, uid)) return undefined;
    const { resourceVersion } = live.metadata;
    if (object === undefined) {
      const preconditions = { uid: live.metadata.uid, resourceVersion };
      return { method: 'DELETE', path, body: { apiVersion: 'v1', kind: 'DeleteOptions', preconditions } };
    }
    if (newerEpochOn(object, live) !== undefined) return undefined;
    const patch = patchFor(live, object) as { metadata?: object } | undefined;
    if (patch === undefined) return undefined;
    const body = { ...patch, metadata: { ...patch.metadata, resourceVersion } };
    return { method: 'PATCH', path, patch: PatchType.Merge, body };
  }

  /** Whether another owner's object has the name. Our mirrors may not show that object. */
  #isNameTaken(): boolean {
    if (this.#desired?.object === undefined || this.#live === undefined) return false;
    return !belongsTo(this.#live, this.#desired.uid) && !isOrphan(this.#live);
  }

  #stateEvent(): ObjectEvent {
    if (this.#isNameTaken()) return { kind: 'taken' };
    const object = this.#desired?.object;
    const live = this.#live;
    if (object === undefined || live === undefined) return { kind: 'well' };
    const epoch = newerEpochOn(object, live);
    // The same content under a higher epoch is right.
    if (epoch === undefined || patchFor(live, object) === undefined) return { kind: 'well' };
    return { kind: 'newer', epoch };
  }

  /** Sends the write. Returns false if the object has changed or gone since it was compared. */
  async #send(call: ApiCall): Promise<boolean> {
    try {
      const timeoutMs = backoffMs(this.#failures + 1, callMs, maxCallMs);
      const answer = await this.#options.access.call({ ...call, timeoutMs });
      this.#live = call.method === 'DELETE' ? undefined : answer;
      this.#options.emit({ kind: 'written', method: call.method });
      return true;
    } catch (cause) {
      if (cause instanceof ApiFault && (cause.code === 'Conflict' || cause.code === 'NotFound')) return false;
      throw cause;
    }
  }

  async #read(): Promise<void> {
    const { access, path } = this.#options;
    this.#live = await access.call({ method: 'GET', path, timeoutMs: callMs }).catch(unlessNotFound);
  }
}

/**
 * The higher epoch that the live object was written under, or nothing. An orphan's epoch is that of an earlier group.
 */
function newerEpochOn({ epoch }: OwnedObject, live: KubeObject): number | undefined {
  const liveEpoch = isOrphan(live) ? undefined : epochOn(live);
  return epoch !== undefined && liveEpoch !== undefined && liveEpoch > epoch ? liveEpoch : undefined;
}
