import type { HostView, LeaseView } from '../../../../reconcilers/facts/observation.ts';
import { leaseTimes } from '../../../../reconcilers/fencing/watchdog-times.ts';
import type { LeaseOptions } from '../../../ports/host.ts';
import type { Deadline } from '../../time/deadline.ts';
import { type LeaseCommand, leaseCommand, type WatchdogOptions } from './lease-command.ts';
import type { NodeCommands } from './node-commands.ts';
import { type NodeProbe, parseProbe } from './node-probe.ts';
import type { NodeScript } from './node-script.ts';
import { isEpoch } from './script-args.ts';
import { scriptSupport } from './supported-scripts.ts';
import type { Unreached } from './transport/ssh-login.ts';

export interface WitnessOptions {
  readonly script: NodeScript;
  readonly group: string;
  readonly units: readonly string[];
  readonly redisUnit: string;
  /**
   * Options for the node's watchdog, which stops the programs when the lease expires. Absent: none is started (armed).
   */
  readonly lease?: WatchdogOptions | undefined;
  /**
   * Probe timeout (ms); default 1.4 s. A probe in its own session also gets the time that the host needs to start it.
   */
  readonly probeMs?: number;
}

const defaultProbeMs = 1_400;
const scriptSeconds = 2;

/** A requested lease renewal. It counts from `askedAt`, not from its arrival at the node. */
interface Renewal {
  readonly requested: LeaseOptions;
  readonly askedAt: number;
  readonly lease: WatchdogOptions;
}

/**
 * Probes a host with `understudy-node observe`, renews its lease in the same call, and arms its watchdog when needed.
 */
export class NodeWitness {
  readonly #commands: NodeCommands;
  readonly #options: WitnessOptions;
  readonly #onProbe: (probe: NodeProbe | undefined) => void;
  readonly #clock = new NodeClock();
  /** Whether the watchdog can turn on a dormant write fence. Only then is `holdsFence` sent, which delays that. */
  #wakesFence = false;
  /** As of the last answered probe. undefined: the script accepts no long lease. */
  #isLeaseLong: boolean | undefined;
  #hasProbeFailed = false;
  /** Each controller arms once, as a changed password is not in the options hash. That restarts no watchdog. */
  #isArmedByUs = false;
  #arming: Promise<boolean> | undefined;
  /** Units that the script may report but not start or stop, as of the last probe. */
  #unitsNotSetUp: ReadonlySet<string> = new Set();

  constructor(
    commands: NodeCommands,
    options: WitnessOptions,
    onProbe: (probe: NodeProbe | undefined) => void,
  ) {
    this.#onProbe = onProbe;
    this.#commands = commands;
    this.#options = options;
  }

  /** Returns those of `units` that `node install` has set up. The script would refuse to start or stop the others. */
  setUp(units: readonly string[]): readonly string[] {
    return units.filter((name) => !this.#unitsNotSetUp.has(name));
  }

  /**
   * Probes the node, and renews its lease as `requested`. One more call may follow: `disarm` if 0 seconds are
   * requested; `arm` if the watchdog is absent, has other options or was not armed by this controller; or else a second
   * probe, if the first could not carry the renewal. Never rejects; see `probeMs` for the timeout.
   */
  async probe(requested: LeaseOptions | undefined): Promise<HostView> {
    const deadline = this.#deadline().ignoreStalls();
    const askedAt = performance.now();
    const options = this.#options.lease;
    const renewal =
      requested === undefined || requested.seconds === 0 || options === undefined || !isEpoch(requested.epoch)
        ? undefined
        : { requested, askedAt, lease: options };
    if (renewal !== undefined && this.#hasProbeFailed && !this.#clock.isFresh)
      await this.#readClock(deadline);
    const first = await this.#observe(renewal, deadline);
    this.#hasProbeFailed = 'state' in first;
    this.#onProbe('state' in first ? undefined : first.probe);
    if ('state' in first)
      return first.state === 'silent' ? { state: 'silent' } : { ...first, state: 'unusable' };
    const { lease } = first.probe;
    if (requested?.seconds === 0 && lease.state !== 'absent') {
      const isDisarmed = this.#arming === undefined && (await this.#disarm(requested));
      return this.#view(first.probe, isDisarmed ? { state: 'absent' } : lease);
    }
    if (renewal === undefined) return this.#view(first.probe, lease);
    // A machine that shuts down may start no unit.
    if (first.probe.leaving !== undefined) return this.#view(first.probe, lease);
    const command = this.#leaseCommand(renewal.lease);
    const isCurrent = lease.state !== 'absent' && lease.optionsHash === command.optionsHash;
    // An unsupported script might misread our options, so its watchdog is only renewed.
    const needsArming = first.probe.isUnsupported !== true && !(isCurrent && this.#isArmedByUs);
    if (needsArming) {
      const isArmed = await this.#armWithin(deadline, renewal, command);
      // This probe predates the arming. If the options changed, omit these fields, so the planner assumes the worst.
      const { killAfterSeconds: _seconds, wakesFence: _wakes, ...slowest } = lease;
      const next = isCurrent ? lease : slowest;
      const { script: _script, ...armed } = next;
      return this.#view(first.probe, isArmed ? { ...armed, state: 'armed' } : next);
    }
    if (first.isRenewed || deadline.left === 0) return this.#view(first.probe, lease);
    // The first probe could not renew the lease, since the node's uptime was not known yet.
    const second = await this.#observe(renewal, deadline);
    const { probe } = 'state' in second ? first : second;
    return this.#view(probe, probe.lease);
  }

  /**
   * Returns `UNTIL/BOOT`: the node's uptime `seconds` from now, and its boot ID. The node refuses a command
   * that carries it once that time has passed. Probes first if the last probe is too old; undefined if that
   * gives no usable uptime.
   */
  async until(seconds: number): Promise<string | undefined> {
    const from = performance.now();
    const cached = this.#clock.after(from, seconds);
    if (cached === undefined) await this.probe(undefined);
    const time = cached ?? this.#clock.after(from, seconds);
    return time === undefined ? undefined : `${time.until}/${time.bootId}`;
  }

  /** A renewal needs the node's uptime, which no probe brings while systemd does not answer. */
  async #readClock(deadline: Deadline): Promise<void> {
    const call = { verb: 'clock', args: [this.#options.group], limitSeconds: scriptSeconds };
    const asked = await this.#commands.ask(call, deadline);
    if ('state' in asked || asked.ran.kind === 'lost' || asked.reply.kind !== 'done') return;
    const [, bootId, uptime] = /^clock ([\da-f-]+) (\d+\.\d+)$/.exec(asked.reply.value[0] ?? '') ?? [];
    if (bootId !== undefined) this.#clock.note(bootId, Number(uptime), asked.ran);
  }

  async #observe(
    renewal: Renewal | undefined,
    deadline: Deadline,
  ): Promise<{ readonly probe: NodeProbe; readonly isRenewed: boolean } | Unreached> {
    const { group, redisUnit, units } = this.#options;
    const names = [redisUnit, ...units];
    const lease = renewal === undefined ? [] : this.#leaseArgs(renewal);
    this.#wakesFence = false;
    // A probe that says nothing of a long lease shortens it.
    const keep = lease.length === 0 && this.#isLeaseLong !== undefined ? ['--lease', 'keep'] : [];
    const call = { verb: 'observe', args: [group, ...names, ...lease, ...keep], limitSeconds: scriptSeconds };
    const pending = this.#commands.ask(call, deadline);
    // The race only lets the deadline notice stalls of this process. A slow host gets extra time, so wait beyond it.
    const asked = (await deadline.race(pending, undefined)) ?? (await pending);
    if ('state' in asked) return asked;
    const { ran, reply } = asked;
    if (ran.kind === 'lost') return { state: 'silent', detail: ran.detail };
    // The script may have been replaced with an unsupported one, which knows no long lease.
    if (reply.kind === 'refused') this.#isLeaseLong = undefined;
    if (reply.kind !== 'done') return { state: 'unusable', detail: `Its node script: ${reply.message}` };
    const parsed = parseProbe(reply.value, names);
    if (parsed === undefined) return { state: 'unusable', detail: 'Its node script gave half an answer.' };
    this.#clock.note(parsed.bootId, parsed.uptime, ran);
    this.#wakesFence = parsed.lease.wakesFence === true;
    this.#isLeaseLong = parsed.lease.isLong;
    this.#unitsNotSetUp = new Set(
      parsed.units.filter((unit) => unit.notSetUp === true).map((unit) => unit.name),
    );
    const version = reply.value.find((line) => line.startsWith('script '))?.slice('script '.length);
    const support = scriptSupport(version, this.#options.script);
    const script = support === 'unsupported' ? support : this.#doubtAbout(parsed.lease, version);
    const probe: NodeProbe = {
      ...parsed,
      lease: { ...parsed.lease, ...(parsed.lease.state !== 'absent' && script && { script }) },
      ...(support !== 'current' && { isOutdated: true }),
      ...(support === 'unsupported' && { isUnsupported: true }),
    };
    return { probe, isRenewed: lease.length > 0 };
  }

  /** A watchdog goes on with the script that started it, which need not be the one that answers the probe. */
  #doubtAbout({ optionsHash }: NodeProbe['lease'], version: string | undefined): LeaseView['script'] {
    // An installed script reports the hash 0 if it has been replaced since the watchdog started.
    if (version !== 'piped') return optionsHash === '0' ? 'unknown' : undefined;
    // The hash covers the script that a controller has piped.
    const { lease } = this.#options;
    return lease && optionsHash === this.#leaseCommand(lease).optionsHash ? undefined : 'unknown';
  }

  #leaseCommand(options: WatchdogOptions): LeaseCommand {
    return leaseCommand(options, this.setUp(this.#options.units), this.#options.script.version);
  }

  #leaseArgs({ requested, askedAt }: Renewal): string[] {
    const lease = this.#clock.after(askedAt, requested.seconds);
    if (lease === undefined) return [];
    const holdsFence = requested.holdsFence === true && this.#wakesFence;
    const hold = holdsFence ? this.#clock.after(askedAt, leaseTimes.fenceHoldMs / 1000) : undefined;
    const args = [
      '--lease',
      lease.until,
      lease.bootId,
      String(requested.epoch),
      ...(hold ? [hold.until] : []),
    ];
    if (requested.isLong !== true || this.#isLeaseLong === undefined) return args;
    const sentAt = this.#clock.after(askedAt, 0);
    const end = this.#clock.after(askedAt, leaseTimes.longLeaseMs / 1000);
    return sentAt && end ? [...args, '--long', sentAt.until, end.until] : args;
  }

  #deadline(): Deadline {
    return this.#commands.deadline(this.#options.probeMs ?? defaultProbeMs);
  }

  /**
   * Arms the watchdog, one attempt at a time, and waits until the deadline. Arming needs its own session, so
   * it may outlast the probe; a later probe shows the result. A delay cannot extend the lease, whose end is
   * fixed in the node's uptime.
   */
  async #armWithin(deadline: Deadline, renewal: Renewal, command: LeaseCommand): Promise<boolean> {
    if (this.#arming !== undefined) return false;
    this.#arming = this.#arm(renewal, command).finally(() => {
      this.#arming = undefined;
    });
    return deadline.race(this.#arming, false);
  }

  /** Starts the node's watchdog, or sends it the current options. */
  async #arm({ requested, askedAt }: Renewal, command: LeaseCommand): Promise<boolean> {
    const time = this.#clock.after(askedAt, requested.seconds);
    if (time === undefined) return false;
    const { group } = this.#options;
    const { optionsHash, input } = command;
    const args = [group, String(requested.epoch), time.until, time.bootId, optionsHash, ...command.args];
    const call = { verb: 'arm', args, input, limitSeconds: scriptSeconds };
    const asked = await this.#commands.ask(call, this.#deadline());
    if ('state' in asked) return false;
    if (asked.reply.kind !== 'done') return false;
    this.#isArmedByUs = true;
    return true;
  }

  /** Stops the watchdog of a group that no longer uses leases: without renewals, it would stop the units. */
  async #disarm({ epoch }: LeaseOptions): Promise<boolean> {
    const call = { verb: 'disarm', args: [this.#options.group, String(epoch)], limitSeconds: scriptSeconds };
    const asked = await this.#commands.ask(call, this.#deadline());
    return !('state' in asked) && asked.reply.kind === 'done';
  }

  #view(probe: NodeProbe, { optionsHash: _hash, ...lease }: NodeProbe['lease']): HostView {
    const { uptime: uptimeSeconds, lease: _before, startRecord: _record, ...facts } = probe;
    return {
      state: 'answers',
      ...facts,
      uptimeSeconds,
      ...(this.#options.lease === undefined && lease.state === 'absent' ? {} : { lease }),
    };
  }
}

/** A reading of the node's own clock, its uptime, and when it was received (ms, performance.now). */
interface UptimeReading {
  readonly bootId: string;
  readonly uptime: number;
  readonly heardAt: number;
}

/**
 * The uptime in a reply that took longer (ms) is too imprecise to use. This must not be below the probe
 * timeout, or a slow host would answer every probe, and get no renewal.
 */
const maxRoundTripMs = defaultProbeMs;
/** An older reading (ms) is not relied on: a machine that was suspended meanwhile has counted less. */
const maxReadingAgeMs = 5_000;

/** Converts deadlines to a node's uptime, so that a delay in transit cannot extend them. */
class NodeClock {
  #reading: UptimeReading | undefined;

  note(bootId: string, uptime: number, trip: { readonly sentAt: number; readonly heardAt: number }): void {
    if (trip.heardAt - trip.sentAt <= maxRoundTripMs)
      this.#reading = { bootId, uptime, heardAt: trip.heardAt };
  }

  get isFresh(): boolean {
    return this.#reading !== undefined && performance.now() - this.#reading.heardAt <= maxReadingAgeMs;
  }

  /**
   * Returns the node's uptime `seconds` after `from` (performance.now), or undefined without a fresh reading.
   * It errs on the early side, since it counts from when the reading was received, not from when it was taken.
   */
  after(from: number, seconds: number): { readonly until: string; readonly bootId: string } | undefined {
    const reading = this.#reading;
    if (reading === undefined || !this.isFresh) return undefined;
    const until = reading.uptime + (from - reading.heardAt) / 1000 + seconds;
    return { until: (Math.floor(Math.max(until, 0) * 100) / 100).toFixed(2), bootId: reading.bootId };
  }
}
