/** Decides when a group's refused SSH logins are tried again ahead of their backoff (login-backoff.ts). */
import { isOwnAnnotation } from '../../../crd/annotations.ts';
import { taskAnnotationPrefix } from '../../../crd/requests/task-request.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { LoginBackoffs } from '../../ports/secrets.ts';
import type { StoredGroup } from '../../ports/store.ts';

/** The pause (ms) between logins while an outage may wait for one. A ban is the lesser harm then. */
const outageRetryMs = 40_000;

export class LoginRetries {
  readonly #backoffs: LoginBackoffs | undefined;
  #last: StoredGroup;
  #mayWaitForLogin = false;

  constructor(backoffs: LoginBackoffs | undefined, first: StoredGroup) {
    this.#backoffs = backoffs;
    this.#last = first;
  }

  /** Call it before each pass. A fence is left out of a change of primary, since a power-off has its own attempt. */
  note(stored: StoredGroup): void {
    const [last, { nodes, backup }] = [this.#last, stored.group.spec];
    this.#last = stored;
    const isAct = hasPersonActed(last, stored);
    const isDue = isAct || last.status.epoch !== stored.status.epoch;
    if (!isDue && !this.#mayWaitForLogin) return;
    const others = isAct ? [...nodes.map(({ fence }) => fence?.ssh), backup?.to.ssh] : [];
    for (const target of [...nodes.map(({ ssh }) => ssh), ...others])
      if (target) this.#backoffs?.get(`${target.host}:${target.port}`)?.allowRetry(isDue ? 0 : outageRetryMs);
  }

  noteDecision(decision: Decision): void {
    this.#mayWaitForLogin = mayWaitForLogin(decision);
  }
}

/** True after an edit of the spec, or a command's new request. The withdrawal of a request does not count. */
function hasPersonActed({ group: before }: StoredGroup, { group }: StoredGroup): boolean {
  const isNewRequest = ([name, value]: [string, string]): boolean =>
    (isOwnAnnotation(name) || name.startsWith(taskAnnotationPrefix)) &&
    before.metadata.annotations?.[name] !== value;
  const { generation, annotations = {} } = group.metadata;
  return generation !== before.metadata.generation || Object.entries(annotations).some(isNewRequest);
}

/** True during an outage, unless it is the programs' own: the primary works, and its host may start them. */
function mayWaitForLogin({ status, verdict, plan, memory }: Decision): boolean {
  const { outage, currentPrimary = '' } = status;
  if (outage === undefined || outage.endTime !== undefined) return false;
  const isPrimaryWorking = verdict.settled && verdict.analysis?.reason !== Reason.PrimaryDiskFailing;
  const needsProof = plan.unitsBlocked?.reason === Reason.UnitsNotProvedStopped;
  return needsProof || !isPrimaryWorking || memory.nodes[currentPrimary]?.hostAnswers !== true;
}
