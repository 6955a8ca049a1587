import { accessSync, constants } from 'node:fs';
import { sinkNames } from '../../../crd/spec/notify-spec.ts';
import { secretSourcesIn } from '../../../crd/spec/secret-source.ts';
import { writeRemedy } from '../../../reconcilers/facts/causes/file-errors.ts';
import { isUnitDown } from '../../../reconcilers/facts/observation.ts';
import { heldUnits, unitsToRun } from '../../../reconcilers/facts/programs/held-units.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { recipientsOf } from '../../../reconcilers/notices/recipients.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { ElectionEvent } from '../../adapters/leadership/election.ts';
import { sinkSecrets } from '../../adapters/notify/sink.ts';
import { type Outage, type Programs, StoreNotices } from '../../adapters/notify/store-notices.ts';
import { onBeat } from '../../adapters/time/shared-beat.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import type { Clock } from '../../ports/clock.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { SecretsPort, SecretValue } from '../../ports/secrets.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';

interface StoreAlarmOptions {
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  readonly secrets: Pick<SecretsPort, 'read'>;
  readonly clock: Clock;
  /** Why the store is unreachable. A steady group writes nothing, so failed writes alone would show that too late. */
  readonly probe: () => string | undefined;
}

const checkMs = 1_000;
const refreshSecretsMs = 60_000;

interface AlarmState {
  failedWrite?: string | undefined;
  outage?: Outage | undefined;
  programs?: Programs | undefined;
  sinks?: readonly StoreNotices[] | undefined;
  secretsRead?: { readonly at: number; readonly generation: number | undefined };
  /** A cache of the sinks' secrets, because they may be in the unreachable store too. */
  readonly secrets: Map<string, SecretValue>;
}

/**
 * Alerts the sinks in `spec.notify` while status cannot be saved. It has its own timer: no passes run without a store.
 */
export class StoreAlarm {
  readonly #options: StoreAlarmOptions;
  readonly #groups = new Map<string, AlarmState>();
  readonly stop: () => void = onBeat(checkMs, () => this.check());

  constructor(options: StoreAlarmOptions) {
    this.#options = options;
  }

  note(event: ControllerEvent): void {
    const alarm = this.#groups.get(event.key);
    if (alarm === undefined) return;
    if (event.kind === 'decided' && !event.decision.actions.some(({ kind }) => kind === 'record'))
      alarm.failedWrite = undefined;
    if (event.kind !== 'acted' || event.action.kind !== 'record') return;
    const { outcome } = event;
    if (outcome.kind === 'done') alarm.failedWrite = undefined;
    else if (outcome.kind === 'unknown' || outcome.reason === Reason.StoreUnavailable)
      alarm.failedWrite = outcome.message;
  }

  /** Updates the programs' state for the alert, from a probe that this controller made as a follower. */
  noteProbe(key: string, situation: Situation): void {
    const alarm = this.#groups.get(key);
    if (alarm !== undefined) alarm.programs = programsAfter(alarm.programs, situation);
  }

  /** Forgets failed status writes. Called when this controller no longer leads, and so will not retry them. */
  forgetWrites(): void {
    for (const alarm of this.#groups.values()) alarm.failedWrite = undefined;
  }

  check(): void {
    const { store, probe, clock } = this.#options;
    const keys = new Set(store.keys());
    for (const key of this.#groups.keys()) if (!keys.has(key)) this.#groups.delete(key);
    const unreachable = probe();
    for (const key of keys) {
      const stored = store.get(key);
      if (stored?.group.spec.notify === undefined) continue;
      const alarm = this.#groups.getOrInsertComputed(key, () => ({ secrets: new Map() }));
      const message = unreachable ?? alarm.failedWrite;
      if (message === undefined) alarm.programs = undefined;
      const { programs, outage: { since = clock.now() } = {} } = alarm;
      alarm.outage = message === undefined ? undefined : { since, message, programs };
      if (message === undefined) this.#refreshSecrets(stored, alarm);
      else alarm.sinks ??= this.#sinksOf(stored, alarm);
      for (const sink of alarm.sinks ?? []) sink.update(stored, alarm.outage);
      if (alarm.sinks?.every(({ isIdle }) => isIdle)) alarm.sinks = undefined;
    }
  }

  #secretsOf({ group }: StoredGroup, { secrets }: AlarmState) {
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

  #refreshSecrets(stored: StoredGroup, alarm: AlarmState): void {
    const [at, { generation }, last] = [this.#options.clock.now(), stored.group.metadata, alarm.secretsRead];
    if (last !== undefined && last.generation === generation && at - last.at < refreshSecretsMs) return;
    alarm.secretsRead = { at, generation };
    const secrets = this.#secretsOf(stored, alarm);
    const sources = secretSourcesIn(stored.group.spec.notify).map(([, source]) => source);
    const inUse = sources.map((source) => JSON.stringify(source));
    for (const key of alarm.secrets.keys()) if (!inUse.includes(key)) alarm.secrets.delete(key);
    for (const source of sources) secrets.text(source, 'secret').catch(() => undefined);
  }

  #sinksOf(stored: StoredGroup, alarm: AlarmState): StoreNotices[] {
    const { notify = [] } = stored.group.spec;
    const shared = { secrets: this.#secretsOf(stored, alarm), clock: this.#options.clock };
    return recipientsOf(notify).flatMap((recipient) => {
      const { name } = recipient;
      const spec = notify[sinkNames(notify).indexOf(name)];
      return spec === undefined ? [] : [new StoreNotices(recipient, { name, spec, ...shared })];
    });
  }
}

/**
 * Whether the alert says that the watchdog has stopped the programs, or started them again. Undefined:
 * neither.
 */
function programsAfter(previous: Programs | undefined, situation: Situation): Programs | undefined {
  const { spec, status, observation } = situation;
  const primary = observation.nodes.find(({ name }) => name === status.currentPrimary);
  if (primary?.host.state !== 'answers') return previous;
  const { name: node, host } = primary;
  const lease = host.lease?.state;
  // Both states mean that the lease ran out. In any other, a leader has renewed it, or an operator has taken over.
  if (lease !== 'expired' && lease !== 'carryingOn') return undefined;
  const wantedUnits = unitsToRun({ spec, held: heldUnits(situation) });
  const units = host.units.filter(({ name }) => wantedUnits.includes(name));
  if (units.length === 0 || host.stoppedByWatchdogSeconds === undefined) return previous;
  if (units.every(isUnitDown)) return { node, state: 'stopped' };
  const areRunningAgain = lease === 'carryingOn' && units.every(({ state }) => state === 'running');
  return previous !== undefined && areRunningAgain ? { node, state: 'startedAgain' } : previous;
}

/**
 * Says why the state directory is not writable, such as a read-only remount or lost permissions. Undefined if it is.
 */
export function whyNotWritable(stateDir: string): string | undefined {
  try {
    accessSync(stateDir, constants.W_OK);
    return undefined;
  } catch (cause) {
    return `The state directory ${stateDir} is not writable (${codeOf(cause)}), so the controller cannot fail over. ${writeRemedy(codeOf(cause), 'Fix its permissions.')}`;
  }
}

/** How long (ms) a fault counts as recent. A failing election tries again within 6 s. */
const recentFaultMs = 8_000;

/**
 * If store faults cost the leadership twice within this time (ms), the store is `flapping`, which counts as an outage.
 */
const flapMs = 30_000;

/** Detects store outages from the leader election, which always uses the store: two faults in a row, or `flapping`. */
export class LeaseProbe<Fault> {
  readonly #describe: (fault: Fault) => string;
  #failedAt = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;
  #lastFault = '';
  #lostAt = Number.NEGATIVE_INFINITY;
  #flapping: string | undefined;

  constructor(describe: (fault: Fault) => string) {
    this.#describe = describe;
  }

  note(event: ElectionEvent<Fault>): void {
    if (event.kind === 'leading' || event.kind === 'following') this.#problem = undefined;
    if (event.kind === 'lost' && this.#hasRecentFault) {
      this.#flapping = this.#hasJustLost
        ? `The leader keeps losing its lease. ${this.#lastFault}`
        : undefined;
      this.#lostAt = performance.now();
    }
    if (event.kind !== 'fault') return;
    this.#lastFault = this.#describe(event.fault);
    // A single failed request is not an outage.
    this.#problem = this.#hasRecentFault ? this.#lastFault : undefined;
    this.#failedAt = performance.now();
  }

  get problem(): string | undefined {
    return this.flapping ?? (this.#hasRecentFault ? this.#problem : undefined);
  }

  get flapping(): string | undefined {
    return this.#hasJustLost ? this.#flapping : undefined;
  }

  get #hasJustLost(): boolean {
    return performance.now() - this.#lostAt < flapMs;
  }

  get #hasRecentFault(): boolean {
    return performance.now() - this.#failedAt < recentFaultMs;
  }
}
