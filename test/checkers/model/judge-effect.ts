import { acceptDataOfAnnotation, failbackAnnotation } from '../../../crd/annotations.ts';
import type { Status, Transition } from '../../../crd/status.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { ModelRedis } from './model-redis.ts';
import { bytesPerWrite } from './model-redis.ts';
import type { ModelState } from './model-state.ts';
import type { ModelWorld } from './model-world.ts';
import { isAtWork } from './model-world.ts';

/**
 * Checks S2 to S5 at the moment of each effect, from the state of the simulated world alone: which data each node has, which
 * writes were acknowledged, and which replicas hear their primary. The planner's own reasoning is not used.
 */

/** failover.cooldownSeconds of the model's spec. */
const cooldownMs = 6_000;
/** Twice its failover.unreachableAfterSeconds. */
const doubledWaitMs = 6_000;

const isPlanned = ({ kind }: Transition): boolean => kind === 'Switchover' || kind === 'Failback';

const lacking = (held: readonly number[], by: readonly number[]): number[] =>
  held.filter((write) => !by.includes(write));

/** The operator has said, of this question, that the data of `node` is to be kept: what that costs is theirs. */
function hasAccepted({ annotations, status }: ModelState, node: string): boolean {
  const [named, epoch] = (annotations[acceptDataOfAnnotation] ?? '').split('@');
  const present = status.epoch ?? 0;
  const asked = status.transition?.fromEpoch ?? status.failedAttempt?.fromEpoch ?? present;
  return named === node && Number(epoch) <= present && Number(epoch) >= asked;
}

const isAlive = (world: ModelWorld, redis: ModelRedis): boolean =>
  redis.process === 'running' && world.host(redis.name).powered;

/** Whether `replica` really hears `primary` right now. */
function hears(world: ModelWorld, replica: ModelRedis, primary: ModelRedis): boolean {
  return (
    isAlive(world, replica) &&
    isAlive(world, primary) &&
    primary.role === 'primary' &&
    replica.role === 'replica' &&
    replica.of === primary.name &&
    replica.link === 'up' &&
    world.now - replica.heardAt < 2_000 &&
    world.reaches(replica.name, primary.name)
  );
}

/** S5: a failover is decided though a replica that answers us hears the primary, which does not answer us. */
export function judgeDecision(state: ModelState, { verdict, actions }: Decision): void {
  const { change } = verdict;
  const { world } = state;
  if (verdict.blocked?.reason === 'CoolingDown') judgeHeldByCooldown(state);
  if (change?.kind !== 'Failover' || !actions.some(({ kind }) => kind === 'promote')) return;
  const primary = world.get(change.from);
  const answersUs = isAlive(world, primary) && world.reaches('@', primary.name);
  judgeWhole(state, primary, change.to);
  if (answersUs) return;
  judgeCooldown(state, primary, change.to);
  judgeMode(state, change.to);
  judgePatience(state, primary, change.to);
  for (const replica of world.redis)
    if (world.reaches('@', replica.name) && hears(world, replica, primary))
      world.violate(`S5: failover from ${primary.name} while ${replica.name} hears it`);
}

/**
 * An append-only file brings back all that a primary had, though without a previous replication ID. Its size
 * proves that, if the primary was seen before: one whose own promotion is not over yet was not.
 */
function judgeWhole({ world, status }: ModelState, primary: ModelRedis, to: string): void {
  if (!primary.appendOnly || primary.role === 'replica' || status.transition !== undefined) return;
  if (!isAlive(world, primary) || !world.reaches('@', primary.name)) return;
  if (lacking(world.get(to).data.log, primary.data.log).length === 0)
    world.violate(`whole: a failover from ${primary.name}, which answers and has all its data`);
}

/** How long (ms) a group may be down before somebody starts what crashed: a probe, and the pause after the last start. */
const downMs = 6_000;

/** The controller does nothing although Redis accepts no writes and it could help. */
export function judgeStandstill(state: ModelState): void {
  if (state.paused) return;
  judgeAllDown(state);
  judgeStalled(state);
}

/** The longest wait (ms) for a primary that loads or runs an unkillable script: the limit plus one probe. */
const stalledMs = 6_000;

function judgeStalled({ world, status, memory, manual }: ModelState): void {
  const { currentPrimary: last = '', lastTransition } = status;
  const primary = world.redis.find(({ name }) => name === last);
  const { process, stall, stalledAt = 0, foundAt = world.now, isNoticed } = primary ?? {};
  const isLasting =
    isNoticed === true && process === 'hung' && (stall === 'loading' || stall === 'endlessScript');
  const downSince = Math.max(stalledAt, foundAt, memory.nodes[last]?.redisDownSince ?? world.now);
  if (!isLasting || manual || world.now - downSince < stalledMs) return;
  const isCooling = world.now - Date.parse(lastTransition?.completionTime ?? '1970-01-01') < cooldownMs;
  const isWhole = world.cuts.size + world.pulled.size + world.parted.size === 0;
  const standby = world.redis.find((redis) => isAlive(world, redis) && redis.of === last && redis.wasUp);
  if (standby !== undefined && isWhole && !isCooling)
    world.violate(`standstill: ${last} takes no writes, and ${standby.name} does not take over`);
}

/** Every Redis is down, the last primary crashed, and its host could start it. */
function judgeAllDown({ world, status, memory }: ModelState): void {
  const { currentPrimary: last = '' } = status;
  const isDown = world.redis.every(
    ({ name, process }) =>
      (process === 'crashed' || process === 'stopped') &&
      world.host(name).powered &&
      world.reaches('@', name) &&
      world.reaches('@host', name),
  );
  if (!isDown || memory.nodes[last]?.redisStarts !== undefined) return;
  const { process, endedAt } = world.get(last);
  if (process === 'crashed' && world.now - endedAt > downMs)
    world.violate(`standstill: no Redis runs, and ${last}, which crashed, is not started`);
}

/** failover.stoppedGraceSeconds and blockedAfterSeconds of the model's spec. */
const graceMs = 2_000;
const blockedMs = 8_000;

/** A clean restart and one long command get the time that the policy allows, even after earlier timeouts. */
function judgePatience({ world, status }: ModelState, primary: ModelRedis, to: string): void {
  if (status.transition?.to === to || world.get(to).role === 'primary') return;
  const { name, process, endedAt, stall, stalledAt, isNoticed } = primary;
  // To an observer it was down the whole time.
  if (!isNoticed) return;
  const works = process === 'hung' && stall === 'command' && world.host(name).powered;
  if (process === 'stopped' && world.now - endedAt < graceMs)
    world.violate(`patience: a failover from ${name}, which was stopped cleanly a moment ago`);
  if (works && world.reaches('@host', name) && world.now - stalledAt < blockedMs)
    world.violate(`patience: a failover from ${name}, which works on one command`);
}

/** failover.mode: Manual lets a person say when, by asking for the node. */
function judgeMode(state: ModelState, to: string): void {
  const { world, manual, primary } = state;
  if (manual && primary !== to && world.get(to).role !== 'primary')
    world.violate(`mode: a failover to ${to} that nobody asked for`);
}

/** Nobody's role, units or power change while the group is paused, and the resync guard stays on; records, and letting the primary take writes, go on. */
export function judgePaused({ world }: ModelState, what: string): void {
  const [command = ''] = what.split(' ');
  if (!['record', 'claim', 'config', 'persist', 'admit', 'guard'].includes(command))
    world.violate(`pause: ${what} in a paused group`);
}

/** S8, checked on each plan as it is decided, under any faults: no command may find its work already done. */
export function judgeNeedless({ world }: ModelState, { actions }: Decision, units: readonly string[]): void {
  const stopped = new Set<string>();
  for (const action of actions) {
    if (action.kind === 'stopUnits' || action.kind === 'startUnits') {
      const own = world.host(action.node).units.filter((_unit, at) => action.units.includes(units[at] ?? ''));
      const isDone = own.every((unit) => isAtWork(unit) === (action.kind === 'startUnits'));
      if (isDone && !stopped.has(action.node))
        world.violate(`S8: ${action.kind} on ${action.node} has nothing to do`);
      if (action.kind === 'stopUnits') stopped.add(action.node);
    }
    if (action.kind === 'repoint' && !action.wasPrimary) {
      const { role, of } = world.get(action.node);
      if (role === 'replica' && of === action.to)
        world.violate(`S8: ${action.node} is made a replica of ${action.to} and is one`);
    }
  }
}

/** S8: a machine is switched off where its host could have done what was needed. */
export function judgePowerOff({ world }: ModelState, node: string): void {
  const redis = world.get(node);
  const hostAnswers = world.host(node).powered && world.reaches('@host', node);
  if (redis.process === 'running' && world.host(node).powered && world.reaches('@', node))
    world.violate(`S8: ${node} is switched off though its Redis answers`);
  if (hostAnswers && redis.process !== 'running' && redis.process !== 'hung')
    world.violate(`S8: ${node} is switched off though its host answers and its Redis has ended`);
}

/** During the cooldown, a primary that still runs is replaced only on request, or after twice the usual wait. */
function judgeCooldown(state: ModelState, from: ModelRedis, to: string): void {
  const { world, status, memory, primary, annotations } = state;
  if (from.process === 'crashed' || from.process === 'stopped' || !world.host(from.name).powered) return;
  const last = status.lastTransition;
  const isFailback = annotations[failbackAnnotation] === String(status.epoch ?? 0);
  if (primary === to && (status.lastRequestedPrimary !== to || isFailback)) return;
  if (last?.kind !== 'Failover' || status.transition?.to === to || world.get(to).role === 'primary') return;
  const unreachableMs = world.now - (memory.nodes[from.name]?.redisDownSince ?? world.now);
  if (world.now - Date.parse(last.completionTime) < cooldownMs && unreachableMs < doubledWaitMs)
    world.violate(`cooldown: a failover to ${to} follows the last one, though ${from.name} may recover`);
}

/** The cooldown never keeps a primary whose host has reported its crash. */
function judgeHeldByCooldown({ world, status: { currentPrimary: name = '' } }: ModelState): void {
  const primary = world.redis.find((redis) => redis.name === name);
  if (primary?.process !== 'crashed' || primary.endedAt === world.now) return;
  if (world.host(name).powered && world.reaches('@host', name))
    world.violate(`cooldown: ${name} has crashed, and the failover waits`);
}

/** S3: what only this node holds is about to be overwritten, and no copy of it is kept. */
export function judgeFollow(state: ModelState, node: string, to: string): void {
  const { world } = state;
  judgeDeposed(state, `${node} is made a replica of ${to}`);
  if (hasAccepted(state, to)) return;
  const own = world.get(node);
  if (own.role === 'replica' && own.of === to) return;
  const gone = lacking(lacking(own.data.log, world.get(to).data.log), world.preserved);
  if (gone.length > 0)
    world.violate(
      `S3: ${node} is made a replica of ${to}, and ${gone.length} acknowledged writes are dropped`,
    );
}

/** S3: a guarded replica is about to resync, and no snapshot has the writes that its primary lacks. */
export function judgeAdmission(state: ModelState, node: string, by: string): void {
  const { world } = state;
  const { of, guard, data } = world.get(node);
  if (of !== by || guard?.isOn !== true || hasAccepted(state, by)) return;
  const gone = lacking(lacking(data.log, world.get(by).data.log), world.preserved);
  if (gone.length > 0)
    world.violate(`S3: ${by} admits ${node}, whose resync drops ${gone.length} acknowledged writes`);
}

/** S2, S3, S4: who is promoted, in which change, and what the old primary held. */
export function judgePromotion(state: ModelState, node: string, change: Transition | undefined): void {
  const { world } = state;
  const promoted = world.get(node);
  if (promoted.role === 'primary') return;
  judgeDeposed(state, `${node} is promoted`);
  if (state.status.transition?.to !== node && !isTakenBack(state, node))
    world.violate(`S9: ${node} is promoted and nothing on record says so`);
  if (change === undefined || change.from === undefined || change.from === node || change.to !== node) {
    judgeSync(state, promoted);
    return;
  }
  const old = world.get(change.from);
  const missing = lacking(old.data.log, promoted.data.log);
  const gaveItUp = old.role === 'replica' || old.process === 'running';
  // What a server that comes back in the middle of a pass takes is kept and counted when it is seen.
  const byHand = state.meddled.includes(old.name);
  const stillLeads = isPlanned(change) && isAlive(world, old) && old.role === 'primary' && !byHand;
  if (stillLeads) world.violate(`S2: ${node} is promoted in a ${change.kind} while ${old.name} leads`);
  if (isPlanned(change) && !gaveItUp && !byHand)
    world.violate(`S2: a ${change.kind} goes on as one, though ${old.name} died before it handed over`);
  if (isPlanned(change) && gaveItUp && !byHand && missing.length > 0 && !hasAccepted(state, node))
    world.violate(`S2: ${change.kind} to ${node} loses ${missing.length} acknowledged writes`);
  // What a server took that came back without its data is kept in the copy of it, and no part of what was lost before.
  const seen = rescues(promoted, old) ? [] : missing.filter((write) => state.saw[old.name]?.includes(write));
  world.loss = { from: old.name, to: node, writes: missing, growing: old.role === 'primary', seen };
  judgeSync(state, promoted, old);
  judgeIntegrity(state, promoted, old);
  if (!byHand && !rescues(promoted, old)) judgeStaleness(state, promoted, old);
  const takes = isAlive(world, old) && world.takesWrites(old) && world.reaches('@', node);
  if (takes && !byHand && !rescues(promoted, old))
    world.violate(`S3: ${node} is promoted while ${old.name} takes writes`);
}

/** Whether this handOver moves the primary back to the node that it came from. */
const isTakenBack = ({ status }: ModelState, node: string): boolean => status.transition?.from === node;

/** S9: another process has led since, has made or begun a change, and this one's effects still take place. */
export function judgeDeposed(state: ModelState, what: string): void {
  if (state.overtaken) state.world.violate(`S9: by a deposed controller ${what}`);
}

/** S4: the offset of the promoted node claims writes that it does not hold. */
function judgeIntegrity(state: ModelState, promoted: ModelRedis, old: ModelRedis): void {
  const { name, integrity } = promoted;
  if (integrity.damage === 'none' || hasAccepted(state, name)) return;
  if (lacking(promoted.data.log, old.data.log).length > 0) return;
  if (integrity.damage === 'emptied' && state.saw[old.name]?.length === 0) return;
  state.world.violate(`S4: ${name} is promoted with incomplete data (${integrity.damage})`);
}

function judgeSync(state: ModelState, promoted: ModelRedis, old?: ModelRedis): void {
  if (promoted.link !== 'syncing' || hasAccepted(state, promoted.name)) return;
  const excused = old !== undefined && rescues(promoted, old);
  if (!excused) state.world.violate(`S4: ${promoted.name} is promoted in mid-sync`);
}

/**
 * The one exception: what it still holds, the old one has lost, or nobody can tell (a server that restarted twice
 * names no history that its replica knows): then both are kept, this one on stage and the other as a copy.
 */
function rescues(promoted: ModelRedis, { data }: ModelRedis): boolean {
  const own = [promoted.data.replicationId, promoted.data.previousId];
  const known =
    own.includes(data.replicationId) || (data.previousId !== undefined && own.includes(data.previousId));
  return !known || lacking(promoted.data.log, data.log).length > 0;
}

/** Staleness against what the controller's process itself saw the old primary hold. maxLagBytes is one write. */
function judgeStaleness(state: ModelState, promoted: ModelRedis, old: ModelRedis): void {
  if (hasAccepted(state, promoted.name)) return;
  judgeUnheard(state, promoted, old);
  const seen = state.saw[old.name];
  if (seen === undefined) return;
  const behind = lacking(seen, promoted.data.log).length;
  if (behind > 1 && old.role === 'primary')
    state.world.violate(
      `S4: ${promoted.name} is promoted and lacks ${behind} writes that ${old.name} was seen to hold`,
    );
  const { replicationId, previousId } = promoted.data;
  const shares = [old.data.replicationId, old.data.previousId].some(
    (id) => id !== undefined && (id === replicationId || id === previousId),
  );
  if (seen.length > 0 && promoted.data.log.length === 0 && old.role === 'primary' && !shares)
    state.world.violate(`S4: ${promoted.name} holds nothing of ${old.name} and is promoted`);
}

/** 30 s, the model's unreachableAfterSeconds and leaseSeconds, and a moment for the probes in between. */
const longestUnheardMs = 30_000 + 3_000 + 2_000 + 6_000;

/** Staleness in truth: writes that were taken over a longer time than anybody may leave unheard. */
function judgeUnheard({ world, saw }: ModelState, promoted: ModelRedis, old: ModelRedis): void {
  // What was seen of them is judged by their number.
  const unseen = lacking(lacking(old.data.log, promoted.data.log), saw[old.name] ?? []);
  const times = unseen.map((write) => world.wroteAt[write - 1] ?? 0);
  if (unseen.length > 1 && Math.max(...times) - Math.min(...times) > longestUnheardMs)
    world.violate(
      `S4: ${promoted.name} is promoted and lacks ${unseen.length} writes of more than ${longestUnheardMs / 1000} s`,
    );
}

/**
 * S3: a config file that could not be written gave a node its old role back, and the recorded primary replicates from it.
 * The data last observed on that primary is lost, and the loss is reported.
 */
export function judgeAdoption({ world, saw }: ModelState, before: Status, after: Status): void {
  const { currentPrimary: from = '' } = before;
  const { currentPrimary: to = '', lastTransition: reported } = after;
  const isNew = from !== '' && from !== to && reported?.kind === 'Adoption' && reported.to === to;
  if (!isNew || world.get(from).of !== to) return;
  const known = lacking(lacking(saw[from] ?? [], world.get(to).data.log), world.preserved).length;
  if ((reported.lostBytes ?? 0) < known * bytesPerWrite)
    world.violate(
      `S3: ${to} leads by an old role, and ${known} writes that ${from} had are given up in silence`,
    );
}

/** S3: the loss reported at the end of a failover is not less than the observed loss. */
export function judgeReported(
  { world }: ModelState,
  before: Status,
  { lastTransition: reported }: Status,
): void {
  const { loss } = world;
  const isNew = reported !== undefined && reported.epoch !== before.lastTransition?.epoch;
  if (loss === undefined || !isNew || reported.kind !== 'Failover') return;
  if (reported.from !== loss.from || reported.to !== loss.to) return;
  const known = lacking(loss.seen, world.get(reported.to).data.log).length * bytesPerWrite;
  if ((reported.lostBytes ?? 0) < known)
    world.violate(`S3: a failover tells ${reported.lostBytes} bytes as lost, and ${known} were seen`);
}
