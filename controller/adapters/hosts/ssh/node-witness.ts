import { isTimer } from '../../../../crd/spec/unit-spec.ts';
import type { HostView, UnitView } from '../../../../reconcilers/facts/observation.ts';
import { leaseTimes } from '../../../../reconcilers/fencing/watchdog-times.ts';
import type { LeaseTerms } from '../../../ports/host.ts';
import type { Deadline } from '../../time/deadline.ts';
import { type LeaseOptions, type LeaseOrder, leaseOrder } from './lease-order.ts';
import type { NodeCommands } from './node-commands.ts';
import { type NodeLook, nodeLook } from './node-look.ts';
import type { NodeScript } from './node-script.ts';
import type { ScriptReply } from './script-reply.ts';
import { isEpoch } from './script-words.ts';
import type { Unreached } from './transport/ssh-login.ts';

export interface WitnessOptions {
  readonly script: NodeScript;
  /** Name of the group: what the host keeps for it is kept under this name. */
  readonly group: string;
  readonly units: readonly string[];
  /** The unit that runs Redis. */
  readonly redisUnit: string;
  /** Without it no watch is armed on the node. */
  readonly lease?: LeaseOptions;
  /** A look ends after this (ms); absent: 1.4 s. One in a session of its own also gets the time that the host needs to start it. */
  readonly lookMs?: number;
}

const usualLookMs = 1_400;
const scriptSeconds = 2;

/** A renewal that was asked for, and when: it lasts from then, not from when it gets there. */
interface Renewal {
  readonly terms: LeaseTerms;
  readonly askedAt: number;
  readonly lease: LeaseOptions;
}

/** Looks at a node by its script, and keeps the node's lease in the same breath. */
export class NodeWitness {
  readonly #commands: NodeCommands;
  readonly #options: WitnessOptions;
  readonly #refused = new RefusedUnits();
  readonly #onLook: (look: NodeLook | undefined) => void;
  readonly #time = new NodeTime();
  /** The last reply said so. An older script refuses a hold on the write fence. */
  #wakesFence = false;
  /** The password is not part of the terms, so each controller arms once. The node restarts no watchdog for that. */
  #isToldByUs = false;
  #arming: Promise<boolean> | undefined;
  /** An older script arms no watchdog without units. Each attempt would cost a session. */
  #needsUnits = false;
  /** Units that can only be looked at there, as of the last look. */
  #notSetUp: ReadonlySet<string> = new Set();

  constructor(commands: NodeCommands, options: WitnessOptions, onLook: (look: NodeLook | undefined) => void) {
    this.#onLook = onLook;
    this.#commands = commands;
    this.#options = options;
  }

  /** Without those that the host's script would refuse to start and stop. */
  setUp(units: readonly string[]): readonly string[] {
    return units.filter((name) => !this.#notSetUp.has(name));
  }

  /** Never rejects; see `lookMs` for when it ends. */
  async look(terms: LeaseTerms | undefined): Promise<HostView> {
    const deadline = this.#deadline().patient();
    const askedAt = performance.now();
    const options = this.#options.lease;
    const renewal =
      terms === undefined || terms.seconds === 0 || options === undefined || !isEpoch(terms.epoch)
        ? undefined
        : { terms, askedAt, lease: options };
    const first = await this.#ask(renewal, deadline);
    this.#onLook('state' in first ? undefined : first.look);
    if ('state' in first)
      return first.state === 'silent' ? { state: 'silent' } : { ...first, state: 'unusable' };
    if (terms?.seconds === 0 && first.look.lease.state !== 'absent')
      return this.#view(
        first.look,
        this.#arming === undefined && (await this.#disarm(terms)) ? { state: 'absent' } : first.look.lease,
      );
    if (renewal === undefined) return this.#view(first.look, first.look.lease);
    const { lease } = first.look;
    const watched = this.setUp(this.#options.units);
    const isTooOld = watched.length === 0 && this.#needsUnits && first.look.isOutdated === true;
    // An older script cannot start a watchdog on a machine that shuts down.
    if (isTooOld || first.look.leaving !== undefined) return this.#view(first.look, lease);
    const order = leaseOrder(renewal.lease, watched, this.#options.script.version);
    if (lease.state === 'absent' || lease.terms !== order.terms || !this.#isToldByUs) {
      const isArmed = await this.#armBy(deadline, renewal, order);
      // Until the next look tells of the new watch, it counts as one like the last; with other terms, as one of the slowest.
      const { killAfterSeconds: _seconds, wakesFence: _wakes, ...slowest } = lease;
      const next = lease.terms === order.terms ? lease : slowest;
      return this.#view(first.look, isArmed ? { ...next, state: 'armed' } : next);
    }
    if (first.isRenewed || deadline.left === 0) return this.#view(first.look, lease);
    // Nothing was known of the node's time until now.
    const second = await this.#ask(renewal, deadline);
    const { look } = 'state' in second ? first : second;
    return this.#view(look, look.lease);
  }

  /**
   * The node's uptime `seconds` from now and its boot id, as `UNTIL/BOOT`: an order that bears it is refused there
   * afterwards. Looks first when the last look is too long ago; undefined when that brings nothing.
   */
  async until(seconds: number): Promise<string | undefined> {
    const from = performance.now();
    const known = this.#time.after(from, seconds);
    if (known === undefined) await this.look(undefined);
    const time = known ?? this.#time.after(from, seconds);
    return time === undefined ? undefined : `${time.until}/${time.bootId}`;
  }

  async #ask(
    renewal: Renewal | undefined,
    deadline: Deadline,
  ): Promise<{ readonly look: NodeLook; readonly isRenewed: boolean } | Unreached> {
    const { group, redisUnit, units } = this.#options;
    const names = [redisUnit, ...this.#refused.without(units)];
    const lease = renewal === undefined ? [] : this.#leaseWords(renewal);
    this.#wakesFence = false;
    const call = { verb: 'observe', words: [group, ...names, ...lease], limitSeconds: scriptSeconds };
    const asking = this.#commands.ask(call, deadline);
    // The race keeps the deadline counting. A slow host may answer after it.
    const asked = (await deadline.race(asking, undefined)) ?? (await asking);
    if ('state' in asked) return asked;
    const { ran, reply } = asked;
    if (ran.kind === 'lost') return { state: 'silent', detail: ran.detail };
    if (this.#refused.note(reply, names.slice(1))) return this.#ask(renewal, deadline);
    if (reply.kind !== 'done') return { state: 'unusable', detail: `Its node script: ${reply.message}` };
    const seen = nodeLook(reply.value, names);
    if (seen === undefined) return { state: 'unusable', detail: 'Its node script gave half an answer.' };
    this.#time.note(seen.bootId, seen.uptime, ran);
    this.#wakesFence = seen.lease.wakesFence === true;
    const all = units.map((name) => seen.units.find((unit) => unit.name === name) ?? refusedView(name));
    this.#notSetUp = new Set(all.filter((unit) => unit.notSetUp === true).map((unit) => unit.name));
    const isCurrent = ['piped', this.#options.script.version].some((one) =>
      reply.value.includes(`script ${one}`),
    );
    return {
      look: { ...seen, units: all, ...(!isCurrent && { isOutdated: true }) },
      isRenewed: lease.length > 0,
    };
  }

  #leaseWords({ terms, askedAt }: Renewal): string[] {
    const lease = this.#time.after(askedAt, terms.seconds);
    if (lease === undefined) return [];
    const isHeld = terms.holdsFence === true && this.#wakesFence;
    const hold = isHeld ? this.#time.after(askedAt, leaseTimes.fenceHoldMs / 1000) : undefined;
    return ['--lease', lease.until, lease.bootId, String(terms.epoch), ...(hold ? [hold.until] : [])];
  }

  #deadline(): Deadline {
    return this.#commands.deadline(this.#options.lookMs ?? usualLookMs);
  }

  /**
   * Arming needs a session of its own, so it may outlast the look; a later look shows the result. That cannot
   * extend a lease, whose end is fixed in the node's time. One runs at a time.
   */
  async #armBy(deadline: Deadline, renewal: Renewal, order: LeaseOrder): Promise<boolean> {
    if (this.#arming !== undefined) return false;
    this.#arming = this.#arm(renewal, order).finally(() => {
      this.#arming = undefined;
    });
    return deadline.race(this.#arming, false);
  }

  /** Starts the node's watch, or tells it the present terms. */
  async #arm({ terms, askedAt }: Renewal, order: LeaseOrder): Promise<boolean> {
    const time = this.#time.after(askedAt, terms.seconds);
    if (time === undefined) return false;
    const { group } = this.#options;
    const words = [group, String(terms.epoch), time.until, time.bootId, order.terms, ...order.words];
    const call = { verb: 'arm', words, input: order.input, limitSeconds: scriptSeconds };
    const asked = await this.#commands.ask(call, this.#deadline());
    if ('state' in asked) return false;
    this.#needsUnits = asked.reply.kind === 'refused' && asked.reply.reason === 'InvalidArgument';
    if (asked.reply.kind !== 'done') return false;
    this.#isToldByUs = true;
    return true;
  }

  /** The group does without leases from now on: a watch that nobody renews would end its units. */
  async #disarm({ epoch }: LeaseTerms): Promise<boolean> {
    const call = { verb: 'disarm', words: [this.#options.group, String(epoch)], limitSeconds: scriptSeconds };
    const asked = await this.#commands.ask(call, this.#deadline());
    return !('state' in asked) && asked.reply.kind === 'done';
  }

  #view(look: NodeLook, { terms: _terms, ...lease }: NodeLook['lease']): HostView {
    const { uptime: uptimeSeconds, lease: _before, startRecord: _record, ...facts } = look;
    return {
      state: 'answers',
      ...facts,
      uptimeSeconds,
      ...(this.#options.lease === undefined && lease.state === 'absent' ? {} : { lease }),
    };
  }
}

/** A reading of the node's own clock, its uptime, and when it was heard here (ms, performance.now). */
interface Reading {
  readonly bootId: string;
  readonly uptime: number;
  readonly heardAt: number;
}

/**
 * A reply that took longer (ms) tells too little of the time at which it was given. No less than the limit of a probe: a
 * slow host would answer every probe, and get no renewal.
 */
const longestTripMs = usualLookMs;
/** An older reading (ms) is not relied on: a machine that was suspended meanwhile has counted less. */
const longestAgeMs = 5_000;

/** Reckons in the uptime of a node, so that what is said of its future holds whenever it arrives there. */
class NodeTime {
  #reading: Reading | undefined;

  note(bootId: string, uptime: number, trip: { readonly sentAt: number; readonly heardAt: number }): void {
    if (trip.heardAt - trip.sentAt <= longestTripMs)
      this.#reading = { bootId, uptime, heardAt: trip.heardAt };
  }

  /**
   * The node's uptime that comes `seconds` after `from` (performance.now), with two decimals, never a later one:
   * counted from when the reading was heard, which was after it was taken. undefined without a fresh reading.
   */
  after(from: number, seconds: number): { readonly until: string; readonly bootId: string } | undefined {
    const reading = this.#reading;
    if (reading === undefined || performance.now() - reading.heardAt > longestAgeMs) return undefined;
    const until = reading.uptime + (from - reading.heardAt) / 1000 + seconds;
    return { until: (Math.floor(Math.max(until, 0) * 100) / 100).toFixed(2), bootId: reading.bootId };
  }
}

/** After this long (ms) they are asked for again: `node install` may have been run. */
const rememberedMs = 10_000;

/** Units for which an installed script of an older version refuses a whole look: looks go on without them. */
class RefusedUnits {
  readonly #names = new Set<string>();
  #since = 0;

  /** Whether the reply refuses some of `asked`. */
  note(reply: ScriptReply, asked: readonly string[]): boolean {
    const names = refusedAmong(asked, reply);
    if (names.length === 0) return false;
    if (this.#names.size === 0) this.#since = performance.now();
    for (const name of names) this.#names.add(name);
    return true;
  }

  without(units: readonly string[]): readonly string[] {
    if (performance.now() - this.#since > rememberedMs) this.#names.clear();
    return units.filter((name) => !this.#names.has(name));
  }
}

function refusedAmong(asked: readonly string[], reply: ScriptReply): readonly string[] {
  if (reply.kind !== 'refused') return [];
  // A script that knows no timers takes their names for invalid.
  if (reply.reason === 'InvalidArgument') return asked.filter(isTimer);
  // `NotAllowed bot.service is not set up …`
  const [name] = reply.message.split(' ');
  return reply.reason === 'NotAllowed' ? asked.filter((unit) => unit === name) : [];
}

/** A unit that could not be looked at. A timer may be running there, so it must not start anywhere else. */
const refusedView = (name: string): UnitView => ({
  name,
  ...(isTimer(name) ? { state: 'running', needsNewerScript: true } : { state: 'unknownUnit' }),
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
  notSetUp: true,
});
