import { refused, unknown } from '../action.ts';
import type { RedisData } from '../facts/observation.ts';
import { lacksKeys } from '../facts/replication/integrity.ts';
import { hasReached } from '../lineage/compare.ts';
import { pingBytes } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';

/**
 * The role swap of a switchover as a pure state machine: pause writes on `from`, wait for `to` to catch up,
 * demote, promote, disconnect clients, unpause. The caller runs each command and feeds the reply back.
 * Demoting FIRST means that a crash leaves no primary, never two. docs/design/switchover.md explains the
 * order, and why there is no CONFIG REWRITE.
 */
export type HandOverCommand =
  | { readonly run: 'pauseWrites'; readonly node: 'from'; readonly milliseconds: number }
  | { readonly run: 'position'; readonly node: 'from' | 'to' }
  /** Reads the replication positions of both nodes at once. */
  | { readonly run: 'positions'; readonly node: 'to' }
  /** Demotes the old primary with REPLICAOF, and reads the new primary's position meanwhile. */
  | { readonly run: 'follow'; readonly node: 'from' }
  | { readonly run: 'promote'; readonly node: 'to' | 'from' }
  | { readonly run: 'resumeWrites'; readonly node: 'from' }
  | { readonly run: 'dropClients'; readonly node: 'from' };

export interface Position
  extends Pick<RedisData, 'replicationId' | 'offset' | 'errorReplies' | 'evictedKeys'> {
  readonly role: 'primary' | 'replica';
  readonly persistentKeys?: number;
}

/** The reply to a command; `position` is there when the command asked for one. */
export type HandOverReply =
  | {
      readonly kind: 'done';
      readonly position?: Position;
      /** The old primary's position, if both nodes were asked. */
      readonly source?: Position;
      /** The offset at which the old primary was demoted. */
      readonly finalOffset?: number;
    }
  | { readonly kind: 'refused' | 'unknown'; readonly reason: string; readonly message: string };

export type HandOverEnd =
  /** The roles are swapped. `writeGapMs`: from the request for the pause to the confirmation of the promotion. */
  | { readonly kind: 'done'; readonly writeGapMs: number; readonly polls: number }
  /** Nothing changed: the old primary accepts writes again. */
  | { readonly kind: 'refused'; readonly reason: string; readonly message: string }
  /** How far the handover got is unknown: probe again. The recorded transition finishes it. */
  | { readonly kind: 'unknown'; readonly reason: string; readonly message: string };

/**
 * The normal order is `pause`, `poll` until the replica has caught up, `demote`, `drain` if the last bytes
 * are in flight, `promote`, `drop` to disconnect clients, and `release` to unpause. `look…` checks a command
 * whose outcome is unknown. To give up, `rollBack` unpauses. After a demotion, `promoteAgain` first promotes
 * the OLD primary to undo that.
 */
type Stage = keyof typeof commands;

export interface HandOverState {
  readonly stage: Stage;
  /** When the pause was requested, and how long it lasts (ms). */
  readonly pausedAt: number;
  readonly budgetMs: number;
  /** No command may begin when less than this (ms) is left of the pause, since it could take effect after the pause. */
  readonly reserveMs: number;
  /** The replication id of the old primary at the last probe. If it has restarted since, it has another one. */
  readonly history?: string | undefined;
  /** A replica with more `errorReplies` has rejected a write since the last probe. */
  readonly knownErrorReplies?: number | undefined;
  /** A replica with more `evictedKeys` has evicted keys since the last probe. */
  readonly knownEvictedKeys?: number | undefined;
  /** The paused primary's position, which the replica must reach. */
  readonly target?: Position;
  readonly demoted?: { readonly offset: number; readonly at: number };
  readonly promotedAt?: number;
  readonly polls: number;
  readonly promotions: number;
  /** The result to return once the rollback in progress is complete. */
  readonly end?: HandOverEnd;
}

export interface HandOverStep {
  readonly state: HandOverState;
  readonly next: HandOverCommand | HandOverEnd;
}

/** How often a promotion with an unknown outcome is tried in all. After that, the recorded transition finishes it. */
const maxPromotions = 3;
/** How long (ms) the promotion waits for what the old primary sent just before its demotion. */
const drainMs = 500;

const commands = {
  pause: { run: 'pauseWrites', node: 'from', milliseconds: 0 },
  poll: { run: 'positions', node: 'to' },
  demote: { run: 'follow', node: 'from' } /* safeguard: demote-first */,
  drain: { run: 'position', node: 'to' },
  lookDemoted: { run: 'position', node: 'from' },
  promote: { run: 'promote', node: 'to' } /* safeguard: promote-second */,
  lookPromoted: { run: 'position', node: 'to' },
  promoteAgain: { run: 'promote', node: 'from' },
  rollBack: { run: 'resumeWrites', node: 'from' } /* safeguard: rollback */,
  drop: { run: 'dropClients', node: 'from' },
  release: { run: 'resumeWrites', node: 'from' },
} as const satisfies Record<string, HandOverCommand>;

export function isEnd(next: HandOverCommand | HandOverEnd): next is HandOverEnd {
  return 'kind' in next;
}

/** Returns the first step, CLIENT PAUSE. `reserveMs` must be at least the adapter's command timeout. */
export function beginHandOver(
  now: number,
  budgetMs: number,
  reserveMs: number,
  history?: string,
): HandOverStep {
  const state: HandOverState = {
    stage: 'pause',
    pausedAt: now,
    budgetMs,
    reserveMs,
    history,
    polls: 0,
    promotions: 0,
  };
  // safeguard: write-pause
  return { state, next: { run: 'pauseWrites', node: 'from', milliseconds: budgetMs } };
}

const goTo = (state: HandOverState, stage: Stage): HandOverStep => ({
  state: { ...state, stage },
  next: commands[stage],
});
const finish = (state: HandOverState, end: HandOverEnd): HandOverStep => ({ state, next: end });

/** Nothing irreversible has happened: resumes writes and ends with the reason. */
const rollBack = (state: HandOverState, end: HandOverEnd): HandOverStep =>
  goTo({ ...state, end }, 'rollBack');

const incompleteDataEnd = refused(
  Reason.CandidateDataIncomplete,
  'The replica rejected writes, evicted keys or has fewer keys than the primary, so it needs a full resync. Check the log of its Redis.',
);

/** Returns the next step, given the reply to the last command. `now` (ms) is on the clock that `beginHandOver` got. */
export function advanceHandOver(state: HandOverState, reply: HandOverReply, now: number): HandOverStep {
  return stages[state.stage](state, reply, now);
}

type Advance = (state: HandOverState, reply: HandOverReply, now: number) => HandOverStep;

/** Takes the old primary's position, which comes with the reply to the pause, as the target for the replica. */
const afterPause: Advance = (state, reply, now) => {
  if (reply.kind === 'refused') return finish(state, refused(reply.reason, reply.message));
  const position = positionOf(reply);
  if (position === undefined) return rollBack(state, endOf(reply));
  if (position.role !== 'primary')
    return rollBack(state, refused(Reason.RoleChanged, 'The old primary is no longer a primary.'));
  // A restarted primary may have less data than its replicas, which then copy from it.
  if (state.history !== undefined && position.replicationId !== state.history)
    return rollBack(state, refused(Reason.RoleChanged, 'The old primary restarted in the meantime.'));
  return withinPause({ ...state, target: position }, 'poll', now);
};

/** True if at most one PING follows `target`. PINGs move the offset even during a pause, and no write is that short. */
const hasNoWritesSince = (target: Position, offset: number): boolean =>
  [0, pingBytes].includes(offset - target.offset);

/** Demotes once the replica has caught up. Rechecks the old primary too: it may have died, or been unpaused. */
const afterPoll: Advance = (state, reply, now) => {
  const { position, source } = reply.kind === 'done' ? reply : {};
  if (position === undefined || source === undefined || state.target === undefined)
    return rollBack(state, endOf(reply));
  if (position.role !== 'replica')
    return rollBack(state, refused(Reason.RoleChanged, 'The new primary is no longer a replica.'));
  if (source.role !== 'primary' || source.replicationId !== state.target.replicationId)
    return rollBack(state, refused(Reason.RoleChanged, 'The old primary is no longer a primary.'));
  const isQuiet = hasNoWritesSince(state.target, source.offset);
  // safeguard: caught-up
  const hasCaughtUp = isQuiet && hasReached(position, state.target);
  if (hasDroppedWrites(state, position) || (hasCaughtUp && lacksKeys(position, state.target)))
    return rollBack(state, incompleteDataEnd);
  // The target moves to the old primary's newest position, unless the replica has caught up and lacks only a PING.
  const target = hasCaughtUp && !hasReached(position, source) ? state.target : source;
  return withinPause({ ...state, target, polls: state.polls + 1 }, hasCaughtUp ? 'demote' : 'poll', now);
};

function hasDroppedWrites(state: HandOverState, position: Position): boolean {
  // safeguard: rejected-last-write
  const hasRejected = (position.errorReplies ?? 0) > (state.knownErrorReplies ?? 0);
  return hasRejected || (position.evictedKeys ?? 0) > (state.knownEvictedKeys ?? Number.POSITIVE_INFINITY);
}

/** Takes the next step only if the pause certainly lasts until its end. Otherwise new writes could slip in. */
function withinPause(state: HandOverState, stage: Stage, now: number): HandOverStep {
  const pauseLeftMs = state.pausedAt + state.budgetMs - now;
  if (pauseLeftMs > state.reserveMs) return goTo(state, stage);
  return rollBack(
    state,
    refused(
      Reason.CatchUpTimeout,
      `The replica did not catch up within ${state.budgetMs / 1000} s (switchover.catchUpTimeoutSeconds).`,
    ),
  );
}

const afterDemote: Advance = (state, reply, now) => {
  // safeguard: final-offset
  const offset = ('finalOffset' in reply ? reply.finalOffset : state.target?.offset) ?? 0;
  // safeguard: demotion-confirmed
  if (reply.kind === 'done') return afterDrain({ ...state, demoted: { offset, at: now } }, reply, now);
  return reply.kind === 'refused'
    ? rollBack(state, refused(reply.reason, reply.message))
    : goTo(state, 'lookDemoted');
};

/** Waits for the demoted primary's last byte, even of a PING. Without it, that node would need a full resync. */
const afterDrain: Advance = (state, reply, now) => {
  const { target, demoted } = state;
  const position = positionOf(reply);
  if (target === undefined || demoted === undefined || position?.role === 'primary')
    return goTo(state, 'promote');
  if (position !== undefined && hasDroppedWrites(state, position))
    return goTo({ ...state, end: incompleteDataEnd }, 'promoteAgain');
  // If the last bytes are late or the replica does not answer, promote only if it can lack no more than a PING.
  const isIntact = position === undefined || hasReached(position, target);
  if (position !== undefined && isIntact) {
    if (hasReached(position, { ...target, offset: demoted.offset })) return goTo(state, 'promote');
    if (now - demoted.at < drainMs) return goTo({ ...state, polls: state.polls + 1 }, 'drain');
  }
  // safeguard: has-last-write
  if (isIntact && hasNoWritesSince(target, demoted.offset)) return goTo(state, 'promote');
  const end = refused(Reason.RoleChanged, "The new primary lacks the old one's last writes.");
  return goTo({ ...state, end }, 'promoteAgain');
};

/** The demotion's outcome was unknown: go on only if it happened, and before any further write. */
const afterProbeDemoted: Advance = (state, reply) => {
  const position = positionOf(reply);
  if (position === undefined)
    return finish(state, unknown('It is not known whether the old primary was demoted.'));
  if (position.role === 'primary') return rollBack(state, unknown('The old primary was not demoted.'));
  const isAtTarget = position.offset === state.target?.offset;
  return isAtTarget
    ? goTo(state, 'promote')
    : finish(state, unknown('The old primary took writes before it was demoted.'));
};

const afterPromote: Advance = (state, reply, now) => {
  if (reply.kind === 'done') return goTo({ ...state, promotedAt: now }, 'drop');
  if (reply.kind === 'refused')
    return goTo({ ...state, end: refused(reply.reason, reply.message) }, 'promoteAgain');
  return goTo({ ...state, promotions: state.promotions + 1 }, 'lookPromoted');
};

const afterProbePromoted: Advance = (state, reply, now) => {
  const position = positionOf(reply);
  if (position?.role === 'primary') return goTo({ ...state, promotedAt: now }, 'drop');
  if (position === undefined || state.promotions >= maxPromotions)
    return finish(state, unknown('It is not known whether the new primary was promoted.'));
  return goTo(state, 'promote');
};

/** The new primary cannot be promoted: the old one, which has every write, is promoted again. */
const afterPromoteAgain: Advance = (state, reply) =>
  reply.kind === 'done' && state.end !== undefined
    ? goTo(state, 'rollBack')
    : finish(
        state,
        unknown('The new primary refused its promotion, and the old one could not be promoted again yet.'),
      );

const afterRollBack: Advance = (state, reply) => {
  const end = state.end ?? unknown('The handover was rolled back.');
  if (reply.kind === 'done' || end.kind !== 'refused') return finish(state, end);
  // A pause that could not be ended expires by itself, so it is still true that nothing changed.
  return finish(state, { ...end, message: `${end.message} Writes resume when the pause ends.` });
};

/** Unpauses only once the clients are disconnected, because the demoted node would refuse their waiting writes. */
const afterDrop: Advance = (state, reply) =>
  reply.kind === 'done'
    ? goTo(state, 'release')
    : finish(state, unknown("The old primary's clients could not be disconnected."));

const afterRelease: Advance = (state, reply) =>
  reply.kind === 'done'
    ? finish(state, {
        kind: 'done',
        writeGapMs: (state.promotedAt ?? state.pausedAt) - state.pausedAt,
        polls: state.polls,
      })
    : finish(state, unknown('The pause of the old primary could not be ended.'));

function positionOf(reply: HandOverReply): Position | undefined {
  return reply.kind === 'done' ? reply.position : undefined;
}

function endOf(reply: HandOverReply): HandOverEnd {
  return reply.kind === 'refused'
    ? refused(reply.reason, reply.message)
    : unknown(reply.kind === 'unknown' ? reply.message : 'Redis did not report its replication offset.');
}

const stages: Readonly<Record<Stage, Advance>> = {
  pause: afterPause,
  poll: afterPoll,
  demote: afterDemote,
  drain: afterDrain,
  lookDemoted: afterProbeDemoted,
  promote: afterPromote,
  lookPromoted: afterProbePromoted,
  promoteAgain: afterPromoteAgain,
  rollBack: afterRollBack,
  drop: afterDrop,
  release: afterRelease,
};
