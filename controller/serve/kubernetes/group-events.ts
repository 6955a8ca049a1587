import { releaseNode } from '../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { KubeEvent } from '../../adapters/stores/kubernetes/events/event-object.ts';
import type { EventRecorder } from '../../adapters/stores/kubernetes/events/event-recorder.ts';
import type { KubernetesStore } from '../../adapters/stores/kubernetes/kubernetes-store.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

type Groups = Pick<KubernetesStore, 'uid'>;

interface Reported {
  uid: string;
  /** The last reported problem that keeps the document from being used. */
  problem: string;
}

/** Reasons that get no Kubernetes Event: they would use up the object's burst limit before a failover has ended. */
const timelineOnly: readonly string[] = [
  Reason.ActionDone,
  Reason.FindingEnded,
  Reason.ControllerStarted,
  Reason.SpecChanged,
];

/**
 * Writes Kubernetes Events for timeline entries, and for problems that may never reach status. One instance per term.
 */
export class GroupEvents {
  readonly #recorder: Pick<EventRecorder, 'record'>;
  readonly #groups: Groups;
  readonly #reported = new Map<string, Reported>();

  constructor(recorder: Pick<EventRecorder, 'record'>, groups: Groups) {
    this.#recorder = recorder;
    this.#groups = groups;
  }

  note(event: ControllerEvent): void {
    const kubeEvent = kubeEventOf(event, this.#stateOf(event.key));
    if (kubeEvent !== undefined) this.emit(event.key, kubeEvent);
    if (event.kind === 'gone' || event.kind === 'retired') this.#reported.delete(event.key);
  }

  /** Records an Event. The caller must avoid duplicates. */
  emit(key: string, kubeEvent: KubeEvent): void {
    const { uid } = this.#stateOf(key);
    const [namespace, name] = key.split('/');
    // An Event needs the uid, and a group that was never seen in the cluster has none.
    if (namespace === undefined || name === undefined || uid === '') return;
    this.#recorder.record({ namespace, name, uid }, kubeEvent);
  }

  /** Returns what was reported for a group. It remembers the uid, which the store no longer has after a deletion. */
  #stateOf(key: string): Reported {
    const reported = this.#reported.getOrInsert(key, { uid: '', problem: '' });
    reported.uid = this.#groups.uid(key) ?? reported.uid;
    return reported;
  }
}

function kubeEventOf(event: ControllerEvent, reported: Reported): KubeEvent | undefined {
  switch (event.kind) {
    case 'event': {
      const { severity, reason, message } = event.event;
      if (reason === Reason.SpecInvalid || reason === Reason.Unconnected)
        return reportOnce(reason, message, reported);
      return timelineOnly.includes(reason)
        ? undefined
        : { type: severity === 'info' ? 'Normal' : 'Warning', reason, message };
    }
    case 'decided':
      if (event.situation.problem === undefined) reported.problem = '';
      return undefined;
    case 'problem':
      return reportOnce(Reason.SpecInvalid, event.message, reported);
    case 'notClaimed':
      return reportOnce(Reason.StoreUnavailable, event.message, reported);
    case 'fault':
      return event.cause instanceof UnderstudyError
        ? reportOnce(Reason.Unconnected, event.cause.message, reported)
        : undefined;
    case 'retired':
      return event.unreached.length === 0 ? undefined : leasesLeftEvent(event.key, event.unreached);
    default:
      return undefined;
  }
}

function reportOnce(reason: Reason, message: string, reported: Reported): KubeEvent | undefined {
  if (reported.problem === message) return undefined;
  reported.problem = message;
  return { type: 'Warning', reason, message };
}

function leasesLeftEvent(key: string, unreached: readonly string[]): KubeEvent {
  const message = `Deleted, but ${unreached.join(', ')} could not be reached, so the lease there was not removed. It may stop the programs and make Redis refuse writes. Once the node is back, run there as root: ${releaseNode(key)}`;
  return { type: 'Warning', reason: Reason.LeasesLeftBehind, message };
}
