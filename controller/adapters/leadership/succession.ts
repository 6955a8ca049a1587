import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { isIdle } from '../../../reconcilers/requests/exclusions.ts';
import type { ElectionTimes } from './election.ts';

/**
 * Election timing for controllers that run on the nodes (docs/design/database.md#election). The lease is
 * short because a primary that loses its standby and the leader together refuses writes until a successor
 * leads. A leader steps down 3 s before its lease ends, since its last command to a host, such as a renewal
 * of that node's lease, may take 3 s to arrive.
 */
export const nodeElectionTimes: ElectionTimes = {
  leaseMs: 5_500 /* safeguard: election-lease */,
  renewDeadlineMs: 2_500,
  retryMs: 400,
  attemptMs: 2_000,
};

/** The nodes whose Redis, and whose host, answered a controller's last probe. */
export interface Reach {
  readonly redis: readonly string[];
  readonly hosts: readonly string[];
}

interface Candidate {
  readonly identity: string;
  /** The node on whose machine this controller runs. */
  readonly node?: string | undefined;
  readonly reach: Reach;
}

export interface Peer extends Candidate {
  /** When (ms) the leader last saw a new report from this peer. */
  readonly heardAt: number;
}

interface LeaderView {
  readonly own: Candidate;
  readonly peers: readonly Peer[];
  readonly spec: FailoverGroupSpec;
  readonly status: Status;
  readonly now: number;
}

export interface HandOver {
  readonly to: Peer;
  readonly why: string;
}

interface Rule {
  readonly why: string;
  /** The rule must hold for this long (ms), and the peer must report after that. */
  readonly holdMs: number;
  holds(view: LeaderView, peer: Peer): boolean;
}

/** A follower reports after each probe: every second, or after the timeout of an unreachable host. */
const maxReportAgeMs = 4_000;

export function reachOf({ nodes }: Observation): Reach {
  const answering = nodes.filter(({ redis }) => ['answers', 'loading', 'busy'].includes(redis.state));
  const hosts = nodes.filter(
    (node) => node.host.state === 'answers' || (node.host.state === 'none' && answering.includes(node)),
  );
  return { redis: answering.map(({ name }) => name), hosts: hosts.map(({ name }) => name) };
}

/** True if `one` reaches every Redis and host that `other` reaches. */
export const covers = (one: Reach, other: Reach): boolean =>
  other.redis.every((node) => one.redis.includes(node)) &&
  other.hosts.every((node) => one.hosts.includes(node));

const primaryOf = ({ status, spec }: LeaderView): string =>
  status.transition?.to ?? status.currentPrimary ?? spec.primary;

function onlyPeerReachesPrimary(view: LeaderView, { reach }: Peer): boolean {
  const primary = primaryOf(view);
  return (
    !view.own.reach.redis.includes(primary) && reach.redis.includes(primary) && reach.hosts.includes(primary)
  );
}

/**
 * When to hand over; "it" is the peer. Leadership cannot flap: the peer always reaches the primary at least as well.
 */
const rules: readonly Rule[] = [
  {
    // The primary keeps running on its side of a partition, so no write is lost and no program stops.
    why: 'only it reaches the primary',
    holdMs: 1_000 /* safeguard: follow-primary */,
    holds: (view, peer) => view.status.transition === undefined && onlyPeerReachesPrimary(view, peer),
  },
  {
    // The long `holdMs` first gives the leader time to roll the change of primary back.
    why: 'only it reaches the next primary',
    holdMs: 15_000,
    holds: (view, peer) => view.status.transition !== undefined && onlyPeerReachesPrimary(view, peer),
  },
  {
    why: 'it reaches more of the group',
    holdMs: 10_000,
    holds: ({ own }, { reach }) => covers(reach, own.reach) && !covers(own.reach, reach),
  },
  {
    why: "it would outlive the primary's machine",
    holdMs: 10_000,
    holds: (view, { node, reach }) =>
      view.own.node === primaryOf(view) /* safeguard: leave-primary-only */ &&
      node !== view.own.node &&
      covers(reach, view.own.reach) &&
      isTrue(view.status, 'ReplicaInSync') &&
      isIdle({ ...view, wall: agreedWall }),
  },
];

/** Decides when the leader should hand its leadership to a better placed controller. Safety never depends on this. */
export class Succession {
  /** Since when (ms) each rule has matched each peer. */
  #matchedSince = new Map<string, number>();

  /** Returns the peer to hand over to, if a rule has matched long enough. Call it several times a second. */
  decide(view: LeaderView): HandOver | undefined {
    const { peers, now } = view;
    const matches = rules.flatMap((rule) =>
      peers
        .filter((peer) => now - peer.heardAt < maxReportAgeMs && rule.holds(view, peer))
        .map((peer) => {
          const key = `${peer.identity} ${rule.why}`;
          return { rule, peer, key, since: this.#matchedSince.get(key) ?? now };
        }),
    );
    this.#matchedSince = new Map(matches.map(({ key, since }) => [key, since]));
    const due = matches.find(({ rule, peer, since }) => peer.heardAt >= since + rule.holdMs);
    return due && { to: due.peer, why: due.rule.why };
  }
}
