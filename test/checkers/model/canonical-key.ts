import type { Fence, LastSeen, Status, TransitionRecord } from '../../../crd/status.ts';
import { ledgerOf } from '../../../reconcilers/facts/group-facts.ts';
import { endedHistories, lastSeenOnReplicas } from '../../../reconcilers/facts/last-seen.ts';
import type { FenceMemory, NodeMemory } from '../../../reconcilers/facts/memory.ts';
import { isDependable } from '../../../reconcilers/facts/power-fence.ts';
import { pastBlackoutMs } from '../../../reconcilers/facts/time/blackout.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { restartsBehind } from '../../../reconcilers/lineage/estimate.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { isAsking } from './model-event.ts';
import type { ModelRedis, SimData } from './model-redis.ts';
import { bytesPerWrite } from './model-redis.ts';
import type { ModelScope, ModelState } from './model-state.ts';
import { maxLagBytes } from './model-state.ts';
import type { ModelHost } from './model-world.ts';
import { slowClockMs, tickMs } from './model-world.ts';

/**
 * The key of a state: states with the same key count as one. Times are relative to now, and cut off where the code stops
 * comparing them. Ids are numbered in their order of appearance, and epochs by rank. Texts, figures for people and the order of
 * units do not count. Conditions are left out, since each pass computes them from the rest of the key. `mark` separates two
 * uses of one state. With 53 bits (cyrb53) a collision is unlikely.
 */
export function keyOf(scope: ModelScope, state: ModelState, mark = 0): number {
  return new KeyWriter(scope, state).key(mark);
}

/** All that the key has of one unit. */
function unitText({ units, nodes }: ModelScope, { world, memory }: ModelState, at: number): string {
  let text = '';
  for (const { units: own } of world.hosts)
    text += `${own[at]?.state[1]}${own[at]?.stubborn === true ? '!' : ''}${own[at]?.gate?.[0] ?? own[at]?.address ?? ''}`;
  for (const name of nodes) {
    const run = memory.nodes[name]?.unitRuns?.[units[at] ?? ''];
    text += run === undefined ? '-' : `${Math.min(run.crashes, 3)}${run.ends}`;
  }
  return text;
}

/** Up to where the code compares each time (ms); a tick more where it asks for more than that. */
const longest = {
  witness: 3_000,
  blocked: 9_000,
  silence: 6_000,
  lease: 9_000,
  leaseOver: 6_000,
  heard: 6_000,
  linkLost: 30_000,
  cooldown: 6_000,
} as const;

/**
 * Outages that the code judges by bounds far beyond what a few ticks reach: up to 30 s and the policy's own waits,
 * up to repl-timeout on top of that, or beyond. Only `long wait` crosses them: within one, time makes no difference.
 */
const longSilences = [36_000, 99_000] as const;

class KeyWriter {
  readonly #scope: ModelScope;
  readonly #state: ModelState;
  readonly #names: readonly string[];
  #one = 0xdeadbeef;
  #two = 0x41c6ce57;
  readonly #ids = new Map<string, number>();
  readonly #writes = new Map<number, number>();

  constructor(scope: ModelScope, state: ModelState) {
    this.#scope = scope;
    this.#state = state;
    this.#names = scope.nodes;
  }

  key(mark: number): number {
    this.#put(mark);
    const { world, primary, paused } = this.#state;
    this.#put(this.#node(primary), paused ? 'P' : '-', this.#state.manual ? 'M' : '-', world.writes);
    this.#put(isAsking(this.#state) ? 'Q' : '-', this.#oldWrites());
    for (const redis of world.redis) this.#redis(redis);
    for (const host of world.hosts) this.#host(host);
    this.#put([...world.cuts, ...world.pulled].sort().join(' '), [...world.parted].join('+'));
    this.#put(this.#log(world.preserved));
    const { loss } = world;
    if (loss !== undefined)
      this.#put(
        loss.growing ? 'L' : 'l',
        this.#node(loss.from),
        this.#node(loss.to),
        this.#log(loss.writes),
        this.#log(loss.seen),
      );
    this.#status(this.#state.status);
    this.#memory();
    this.#wishes();
    const units = this.#scope.units.map((_unit, at) => unitText(this.#scope, this.#state, at));
    for (const text of units.sort()) this.#put(text);
    return this.#sum();
  }

  #put(...values: (string | number)[]): void {
    for (const value of values) {
      if (typeof value === 'number') this.#mix(value);
      else {
        for (let at = 0; at < value.length; at += 1) this.#mix(value.charCodeAt(at));
        // Where a text ends counts, too.
        this.#mix(-1_000_000);
      }
    }
  }

  #mix(value: number): void {
    this.#one = Math.imul(this.#one ^ value, 2654435761);
    this.#two = Math.imul(this.#two ^ value, 1597334677);
  }

  #sum(): number {
    let one = this.#one;
    let two = this.#two;
    one = Math.imul(one ^ (one >>> 16), 2246822507) ^ Math.imul(two ^ (two >>> 13), 3266489909);
    two = Math.imul(two ^ (two >>> 16), 2246822507) ^ Math.imul(one ^ (one >>> 13), 3266489909);
    return 4294967296 * (2097151 & two) + (one >>> 0);
  }

  #node(name: string | undefined): number {
    return name === undefined ? -1 : this.#names.indexOf(name);
  }

  #id(id: string | undefined): number {
    if (id === undefined) return -1;
    const known = this.#ids.get(id);
    if (known !== undefined) return known;
    this.#ids.set(id, this.#ids.size);
    return this.#ids.size - 1;
  }

  /** Nobody acts under an older epoch than the recorded one: only how far one is ahead of it matters. */
  #ahead(epoch: number): number {
    return Math.max(0, epoch - (this.#state.status.epoch ?? 0));
  }

  #log(log: readonly number[]): string {
    return log
      .map((write) => {
        const known = this.#writes.get(write) ?? this.#writes.size;
        this.#writes.set(write, known);
        return known;
      })
      .join('.');
  }

  /** Time since, in ticks, up to `most` ms: beyond that nothing compares it. */
  #age(at: number | undefined, most: number): number {
    if (at === undefined) return -1;
    return Math.ceil(Math.min(Math.max(0, this.#state.world.now - at), most) / tickMs);
  }

  /** How many of the long bounds it is over. */
  #longAgo(at: number): number {
    const since = this.#state.world.now - at;
    return longSilences.filter((bound) => since > bound).length;
  }

  /** Time since, in ticks, up to `most` ms, and then by the long bounds. */
  #outageAge(at: number | undefined, most: number): number {
    return at === undefined ? -1 : this.#age(at, most) + this.#longAgo(at);
  }

  /** How many writes, oldest first, are older than the longest tolerated loss of contact. */
  #oldWrites(): number {
    const { wroteAt, now } = this.#state.world;
    return wroteAt.filter((at) => now - at > longSilences[0]).length;
  }

  #left(until: number | undefined, least = 0): number {
    if (until === undefined) return -99;
    return Math.ceil(Math.max(until - this.#state.world.now, -least) / tickMs);
  }

  #data(data: SimData): void {
    this.#put(this.#id(data.replicationId), this.#id(data.previousId), data.previousEnd ?? -1, data.offset);
    this.#put(this.#log(data.log));
  }

  #integrity({ name, integrity: { rejectsWrites, damage, errorReplies } }: ModelRedis): void {
    if (!rejectsWrites && damage === 'none' && errorReplies === 0) return;
    const { memory, status } = this.#state;
    this.#put(rejectsWrites ? 'R' : 'r', damage, errorReplies);
    for (const known of [memory.nodes[name], status.nodes?.find((node) => node.name === name)])
      this.#put(
        known?.integrity?.fault ?? '',
        known?.integrity?.errorReplies ?? -1,
        known?.integrity?.fault === undefined ? -1 : (known.integrity.link?.fullResyncs ?? -1),
        known?.integrity?.resyncs ?? 0,
      );
    this.#put(memory.nodes[name]?.integrity?.resyncsTo === undefined ? 0 : 1);
  }

  #redis(redis: ModelRedis): void {
    this.#put(redis.process[0] ?? '', redis.role[0] ?? '', this.#node(redis.of), redis.lagging ? 1 : 0);
    const isUp = redis.process === 'running' || redis.process === 'hung';
    if (redis.process === 'hung') this.#put(redis.stall, this.#blockedFor(redis));
    if (!redis.configWritable) this.#put('W');
    if (redis.hasHook) this.#put('K');
    this.#integrity(redis);
    if (isUp) {
      this.#data(redis.data);
      this.#put(settings(redis.config), Math.min(2, this.#left(redis.pausedUntil)));
    } else this.#put(this.#log(redis.data.log));
    if (!isUp) this.#put(this.#longAgo(redis.endedAt));
    this.#data(redis.snapshot);
    this.#put(redis.savedRole.role[0] ?? '', this.#node(redis.savedRole.of), settings(redis.savedConfig));
    for (const guard of isUp ? [redis.savedGuard, redis.guard] : [redis.savedGuard])
      this.#put(
        guard?.isOn ? 'G' : 'g',
        guard?.needsSave ? 1 : 0,
        ...this.#names.map((name) => (guard?.admitted.includes(name) ? 1 : 0)),
      );
    this.#put(this.#ahead(redis.claimed));
    if (!isUp) return;
    if (redis.role === 'primary')
      for (const name of this.#names)
        this.#put(this.#outageAge(redis.acknowledgedAt.get(name), longest.heard));
    else {
      this.#put(
        redis.link,
        redis.wasUp ? 1 : 0,
        this.#outageAge(redis.heardAt === 0 ? undefined : redis.heardAt, longest.heard),
      );
      if (redis.link === 'down') this.#put(this.#longAgo(redis.linkLostAt), this.#lostByItsEnd(redis));
      this.#put(redis.link === 'syncing' ? this.#left(redis.syncDoneAt) : 0);
    }
  }

  /** Whether the link was lost because its primary exited. That shows how long the link was idle before. */
  #lostByItsEnd({ of, linkLostAt }: ModelRedis): number {
    const source = this.#state.world.redis.find(({ name }) => name === of);
    const ended = source?.process === 'crashed' || source?.process === 'stopped';
    return ended && linkLostAt >= source.endedAt - 2_000 ? 1 : 0;
  }

  /** Only a Redis that is working gets more time than an unreachable one. */
  #blockedFor({ stall, stalledAt }: ModelRedis): number {
    return stall === 'command' ? this.#age(stalledAt, longest.blocked) : 0;
  }

  #host(host: ModelHost): void {
    this.#put(host.powered ? 1 : 0, this.#ahead(host.epoch), host.fence[0] ?? '', host.isPowerOffDue ? 1 : 0);
    for (const { replicationId, offset, log } of host.copies)
      this.#put('k', this.#id(replicationId), offset, this.#log(log));
    this.#put(this.#left(host.leaseUntil, longest.leaseOver));
    this.#put(host.wakesFence ? Math.max(0, this.#left(host.fenceHeldUntil + slowClockMs)) : 'o');
  }

  #lastSeen(seen: LastSeen | undefined): void {
    if (seen === undefined) this.#put('-');
    else {
      this.#put(this.#id(seen.replicationId), seen.offset, seen.refusesAlone === true ? 1 : 0);
      if (seen.aofBytes !== undefined) this.#put(seen.aofBytes);
      // How fast it wrote is a figure for people: an estimate is judged by what was seen, whatever comes on top.
      this.#put(this.#longAgo(Date.parse(seen.time)));
    }
  }

  /** Where the primary stood by the record counts where the controller's process did not see it itself. */
  #lastObservation({ currentPrimary = '', primaryLastSeen: seen }: Status): void {
    const isKnown = this.#state.memory.nodes[currentPrimary]?.lastSeen !== undefined;
    if (!isKnown || seen?.aofBytes !== undefined) this.#lastSeen(seen);
  }

  #status(status: Status): void {
    const { transition: open, failedAttempt: failed, lastTransition: last } = status;
    this.#put('S', status.epoch === undefined ? 0 : 1, this.#node(status.currentPrimary));
    this.#put(this.#id(status.primaryReplicationId), this.#node(status.lastRequestedPrimary));
    this.#lastObservation(status);
    const stop = status.internal?.cleanStop;
    if (stop !== undefined)
      this.#put('N', this.#id(stop.replicationId), stop.offset ?? -1, stop.isComplete === true ? 1 : 0);
    if (open !== undefined) {
      this.#put(open.kind, this.#node(open.from), this.#node(open.to), this.#ahead(open.epoch));
      this.#put(open.cause === Reason.PutBack ? 1 : 0);
      this.#lastSeen(open.lastSeen);
      this.#put(this.#loss(open));
    }
    if (failed !== undefined) {
      this.#put('F', this.#node(failed.to), this.#node(failed.back), Math.min(failed.count, 2));
      this.#put(this.#left(Date.parse(failed.retryTime)));
    }
    if (last !== undefined) {
      const isNewest = last.epoch === status.epoch;
      this.#put('T', last.kind, this.#node(last.from), this.#node(last.to), isNewest ? 1 : 0);
      this.#put(this.#age(Date.parse(last.completionTime), longest.cooldown), this.#loss(last));
      this.#put(last.lostBytesExact === true ? 1 : 0, last.preserved === undefined ? 0 : 1);
    }
    this.#put(
      'D',
      ...(status.demoting ?? []),
      'R',
      ...(status.stoppedRedis ?? []),
      'C',
      ...(status.configNotSaved ?? []),
    );
    for (const { node, time, attempts } of status.repairs ?? [])
      if (this.#left(Date.parse(time) + 500 * 2 ** attempts) > 0) this.#put('B', this.#node(node));
    this.#put((status.expiredOverrides ?? []).length);
    const question = status.internal?.snapshotQuestion;
    if (question !== undefined) {
      const { primary, runId, nodes } = question;
      this.#put('Q', this.#node(primary), runId === this.#runOf(primary) ? 1 : 0, ...nodes);
    }
    for (const fence of status.fences ?? []) this.#fence(fence);
    for (const fence of status.powerFences ?? []) this.#powerFence(fence);
    for (const node of status.nodes ?? [])
      this.#put(
        `${node.inSync}`,
        (node.lease?.state ?? 'absent') === 'absent' ? 0 : 1,
        node.lease?.runId === this.#runOf(node.name) ? 1 : 0,
        (node.lagBytes ?? 0) > maxLagBytes ? 1 : 0,
      );
  }

  /** An estimate counts by how many of the writes it covers that it must; what comes on top is for people. */
  #loss({ lostBytes, lostBytesExact }: Pick<TransitionRecord, 'lostBytes' | 'lostBytesExact'>): string {
    if (lostBytes === undefined || lostBytesExact === true) return `${lostBytes ?? '-'}`;
    const seen = this.#state.world.loss?.seen.length ?? 0;
    return `~${Math.min(Math.floor(lostBytes / bytesPerWrite), seen)}`;
  }

  #fence(fence: Fence): void {
    this.#put(this.#node(fence.node), fence.proof, this.#longAgo(Date.parse(fence.time)));
  }

  /** No fence, an unchecked one and a working one are alike, until something is known against it or a command is open. */
  #powerFence(fence: FenceMemory | undefined): void {
    if (fence === undefined) return;
    const { state, hit, order, claim, off, endedAt } = fence;
    if (!isDependable(fence)) this.#put('Z', this.#node(fence.node), state);
    if (hit !== undefined) {
      const isSameRun = hit.runId === this.#runOf(hit.node);
      this.#put('I', this.#node(hit.node), isSameRun ? 1 : 0, hit.byOrder === true ? 1 : 0);
    }
    if (order !== undefined) {
      const up = order.up.map((name) => `${name}${order.runIds?.[name] === this.#runOf(name) ? '' : '!'}`);
      this.#put('O', this.#node(fence.node), ...up, order.until === undefined ? 0 : 1);
    }
    if (fence.failure !== undefined) this.#put('f', this.#node(fence.node));
    if (fence.isSending === true || fence.isInDoubt === true) this.#put('d');
    if (claim !== undefined) this.#put('c', claim.proof, this.#age(claim.at, tickMs));
    if (off !== undefined) this.#put('o', off);
    if (fence.recheck !== undefined) this.#put('r', fence.recheck);
    if (endedAt === this.#state.world.now) this.#put('e');
    if (fence.power?.answer === 'off') this.#put('s', fence.power.beliedAt === undefined ? 0 : 1);
  }

  #memory(): void {
    const { memory, saw } = this.#state;
    for (const name of this.#names) {
      this.#nodeMemory(name, memory.nodes[name] ?? {});
      this.#put(this.#mayHaveHung(name));
      this.#put('w', this.#log(saw[name] ?? []));
    }
    const { progress, blackout } = memory;
    if (blackout !== undefined) {
      const leftMs = longest.witness - pastBlackoutMs({ memory, now: this.#state.world.now });
      if (leftMs > 0) this.#put(blackout.to === undefined ? 'b' : 'g', Math.ceil(leftMs / tickMs));
    }
    if (progress === undefined) return;
    this.#put(
      'G',
      progress.epoch === this.#state.status.transition?.epoch ? 1 : 0,
      progress.handedOver ? 1 : 0,
      [...progress.persisted].sort().join(),
    );
    this.#put(
      Math.min(progress.failedFences ?? 0, 2),
      Math.min(progress.unknowns, 3),
      progress.refusal?.reason ?? '-',
    );
    this.#put(progress.unitsRefusal?.reason ?? '-');
  }

  /** Whether it was unreachable until the reported loss of its link. While it is unreachable, that is still open. */
  #mayHaveHung(name: string): string {
    const { memory, world } = this.#state;
    const unreachableAt = memory.nodes[name]?.redisUnreachableAt;
    const { role, link, linkLostAt } = world.get(name);
    if (unreachableAt === undefined) return '-';
    return role === 'replica' && link === 'down' ? `${linkLostAt >= unreachableAt - 2_000}` : '?';
  }

  /** Its time alone counts only from when its host became unreachable. */
  #alone({ aloneSince, hostUnreachableSince }: NodeMemory): number {
    if (aloneSince === undefined || hostUnreachableSince === undefined || aloneSince <= hostUnreachableSince)
      return aloneSince === undefined ? -1 : 0;
    return 1 + this.#age(aloneSince, longest.lease);
  }

  /** The youngest piece of evidence decides, and only once its Redis is unreachable. */
  #witnesses({ redisDownSince, redisProcess, lostSince, cpu, aliveThereAt }: NodeMemory): void {
    if (redisDownSince === undefined) return;
    const works = cpu?.works === true;
    if (cpu?.answered === true) this.#put('B');
    const begunAt = works ? Math.max(redisDownSince, cpu.worksSince ?? 0) : 0;
    const youngest = Math.max(redisProcess?.since ?? 0, lostSince ?? 0, begunAt);
    this.#put(works ? 'w' : '-', this.#age(youngest, works ? longest.blocked : longest.witness));
    if (aliveThereAt !== undefined) this.#put('A', Math.max(0, this.#left(aliveThereAt + 5_000)));
  }

  /** What was tried and did not last, or was refused, is not tried again for a while. */
  #trials({ redisStarts, scriptStays, unwritable, warmUps }: NodeMemory): void {
    if (scriptStays === true) this.#put('X');
    for (const trial of [redisStarts, unwritable, warmUps])
      if (trial !== undefined && this.#left(trial.at + 1000 * 2 ** trial.count) > 0) this.#put('R');
  }

  #runOf(name: string): string {
    return `${name}#${this.#state.world.get(name).incarnation}`;
  }

  #nodeMemory(name: string, node: NodeMemory): void {
    this.#witnesses(node);
    this.#trials(node);
    // That it is closed to writes is seen: only what it was called before is not.
    if ((node.closed?.ids.length ?? 0) > 1) this.#put('c');
    this.#put(this.#age(node.redisDownSince, longest.silence), this.#age(node.redisHeardAt, tickMs));
    this.#put(this.#age(node.hostUnreachableSince, longest.lease), this.#alone(node));
    this.#put(this.#age(node.loadingSince, longest.silence), this.#age(node.busySince, longest.silence));
    this.#put(this.#age(node.reportedBusyAt, longest.silence));
    this.#put(
      `${node.hostAnswers}`,
      this.#node(node.demotedFor),
      node.saved === true ? 1 : node.saved === false ? 2 : 0,
    );
    this.#put(node.knownRole?.slice(-1) ?? '', node.isRoleWritten === false ? 1 : 0);
    // Whether a standby stalled, and whether the file waits for it: for how long yet moves nothing but a setting.
    this.#put(node.quietAt === undefined ? 0 : 1, node.passingSetAt === undefined ? 0 : 1);
    this.#lastSeen(node.lastSeen);
    for (const ended of endedHistories({ ...this.#state, wall: agreedWall }, name)) this.#lastSeen(ended);
    this.#put('H');
    for (const seen of lastSeenOnReplicas({ ...this.#state, wall: agreedWall }, name)) this.#lastSeen(seen);
    const { data } = this.#state.world.get(name);
    for (const restart of restartsBehind(ledgerOf(this.#state), {
      replicationId: data.replicationId,
      offset: data.offset,
    }))
      this.#put('a', this.#id(restart.replicationId), restart.offset, restart.lostBytes);
    if (node.hadKeys === true && this.#state.world.get(name).data.offset === 0) this.#put('E');
    // While it answers, each probe shows anew who hears it.
    if (node.redisDownSince !== undefined)
      for (const [other, { until, isOver }] of Object.entries(node.replicaContact ?? {})) {
        const received = Math.max(until, node.reception?.[other]?.until ?? 0);
        this.#put(
          this.#outageAge(until, longest.heard),
          this.#outageAge(received, longest.heard),
          isOver ? 1 : 0,
        );
      }
    if (node.heard !== undefined)
      this.#put('h', this.#names.indexOf(node.heard.of.split(':')[0] ?? ''), this.#longAgo(node.heard.at));
    if (node.unitStarts !== undefined) {
      const { count, at } = node.unitStarts;
      this.#put('U', count > 2 ? 1 : 0, Math.min(2, this.#left(at + 1000 * 2 ** (count - 1))));
    }
    this.#put(node.restartingAt === undefined ? 0 : 1, node.closedAt === undefined ? 0 : 1);
    this.#powerFence(node.fence ?? this.#state.status.powerFences?.find((one) => one.node === name));
    this.#put(node.mayLackWatchdog === true ? 1 : 0);
    if (node.askedIfOffAt !== undefined) this.#put('q', Math.max(0, this.#left(node.askedIfOffAt + 10_000)));
    if (node.preserved !== undefined)
      this.#put('K', this.#id(node.preserved.replicationId), node.preserved.offset);
    if (node.preserving !== undefined) {
      const { step, replicationId, offset, pausedUntil, failures } = node.preserving;
      this.#put('P', step, this.#id(replicationId), offset, Math.min(2, this.#left(pausedUntil)));
      this.#put(Math.min(failures, 2));
    }
  }

  #wishes(): void {
    const epoch = this.#state.status.epoch ?? 0;
    for (const [key, value] of Object.entries(this.#state.annotations)) {
      const own = this.#state.status.transition?.fromEpoch;
      const tried = this.#state.status.failedAttempt?.fromEpoch;
      const named = Number(/(\d+)$/.exec(value)?.[1] ?? -1);
      const holds = named === epoch ? 'now' : named === own ? 'own' : named === tried ? 'tried' : 'past';
      // An operator's answer for a past epoch has no effect, and excuses nothing.
      if (holds === 'past' && named !== this.#state.status.internal?.snapshotQuestion?.fromEpoch) continue;
      this.#put(key, value.split('@')[0]?.replace(/^\d+$/, '') ?? '', holds);
    }
  }
}

const settingNames = ['min-replicas-to-write', 'repl-ping-replica-period', 'min-replicas-max-lag'];

function settings(config: Readonly<Record<string, string>>): string {
  return settingNames.map((name) => config[name] ?? '').join('/');
}
