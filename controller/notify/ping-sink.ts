import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import { conditionOf, isStandbyReady, isTrue } from '../../reconcilers/facts/condition-of.ts';
import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import { type ConditionType, Reason } from '../../reconcilers/reasons.ts';
import { Attempts } from './attempts.ts';
import { attempted, type Delivery, failed } from './delivery.ts';
import { send } from './http-request.ts';
import type { SinkTerms } from './message-sink.ts';
import type { OnRecord, Sink } from './sink.ts';
import type { SinkSecrets } from './sink-secrets.ts';

/** Calls the URL once. Never rejects. */
export const ping = ({ urlFrom }: NonNullable<SinkSpec['ping']>, secrets: SinkSecrets): Promise<Delivery> =>
  attempted('called', async () =>
    counted(await send({ method: 'GET', url: await secrets.url(urlFrom, 'urlFrom') })),
  );

/** Healthchecks.io also answers 200 to a ping that it ignores. */
const ignoredPings: Readonly<Record<string, string>> = {
  '200 OK (not found)':
    'the service does not know this check, so it would raise no alarm. Copy its ping URL again.',
  '200 OK (rate limited)': 'the service ignored the ping because it gets too many. Raise everySeconds.',
};

function counted(delivery: Delivery): Delivery {
  if (delivery.kind === 'failed') return delivery;
  const problem = ignoredPings[delivery.detail];
  return problem === undefined ? delivery : { ...failed(problem), detail: delivery.detail };
}

/** Healthy, and a failover would succeed, but for a node that somebody has drained: no alarm is needed then. */
function isProtected({ group, status }: OnRecord): boolean {
  const isDrained = (type: ConditionType): boolean =>
    conditionOf(status, type)?.reason === Reason.NodeDrained;
  return (
    (isTrue(status, 'Ready') || isDrained('Ready')) &&
    (isStandbyReady(group.spec, status) || isDrained('FailoverReady'))
  );
}

/**
 * A dead man's switch. Only passes call it: when the controller dies, hangs, or no longer leads, nobody does, and the service
 * behind the URL raises the alarm.
 */
export class PingSink implements Sink {
  readonly #terms: SinkTerms;
  readonly #attempts: Attempts;
  #calledAt = Number.NEGATIVE_INFINITY;

  constructor(terms: SinkTerms) {
    this.#terms = terms;
    this.#attempts = new Attempts(terms.clock);
  }

  offer(stored: OnRecord): void {
    const { spec, secrets, clock } = this.#terms;
    const { ping: target } = spec;
    if (target === undefined) return;
    const { everySeconds, onlyWhenReady } = target;
    const isDue = clock.now() - this.#calledAt >= everySeconds * 1000;
    if (!isDue || (onlyWhenReady && !isProtected(stored))) return;
    this.#calledAt = clock.now();
    void this.#attempts.make(() => ping(target, secrets));
  }

  get report(): SinkReport | undefined {
    return this.#attempts.report;
  }
}
