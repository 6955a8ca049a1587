import type { Status } from '../../../../crd/status.ts';
import type { Action, Outcome } from '../../../../reconcilers/action.ts';
import { releaseNode } from '../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { eventsOf, type GroupEvent } from '../../../../reconcilers/report/events.ts';
import type { ControllerEvent } from '../../../loop/controller.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { KubernetesStore } from '../kubernetes-store.ts';
import type { EventRecorder } from './event-recorder.ts';

type Groups = Pick<KubernetesStore, 'uid'>;

/** The last reported state of one group, so that only changes become events. */
interface Told {
  uid: string;
  /** Status as it was last on record. */
  status: Status | undefined;
  /** The last write of status may or may not have taken effect. */
  doubtful: boolean;
  /** Actions that keep failing, each with its reason. */
  readonly failing: Map<string, string>;
  /** The problem that keeps the document from being used. */
  problem: string;
}

/** Reasons that are not reported: the controller was deposed, or its status was outdated. The next look settles both. */
const noNews: readonly string[] = [Reason.NotLeading, 'Conflict'];

/**
 * Writes the Events of the groups: the controller's work, as far as operators want to read about it. Most follow from a
 * recorded change of status, so that only the replica that recorded it reports it. Each term of leading has a new object.
 */
export class GroupEvents {
  readonly #recorder: Pick<EventRecorder, 'record'>;
  readonly #groups: Groups;
  readonly #told = new Map<string, Told>();

  constructor(recorder: Pick<EventRecorder, 'record'>, groups: Groups) {
    this.#recorder = recorder;
    this.#groups = groups;
  }

  note(event: ControllerEvent): void {
    const told = this.#of(event.key);
    for (const news of this.#newsIn(event, told)) this.#record(event.key, told, news);
    if (event.kind === 'gone' || event.kind === 'retired') this.#told.delete(event.key);
  }

  /** Reports news from another part of the controller, which must not repeat itself. */
  tell(key: string, news: GroupEvent): void {
    this.#record(key, this.#of(key), news);
  }

  #newsIn(event: ControllerEvent, told: Told): readonly GroupEvent[] {
    switch (event.kind) {
      case 'decided': {
        const recorded = event.situation.status;
        const news = told.doubtful && told.status !== undefined ? eventsOf(told.status, recorded) : [];
        told.status = recorded;
        told.doubtful = false;
        if (event.situation.problem === undefined) told.problem = '';
        return unsaid(news, told);
      }
      case 'acted':
        return [...recordedNews(event, told), ...failureNews(event, told)];
      case 'problem':
        return problemNews(Reason.SpecInvalid, event.message, told);
      case 'notClaimed':
        return problemNews(Reason.StoreUnavailable, event.message, told);
      case 'fault':
        return event.cause instanceof UnderstudyError
          ? problemNews(Reason.Unconnected, event.cause.message, told)
          : [];
      case 'retired':
        return event.unreached.length === 0 ? [] : [leftBehind(event.key, event.unreached)];
      case 'leftOut':
        return leftOutNews(event, told);
      case 'lost':
      case 'snapshot':
      case 'demoting':
      case 'waiting':
      case 'promoted':
      case 'gone':
        return [];
    }
  }

  #record(key: string, { uid }: Told, news: GroupEvent): void {
    const [namespace, name] = key.split('/');
    // An Event needs the uid, and a group that was never seen in the cluster has none.
    if (namespace === undefined || name === undefined || uid === '') return;
    this.#recorder.record({ namespace, name, uid }, news);
  }

  /** A group that is gone from the store keeps its last uid here. */
  #of(key: string): Told {
    let told = this.#told.get(key);
    if (told === undefined) {
      told = { uid: '', status: undefined, doubtful: false, failing: new Map(), problem: '' };
      this.#told.set(key, told);
    }
    told.uid = this.#groups.uid(key) ?? told.uid;
    return told;
  }
}

type Acted = { readonly action: Action; readonly outcome: Outcome };

function recordedNews({ action, outcome }: Acted, told: Told): readonly GroupEvent[] {
  if (action.kind !== 'record') return [];
  told.doubtful = outcome.kind === 'unknown';
  if (outcome.kind !== 'done') return [];
  const news = eventsOf(told.status ?? {}, action.status);
  told.status = action.status;
  return unsaid(news, told);
}

/** The news without the problem that was already reported for an invalid document. */
function unsaid(news: readonly GroupEvent[], told: Told): readonly GroupEvent[] {
  return news.filter(({ message }) => message !== told.problem);
}

/** A failure is reported when it begins and when it changes. */
function failureNews({ action, outcome }: Acted, { failing }: Told): readonly GroupEvent[] {
  const what = describe(action);
  if (outcome.kind === 'done') {
    failing.delete(what);
    failing.delete(after(what));
    return [];
  }
  const { reason, message } = outcome;
  if (noNews.includes(reason) || failing.get(what) === reason) return [];
  failing.set(what, reason);
  const how = outcome.kind === 'refused' ? 'was refused' : 'has an unknown outcome';
  return [{ type: 'Warning', reason, message: `${what} ${how}: ${message}` }];
}

const after = (what: string): string => `after ${what}`;

/** Planned actions wait because an earlier one was not done. Reported when that begins, and when the list changes. */
function leftOutNews(
  { actions, after: failed, outcome }: Extract<ControllerEvent, { kind: 'leftOut' }>,
  { failing }: Told,
): readonly GroupEvent[] {
  const what = describe(failed);
  const waiting = actions.map(describe).join(', ');
  if (outcome.kind === 'done' || noNews.includes(outcome.reason)) return [];
  if (failing.get(after(what)) === waiting) return [];
  failing.set(after(what), waiting);
  const message = `Not done: ${waiting}. ${what} has to come first, and failed.`;
  return [{ type: 'Warning', reason: outcome.reason, message }];
}

function problemNews(reason: Reason, message: string, told: Told): readonly GroupEvent[] {
  if (told.problem === message) return [];
  told.problem = message;
  return [{ type: 'Warning', reason, message }];
}

function describe(action: Action): string {
  if (action.kind === 'record') return 'Recording status';
  if (action.kind === 'handOver') return `handOver from ${action.from} to ${action.to}`;
  return `${action.kind} on ${action.node}`;
}

function leftBehind(key: string, unreached: readonly string[]): GroupEvent {
  const message = `Deleted, but ${unreached.join(', ')} could not be reached, so the lease there was not removed. It may stop the programs and make Redis refuse writes. Once the node is back, run there as root: ${releaseNode(key)}`;
  return { type: 'Warning', reason: Reason.LeasesLeftBehind, message };
}
