import { commonEnd, type Data, positionOf } from '../../support/node/history.ts';
import { isPromotedByHand, type Server } from '../../support/node/server.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import { type Bench, writingMs } from './bench.ts';
import { isPlannedChange } from './transitions.ts';

/** The time (ms) for a probe and the command that follows it. */
const reactionMs = 2_000;

interface Promotion {
  readonly from: string | undefined;
  readonly at: number;
  readonly incarnation: number;
  /** When a controller first heard the old primary afterwards, and could revoke its admissions. */
  reachedAt?: number;
  isSaved?: boolean;
}

/** S2, S3 and `wiped`: no demotion, resync or deleted snapshot destroys the only copy of a write. */
export class Overwrites {
  readonly #bench: Bench;
  /** Every preserved snapshot, including those that their nodes have deleted. */
  readonly #everPreserved: Data[] = [];
  /** The last of each node. */
  readonly #promotions = new Map<string, Promotion>();

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  promoting({ name, incarnation }: Server): void {
    const { stage, store } = this.#bench;
    this.#promotions.set(name, { from: store.status.transition?.from, at: stage.now, incarnation });
  }

  settled(): void {
    const { stage, observations } = this.#bench;
    for (const [name, promotion] of this.#promotions) {
      if ((observations.heardAt.get(promotion.from ?? '') ?? 0) > promotion.at)
        promotion.reachedAt ??= stage.now;
      promotion.isSaved ||= stage.server(name).savedRole.role === 'primary';
    }
  }

  /** A controller sends REPLICAOF. `late`: it was frozen since it decided on that. */
  following(server: Server, to: string, { by, late }: { by: string; late: boolean }): void {
    const { stage, store, operator, tally, breach } = this.#bench;
    // Redis answers that it does so already, and changes nothing.
    if (server.role === 'replica' && server.of === to) return;
    const target = stage.server(to);
    // Another node, which somebody promoted by hand meanwhile, is only made a replica again.
    const isOld = store.status.transition?.from === server.name;
    const handsOver = isOld && isPlannedChange(store.status) && server.role === 'primary';
    if (handsOver) this.#checkSettings(server, target, by);
    const others = handsOver ? [] : this.#heldByOthers(server);
    const lost = this.#unkept(server.data, [target.data, ...others]);
    if (lost === 0) return;
    let excuse: SimulatorExcuse | undefined;
    if (operator.isAccepted(to, store.status) && operator.hasGivenUp(server.name))
      excuse = 'accepted-data-loss';
    else if (late) excuse = 'stale-command';
    if (excuse === 'stale-command') tally.lateOrders += 1;
    const what = `${lost} bytes that ${server.name} holds are nowhere else, nor in a copy`;
    const text = `${by} makes ${server.name} a replica of ${to}: ${what}`;
    breach({
      rule: handsOver ? 'S2' : 'S3',
      words: text,
      excuse,
      costMs: writingMs(stage, lost),
      incident: positionOf(server.data),
    });
  }

  /** S2: what becomes of writes by the way that the two servers are set up. */
  #checkSettings(old: Server, target: Server, by: string): void {
    const { observations, breach } = this.#bench;
    const isUnseen = [old, target].some(
      ({ name, changedAt }) => changedAt >= (observations.heardAt.get(name) ?? 0),
    );
    const excuse = isUnseen ? 'setting-changed-mid-switchover' : undefined;
    if (old.config['replica-read-only'] === 'no') {
      const text = `${by} demotes ${old.name}, which takes writes as a replica, too: they will be dropped`;
      breach({ rule: 'S2', words: text, excuse });
    }
    if (target.isTooSmall && !old.isTooSmall) {
      const text = `${by} hands over to ${target.name}, which evicts what is above its maxmemory`;
      breach({ rule: 'S2', words: text, excuse });
    }
  }

  /** A resync has replaced `before`. Returns the bytes that the server has lost, and those of them that are nowhere else. */
  replaced(server: Server, before: Data, source: string): { lost: number; nowhere: number } {
    const held = [server.data, ...this.#heldByOthers(server)];
    const lost = this.#unkept(before, [server.data]);
    const nowhere = lost === 0 ? 0 : this.#unkept(before, held);
    if (nowhere === 0) this.#checkDeleted(before, held, `${server.name} resyncs`);
    else
      this.#bench.breach({
        rule: 'wiped',
        words: `${server.name} resyncs from ${source}, and drops the only copy of ${nowhere} bytes`,
        excuse: this.#resyncExcuse(server, before, source),
        costMs: writingMs(this.#bench.stage, nowhere),
        incident: positionOf(before),
      });
    return { lost, nowhere };
  }

  #resyncExcuse(server: Server, before: Data, source: string): SimulatorExcuse | undefined {
    const { stage, store, operator } = this.#bench;
    const writtenAt = stage.log.writtenAt(before);
    const isInForce = operator.isAccepted(source, store.status) && operator.hasGivenUp(server.name);
    if (isInForce || operator.hasGivenUp(server.name, writtenAt)) return 'accepted-data-loss';
    // Only a teardown may turn off the guard of a paused group.
    const isReleasedEarly = store.spec.paused && server.wasReleased === true;
    if (server.wasGuarded !== true && !isReleasedEarly) return 'unguarded-resync';
    const { segment } = before;
    const written = segment.id.startsWith(`${server.name}-aof`) ? segment.parent : segment;
    if (stage.unseenPromotions.has(written?.id ?? '')) return 'unseen-promotion-resync';
    const act = operator.firstActSince(writtenAt, 'answer');
    if (act !== undefined) return afterAct[act];
    return this.#hasRestartedUnsaved(server, source) ? 'unsaved-promotion' : undefined;
  }

  #hasRestartedUnsaved({ name, incarnation, syncDoneAt }: Server, source: string): boolean {
    const { stage } = this.#bench;
    const promotion = this.#promotions.get(name);
    if (promotion?.from !== source || promotion.incarnation === incarnation || promotion.isSaved)
      return false;
    return syncDoneAt - stage.options.fullSyncMs <= (promotion.reachedAt ?? stage.now) + reactionMs;
  }

  /** A controller that dies right after a manual promotion may have seen it without revoking the node's admission. */
  controllerDied(): void {
    const { now, servers, unseenPromotions } = this.#bench.stage;
    for (const server of servers.values())
      if (isPromotedByHand(server) && now - server.raisedAt < reactionMs)
        unseenPromotions.add(server.data.segment.id);
  }

  preserved(node: string, data: Data, deleted: readonly Data[]): void {
    this.#everPreserved.push(data);
    for (const old of deleted) this.#checkDeleted(old, this.#heldByOthers(), `${node} deletes a snapshot`);
  }

  /** Writes that only a deleted snapshot had. */
  #checkDeleted(data: Data, held: readonly Data[], event: string): void {
    const copies = [...this.#bench.stage.machines.values()].flatMap((machine) => machine.copies);
    const onDisk = copies.map((copy) => copy.data);
    const bytes = this.#unkept(data, held, onDisk);
    if (bytes === 0) return;
    const text = `${event}, and no snapshot has ${bytes} preserved bytes any more`;
    this.#bench.breach({ rule: 'S3', words: text, excuse: undefined });
  }

  #heldByOthers(server?: Server): Data[] {
    const others = [...this.#bench.stage.servers.values()].filter((other) => other !== server);
    return others.flatMap(({ data, snapshot }) => [data, snapshot]);
  }

  /** Bytes of `data` that are neither in one of the others nor in one of the snapshots. */
  #unkept(data: Data, others: readonly Data[], snapshots = this.#everPreserved): number {
    let kept = 0;
    for (const other of others) kept = Math.max(kept, commonEnd(data, other));
    if (kept === data.offset) return 0;
    for (const snapshot of snapshots) kept = Math.max(kept, commonEnd(data, snapshot));
    return data.offset - kept - this.#bench.stage.log.pingsAfter(data, kept);
  }
}

const afterAct = {
  answer: 'accepted-data-loss',
  roleChange: 'manual-change-loss',
  statusLoss: 'resync-after-status-loss',
} as const;
