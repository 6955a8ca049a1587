import { sinkNames } from '../../crd/spec/notify-spec.ts';
import { recipientsOf } from '../../reconcilers/notices/recipients.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import type { ControllerEvent } from '../loop/controller.ts';
import { sinkSecrets } from '../notify/sink.ts';
import { type Outage, StoreNotices, sourcesOf } from '../notify/store-notices.ts';
import type { Clock } from '../ports/clock.ts';
import type { SecretsPort, SecretValue } from '../ports/secrets.ts';
import type { StoredGroup, StorePort } from '../ports/store.ts';

interface StoreAlarmOptions {
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly secrets: Pick<SecretsPort, 'read'>;
  readonly clock: Clock;
  /** Why the store is unreachable. A steady group writes nothing, so failed writes alone would show that too late. */
  readonly probe: () => string | undefined;
}

const checkMs = 1_000;
const refreshSecretsMs = 60_000;

interface Watched {
  failedWrite?: string | undefined;
  outage?: Outage | undefined;
  sinks?: readonly StoreNotices[] | undefined;
  secretsRead?: { readonly at: number; readonly generation: number | undefined };
  /** The sinks' secrets, which may be in the store too. */
  readonly secrets: Map<string, SecretValue>;
}

/** Notifies a group's sinks while status cannot be saved. It has its own timer: a leader without a store runs no passes. */
export class StoreAlarm {
  readonly #options: StoreAlarmOptions;
  readonly #groups = new Map<string, Watched>();
  readonly #timer = setInterval(() => this.check(), checkMs).unref();

  constructor(options: StoreAlarmOptions) {
    this.#options = options;
  }

  note(event: ControllerEvent): void {
    const watched = this.#groups.get(event.key);
    if (watched === undefined) return;
    if (event.kind === 'decided' && !event.decision.actions.some(({ kind }) => kind === 'record'))
      watched.failedWrite = undefined;
    if (event.kind !== 'acted' || event.action.kind !== 'record') return;
    const { outcome } = event;
    if (outcome.kind === 'done') watched.failedWrite = undefined;
    else if (outcome.kind === 'unknown' || outcome.reason === Reason.StoreUnavailable)
      watched.failedWrite = outcome.message;
  }

  /** This replica no longer leads, so it will not retry its failed writes. */
  forgetWrites(): void {
    for (const watched of this.#groups.values()) watched.failedWrite = undefined;
  }

  check(): void {
    const { store, probe, clock } = this.#options;
    const keys = new Set(store.keys());
    for (const key of this.#groups.keys()) if (!keys.has(key)) this.#groups.delete(key);
    const unreachable = probe();
    for (const key of keys) {
      const stored = store.get(key);
      if (stored?.group.spec.notify === undefined) continue;
      const watched: Watched = this.#groups.get(key) ?? { secrets: new Map() };
      this.#groups.set(key, watched);
      const message = unreachable ?? watched.failedWrite;
      watched.outage =
        message === undefined ? undefined : { since: watched.outage?.since ?? clock.now(), message };
      if (message === undefined) this.#refreshSecrets(stored, watched);
      else watched.sinks ??= this.#sinksOf(stored, watched);
      for (const sink of watched.sinks ?? []) sink.update(stored, watched.outage);
      if (watched.sinks?.every(({ isIdle }) => isIdle)) watched.sinks = undefined;
    }
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #secretsOf({ group }: StoredGroup, { secrets }: Watched) {
    const read: SecretsPort['read'] = async (source, place) => {
      const key = JSON.stringify(source);
      const value = await this.#options.secrets
        .read(source, place)
        .catch((cause: unknown) => secrets.get(key) ?? Promise.reject(cause));
      secrets.set(key, value);
      return value;
    };
    return sinkSecrets({ read }, { place: 'spec.notify', namespace: group.metadata.namespace });
  }

  #refreshSecrets(stored: StoredGroup, watched: Watched): void {
    const [at, { generation }, last] = [
      this.#options.clock.now(),
      stored.group.metadata,
      watched.secretsRead,
    ];
    if (last !== undefined && last.generation === generation && at - last.at < refreshSecretsMs) return;
    watched.secretsRead = { at, generation };
    const secrets = this.#secretsOf(stored, watched);
    for (const source of (stored.group.spec.notify ?? []).flatMap(sourcesOf))
      secrets.text(source, 'secret').catch(() => undefined);
  }

  #sinksOf(stored: StoredGroup, watched: Watched): StoreNotices[] {
    const { notify = [] } = stored.group.spec;
    const shared = { secrets: this.#secretsOf(stored, watched), clock: this.#options.clock };
    return recipientsOf(notify).flatMap((recipient) => {
      const { name } = recipient;
      const spec = notify[sinkNames(notify).indexOf(name)];
      return spec === undefined ? [] : [new StoreNotices(recipient, { name, spec, ...shared })];
    });
  }
}
