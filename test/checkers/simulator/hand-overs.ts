import type { Reach } from '../../../controller/adapters/leadership/succession.ts';
import { reachOf, Succession } from '../../../controller/adapters/leadership/succession.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { ControllerSeat } from './controller-seat.ts';
import type { FollowerReports } from './follower-reports.ts';
import type { SimStore } from './sim-store.ts';

type Standing = Parameters<Succession['decide']>[0];

const decideMs = 250;
/** Longer (ms) than any rule of the succession has to hold. */
const foreverMs = 3_600_000;

/** Runs the production `Succession` for one term. It sets no timer while no handover can become due, so that time can leap. */
export class HandOvers {
  readonly leader: ControllerSeat;
  readonly #followers: readonly FollowerReports[];
  readonly #store: SimStore;
  readonly #succession = new Succession();
  #reach: Reach | undefined;
  #decidesAt = 0;
  #isWaiting = false;

  constructor(leader: ControllerSeat, followers: readonly FollowerReports[], store: SimStore) {
    this.leader = leader;
    this.#followers = followers.filter(({ seat }) => seat !== leader);
    this.#store = store;
  }

  observed(observation: Observation): void {
    this.#reach = reachOf(observation);
    this.#decidesAt = Math.min(this.#decidesAt, this.#store.network.time.now);
  }

  /** The successor, and why, once a handover is due. To be called after every event. */
  due(): { readonly to: ControllerSeat; readonly why: string } | undefined {
    const { spec, status, network } = this.#store;
    const { now } = network.time;
    if (this.#reach === undefined || now < this.#decidesAt || !this.leader.canRenew()) return undefined;
    this.#decidesAt = now + decideMs;
    const own = { identity: this.leader.name, node: this.leader.node, reach: this.#reach };
    const peers = this.#followers.flatMap(({ report }) => report ?? []);
    const standing = { own, peers, spec, status, now };
    const handOver = this.#succession.decide(standing);
    const to = this.#followers.find(({ seat }) => seat.name === handOver?.to.identity)?.seat;
    if (handOver !== undefined && to !== undefined) return { to, why: handOver.why };
    if (this.#followers.some(({ isChanging }) => isChanging) || becomesDue(standing)) this.#wake();
    return undefined;
  }

  #wake(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#store.network.time.after(decideMs, () => {
      this.#isWaiting = false;
      this.#decidesAt = 0;
    });
  }
}

/** Whether a handover would follow if nothing changed. */
function becomesDue(standing: Standing): boolean {
  const trial = new Succession();
  trial.decide(standing);
  const peers = standing.peers.map((peer) => ({ ...peer, heardAt: peer.heardAt + foreverMs }));
  return trial.decide({ ...standing, peers, now: standing.now + foreverMs }) !== undefined;
}
