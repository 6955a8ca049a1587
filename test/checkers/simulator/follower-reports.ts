import type { Peer, Reach } from '../../../controller/adapters/leadership/succession.ts';
import { hears } from '../../support/node/server.ts';
import type { ControllerSeat } from './controller-seat.ts';
import type { Network } from './network.ts';

const probeMs = 1_000;
/** The timeouts (ms) that delay a report when a Redis, or a host, is unreachable. */
const redisTimeoutMs = 500;
const hostTimeoutMs = 1_400;

const noReach: Reach = { redis: [], hosts: [] };

const isSame = (one: Reach, other: Reach | undefined): boolean =>
  one.redis.join() === other?.redis.join() && one.hosts.join() === other.hosts.join();

/** A follower's probes and its last report. The probes read the stage directly, since they change nothing. */
export class FollowerReports {
  readonly seat: ControllerSeat;
  readonly #network: Network;
  readonly #canReport: () => boolean;
  #report: Peer | undefined;
  #probe: { readonly reach: Reach; readonly endsAt: number } | undefined;
  /** The Redis servers and hosts to which it has a connection. A leader closes those that it had as a follower. */
  #connected = noReach;
  #probesAt = 0;
  /** Each probe would repeat the last report, so none is played. */
  #isSteady = false;

  constructor(seat: ControllerSeat, network: Network, canReport: () => boolean) {
    this.seat = seat;
    this.#network = network;
    this.#canReport = canReport;
  }

  get report(): Peer | undefined {
    return this.#report;
  }

  /** A different report is on its way. */
  get isChanging(): boolean {
    return !this.#isSteady && this.#canReport();
  }

  advance(): void {
    const { now } = this.#network.time;
    if (this.#isSteady && this.#report !== undefined && now >= this.#probesAt) {
      const heardAt = now - ((now - this.#probesAt) % probeMs);
      this.#report = { ...this.#report, heardAt };
      this.#probesAt = heardAt + probeMs;
    }
    if (!this.#canReport()) {
      this.#isSteady = false;
      this.#probe = undefined;
      this.#connected = noReach;
      return;
    }
    const reach = this.#reach();
    this.#connected = reach;
    this.#isSteady &&= isSame(reach, this.#report?.reach);
    if (this.#isSteady || now < this.#probesAt) return;
    this.#probe ??= { reach, endsAt: now + this.#durationMs(reach) };
    if (now < this.#probe.endsAt) return;
    const { name, node } = this.seat;
    this.#report = { identity: name, node, reach: this.#probe.reach, heardAt: now };
    this.#isSteady = isSame(reach, this.#probe.reach);
    this.#probe = undefined;
    this.#probesAt = now + probeMs;
  }

  #reach(): Reach {
    const network = this.#network;
    const { stage, time } = network;
    const { name } = this.seat;
    const { names } = stage.options;
    const { redis, hosts } = this.#connected;
    const served = names.filter((node) => !stage.server(node).isFull || redis.includes(node));
    // Once a shutdown has stopped sshd, only an open session answers.
    const loggedIn = names.filter(
      (node) => stage.machine(node).shutdown !== 'services' || hosts.includes(node),
    );
    return {
      redis: served.filter((node) => network.reaches(name, node) && hears(stage.server(node), time.now)),
      hosts: loggedIn.filter((node) => network.reaches(`${name}/host`, node)),
    };
  }

  #durationMs({ redis, hosts }: Reach): number {
    const { length } = this.#network.stage.options.names;
    if (hosts.length < length) return hostTimeoutMs;
    return redis.length < length ? redisTimeoutMs : 0;
  }
}
