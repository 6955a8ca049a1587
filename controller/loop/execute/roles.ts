import {
  type Action,
  type Effect,
  type EffectOf,
  type Outcome,
  type Refused,
  refused,
  unknown,
} from '../../../reconcilers/action.ts';
import { fenceOff, hasWriteFence, isClosedSinceStart } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { usedAddress } from '../../../reconcilers/facts/replication/replication-addresses.ts';
import { hasOnlyExpired } from '../../../reconcilers/lineage/expiry.ts';
import { historyOf, isMovedByPings, noOffset } from '../../../reconcilers/lineage/history.ts';
import { raisedLimit } from '../../../reconcilers/plan/raised-limit.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { RedisReason } from '../../adapters/redis/refusals.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';
import type { ReplicationPosition } from '../../ports/redis-node.ts';
import { done, inOrder } from './outcomes.ts';
import { persist, recordAfterRelease } from './persist.ts';
import { probeAgeMs } from './preserve.ts';
import { tryAddress } from './readdress.ts';

const demotionPauseMs = 5_000;

/**
 * REPLICAOF NO ONE, unless the node is primary already. Refused while its data is incomplete, unless
 * `evenWhileSyncing`.
 */
export async function promote(
  node: GroupNode,
  options: Omit<EffectOf<'promote'>, 'kind' | 'node'>,
  epoch: number,
  recheck?: Promise<RedisView>,
): Promise<Outcome> {
  const claimed = await node.redis.claim(epoch);
  if (claimed.kind !== 'done') return claimed;
  const view = await (recheck ?? node.redis.observe());
  if (view.state !== 'answers') return unknown(`${node.name} does not answer: ${view.state}.`);
  // safeguard: syncing-recheck
  if (view.role === 'replica' && view.link === 'syncing' && !options.evenWhileSyncing)
    return refused(
      Reason.CandidateSyncing,
      `${node.name} is still copying the data set, so its data is incomplete.`,
    );
  // The decision may be based on an old probe: this process may have been frozen since.
  if (options.onlyIfPrimaryUnreachable === true && hearsItsPrimary(view)) return primaryAlive(node);
  if (options.expectedData !== undefined && !stillHasData(view, options.expectedData))
    return refused(Reason.RoleChanged, `${node.name} has changed since it was checked.`);
  if (view.role === 'replica' && (view.errorReplies ?? 0) > (options.knownErrorReplies ?? Infinity))
    return refused(Reason.CandidateDataIncomplete, `${node.name} has rejected a write since it was checked.`);
  const limit = view.role === 'replica' ? raisedLimit(view, options.primaryMaxMemoryBytes) : undefined;
  const prepared = await inOrder([
    ...(limit === undefined ? [] : [() => node.redis.setConfig({ maxmemory: String(limit) })]),
    () => openToWrites(node, view),
  ]);
  if (prepared.kind !== 'done') return prepared;
  // A controller may have paused the node's writes to copy its data, and not resumed them.
  if (view.role === 'primary') {
    const resumed = await node.redis.resumeWrites();
    return resumed.kind === 'done' ? { kind: 'done', promoted: historyOf(view) } : resumed;
  }
  // safeguard: resume-before-promote
  const promoted = await node.redis.promote(0);
  if (promoted.kind !== 'done' || !options.evenWhileSyncing) return promoted;
  const verified = await verifyData(node, options.expectedData);
  return verified.kind === 'done' ? promoted : verified;
}

/**
 * Starts the probe for `promote` early if `admitReplicas` precedes it on the same node, so that they share a
 * round trip.
 */
export function recheckAhead(
  { nodes }: Reach,
  [action, next]: readonly Action[],
): Promise<RedisView> | undefined {
  const isShared = action?.kind === 'admitReplicas' && next?.kind === 'promote' && action.node === next.node;
  return isShared ? nodes.get(next.node)?.redis.observe() : undefined;
}

/** Rechecks a node that was promoted while syncing: the resync may have replaced its data just before the promotion. */
async function verifyData(node: GroupNode, expected: ExpectedData | undefined): Promise<Outcome> {
  if (expected === undefined) return done;
  const view = await node.redis.observe();
  if (view.state !== 'answers') return unknown(`${node.name} does not answer.`);
  if (stillHasData(view, expected)) return done;
  return refused(Reason.RoleChanged, `${node.name} no longer has the data that it was chosen for.`);
}

type ExpectedData = NonNullable<EffectOf<'promote'>['expectedData']>;

/**
 * Whether the node still has the data. If it was promoted meanwhile, its new replication ID continues the expected one.
 */
function stillHasData(view: Extract<RedisView, { state: 'answers' }>, expected: ExpectedData): boolean {
  const { replicationId, previousReplicationId, offset } = view;
  const hasSameId = replicationId === expected.replicationId;
  const continuesId = view.role === 'primary' && previousReplicationId === expected.replicationId;
  return (hasSameId || continuesId) && (offset >= expected.offset || expected.offset === noOffset);
}

/** Whether the replica heard from its primary in the last second or so: we make primaries ping every second. */
function hearsItsPrimary(view: RedisView): boolean {
  if (view.state !== 'answers' || view.role !== 'replica' || view.link !== 'up') return false;
  return view.lastIoSeconds !== undefined && view.lastIoSeconds <= 1;
}

const primaryAlive = (node: GroupNode): Outcome =>
  refused(Reason.PrimaryNotAnswering, `${node.name} is connected to its primary, so the primary is alive.`);

/**
 * Lifts the write fence (`min-replicas-to-write`). A newly promoted node has no replicas, so it would refuse
 * all writes.
 */
export async function openToWrites(node: GroupNode, view: RedisView): Promise<Outcome> {
  const isFenced = view.state === 'answers' && hasWriteFence(view);
  return isFenced ? node.redis.setConfig(fenceOff) : done;
}

/** How long (ms) a new primary waits before it saves its role, so that disconnected clients can reconnect first. */
const reconnectMs = 60;
/**
 * The longer wait (ms) if a failover has just started programs. The save and the next pass would compete for their CPU.
 */
const programStartMs = 300;

/**
 * Saves the role for the next start. A primary waits first: CONFIG REWRITE blocks all clients for its fsync (3–25 ms).
 */
export async function persistRole(
  reach: Reach,
  node: GroupNode,
  { epoch, done: before }: { readonly epoch: number; readonly done: readonly Effect[] },
): Promise<Outcome> {
  const claimed = await node.redis.claim(epoch);
  if (claimed.kind !== 'done') return claimed;
  const position = await node.redis.position();
  if (position.kind !== 'done') return position;
  const hasDone = (wanted: Effect['kind']): boolean => before.some(({ kind }) => kind === wanted);
  const waitMs = hasDone('promote') && hasDone('startUnits') ? programStartMs : reconnectMs;
  if (position.value.role === 'primary') await reach.clock.sleep(waitMs);
  return persist(node, epoch);
}

/**
 * Makes a node a replica of `to`, which must be a primary unless the plan expects it to be down or not yet promoted.
 */
export async function repoint(
  node: GroupNode,
  to: GroupNode,
  options: Omit<EffectOf<'repoint'>, 'kind' | 'node' | 'to'> & { readonly epoch: number },
): Promise<Outcome> {
  const claimed = await node.redis.claim(options.epoch);
  if (claimed.kind !== 'done') return claimed;
  const target = await to.redis.position();
  if (options.whileDown === true) {
    if (target.kind === 'done') return refused(Reason.RoleChanged, `${to.name} is back.`);
  } else if (target.kind !== 'done') return target;
  else if (options.beforePromotion === true) {
    if (hearsItsPrimary(await node.redis.observe())) return primaryAlive(node);
  } else if (target.value.role !== 'primary')
    return refused(Reason.RoleChanged, `${to.name} is not a primary.`);
  const checked = await pauseAndRecheck(node, target.kind === 'done' ? target.value : undefined, options);
  if (checked.kind !== 'done') return checked;
  // If this fails, the node must still become a replica. The next pass sets the login again.
  if (options.setLogin === true) await node.redis.setReplicationLogin();
  const followed = await inOrder([
    ...(options.unpauseFirst === true ? [() => node.redis.resumeWrites()] : []),
    ...(options.makeReadOnly === true ? [() => node.redis.setConfig({ 'replica-read-only': 'yes' })] : []),
    () => node.redis.follow(to.endpoint),
    // `closed`: as a second primary, the node was made to refuse writes. That must end before its next promotion.
    ...(options.closed === true ? [() => node.redis.setConfig(fenceOff)] : []),
    ...(options.wasPrimary ? [() => releaseClients(node)] : []),
  ]);
  if (followed.kind !== 'done') return followed;
  const saved = await persist(node, options.epoch);
  const subscribers = followed.detail?.subscribers;
  return saved.kind === 'done' && subscribers !== undefined
    ? { ...saved, detail: { ...saved.detail, subscribers } }
    : saved;
}

/**
 * Disconnects a demoted node's clients, which would get READONLY. Always unpauses, since a pause blocks replication.
 */
async function releaseClients({ redis }: GroupNode): Promise<Outcome> {
  const dropped = await redis.dropClients('demoted');
  const resumed = await redis.resumeWrites();
  return dropped.kind === 'done' && resumed.kind !== 'done' ? resumed : dropped;
}

/**
 * Refuses a repoint if the node was promoted since the probe, or has writes beyond `expectedOffset` that the
 * resync would discard. PINGs and expiring keys do not count. A primary is paused for that check, and stays
 * paused until its demotion.
 */
async function pauseAndRecheck(
  node: GroupNode,
  target: ReplicationPosition | undefined,
  options: Pick<EffectOf<'repoint'>, 'expectedOffset' | 'expectedChanges' | 'wasPrimary' | 'closed'>,
): Promise<Outcome> {
  const { expectedOffset, wasPrimary, closed } = options;
  if (expectedOffset === undefined && wasPrimary) return done;
  const current = await node.redis.position();
  if (current.kind !== 'done') return current;
  const isPrimary = current.value.role === 'primary';
  if (isPrimary && !wasPrimary)
    return refused(Reason.RoleChanged, `${node.name} was promoted after it was checked.`);
  // safeguard: offset-recheck
  if (expectedOffset === undefined) return done;
  const position = isPrimary ? await node.redis.pauseWrites(demotionPauseMs) : current;
  if (position.kind !== 'done') return position;
  const { replicationId, offset } = position.value;
  if (replicationId === target?.replicationId || offset <= expectedOffset) return done;
  if (closed === true && isMovedByPings(expectedOffset, offset, probeAgeMs)) return done;
  if (await hasAcceptedNoWrite(node, options)) return done;
  // The repoint is off, so unpause. A node that was closed for a snapshot stays paused: the snapshot would
  // lack new writes.
  if (isPrimary && closed !== true) await node.redis.resumeWrites();
  return refused(Reason.RoleChanged, `${node.name} has new data since it was checked.`);
}

/** Whether only expiring keys, and no client's write, have moved the node's offset. */
async function hasAcceptedNoWrite(
  { redis }: GroupNode,
  { closed, expectedChanges }: Pick<EffectOf<'repoint'>, 'closed' | 'expectedChanges'>,
): Promise<boolean> {
  if (closed !== true && expectedChanges === undefined) return false;
  const view = await redis.observe();
  if (view.state !== 'answers') return false;
  const isClosed = closed === true && view.role === 'primary' && isClosedSinceStart(view);
  return hasOnlyExpired({ ...view, isClosed }, expectedChanges);
}

export function applyConfig(
  node: GroupNode,
  options: Omit<EffectOf<'applyConfig'>, 'kind' | 'node'>,
  epoch: number,
): Promise<Outcome> {
  const { redis } = node;
  return inOrder([
    () => redis.claim(epoch),
    ...(options.replicationLogin ? [() => redis.setReplicationLogin()] : []),
    () => setEach(node, options.settings),
    // A setting that may soon change again (`mayPass`) is saved only once it has lasted. A transient one never is.
    ...(options.mayPass === true || options.isTransient === true ? [] : [() => persist(node, epoch)]),
  ]);
}

/**
 * Runs CONFIG SET. Redis stops at the first invalid value. Each setting is then sent alone, so that the others apply.
 */
async function setEach({ redis }: GroupNode, settings: Readonly<Record<string, string>>): Promise<Outcome> {
  const isInvalid = (outcome: Outcome): outcome is Refused =>
    outcome.kind === 'refused' && outcome.reason === RedisReason.InvalidSetting;
  const batchOutcome = await redis.setConfig(settings);
  if (!isInvalid(batchOutcome) || Object.keys(settings).length === 1) return batchOutcome;
  const refusals = new Map<string, Refused>();
  for (const [name, value] of Object.entries(settings)) {
    const outcome = await redis.setConfig({ [name]: value });
    if (isInvalid(outcome)) refusals.set(name, outcome);
    else if (outcome.kind !== 'done') return outcome;
  }
  if (refusals.size === 0) return done;
  const failures = [...refusals.values()];
  const [message, startOnly] = [
    failures.map((one) => one.message).join('; '),
    failures.flatMap((one) => one.startOnly ?? []),
  ];
  return { ...batchOutcome, message, settings: [...refusals.keys()], startOnly };
}

/** Sets which replicas may resync from this node. `setGuard` turns that restriction, the resync guard, on or off. */
export function admitReplicas(
  { redis }: GroupNode,
  { replicas, runId }: EffectOf<'admitReplicas'>,
  epoch: number,
): Promise<Outcome> {
  return inOrder([() => redis.claim(epoch), () => redis.admitReplicas(replicas, runId)]);
}

export function setGuard(
  clock: Clock,
  node: GroupNode,
  { on, isSavedLater }: Omit<EffectOf<'setGuard'>, 'kind' | 'node'>,
  epoch: number,
): Promise<Outcome> {
  return inOrder([
    () => node.redis.claim(epoch),
    () => node.redis.setGuard(on),
    ...(on ? [] : [() => unpin(clock, node)]),
    ...(isSavedLater === true ? [] : [() => persist(node, epoch)]),
    ...(on ? [] : [() => recordAfterRelease(node, epoch)]),
  ]);
}

/** Points a replica at its primary's host name again: without a controller, a pinned IP address could go stale. */
async function unpin(clock: Clock, node: GroupNode): Promise<Outcome> {
  const view = await node.redis.observe();
  if (!('isPinned' in view)) return done;
  if (view.link !== 'up') return node.redis.follow(view.of, 'verbatim');
  // Perhaps only the controller can resolve that name.
  return tryAddress(clock, node, { address: view.of, fallback: usedAddress(view), ms: 2_000 });
}
