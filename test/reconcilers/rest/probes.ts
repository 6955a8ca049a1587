import assert from 'node:assert/strict';
import type {
  HostView,
  NodeObservation,
  PrimaryView,
  ReplicaView,
} from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { decide } from '../../../reconcilers/reconcile.ts';
import { type Decided, decideOrSkip, type Rest } from '../../../reconcilers/rest/skip-pass.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

/** Decides as the controller does, and asserts that a full pass gives the same actions, status and memory. */
export function checkedPass(situation: Situation, rest: Rest | undefined): Decided {
  const decided = decideOrSkip(situation, rest);
  if (decided.isSkipped) assert.deepEqual(decided.decision, decide(situation));
  return decided;
}

/** The situation of a healthy group whose primary is `a`, with the figures that the simulated world leaves out. */
export async function converged(names: readonly string[] = ['a', 'b']): Promise<Situation> {
  const group = await settledGroup(names, 15);
  group.world.write();
  group.world.advance(1_000);
  const figures = { persistentKeys: 1, aofBytes: 100, clients: 1, usedMemoryBytes: 50, maxMemoryBytes: 100 };
  return names.reduce(
    (situation, name) => onHost(name, { freeDiskBytes: 100 })(onRedis(name, figures)(situation)),
    await group.situation(),
  );
}

export type Change = (situation: Situation) => Situation;

export const onNode =
  (name: string, change: (node: NodeObservation) => NodeObservation): Change =>
  (situation) => {
    const nodes = situation.observation.nodes.map((node) => (node.name === name ? change(node) : node));
    return { ...situation, observation: { ...situation.observation, nodes } };
  };

type RedisChange = Partial<Omit<PrimaryView, 'role'> & Omit<ReplicaView, 'role'>>;

export const onRedis = (name: string, change: RedisChange): Change =>
  onNode(name, (node) =>
    node.redis.state === 'answers' ? { ...node, redis: { ...node.redis, ...change } } : node,
  );

export const onHost = (name: string, change: Partial<Extract<HostView, { state: 'answers' }>>): Change =>
  onNode(name, (node) =>
    node.host.state === 'answers' ? { ...node, host: { ...node.host, ...change } } : node,
  );

export const advancing = (name: string, bytes: number): Change =>
  onNode(name, (node) =>
    node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, offset: Math.max(0, node.redis.offset + bytes) } }
      : node,
  );

/** Passes over observations that a test edits directly. Status is recorded; other actions have no effect. */
export class Probes {
  situation: Situation;
  #rest: Rest | undefined;

  constructor(situation: Situation) {
    this.situation = situation;
  }

  next(afterMs = 1_000, change: Change = (same) => same): Decided {
    const { observation, now: before } = this.situation;
    const now = before + afterMs;
    const situation = change({ ...this.situation, now, observation: { ...observation, begunAt: now } });
    const decided = checkedPass(situation, this.#rest);
    const { actions, memory, status } = decided.decision;
    const isRecorded = actions.some(({ kind }) => kind === 'record');
    this.situation = { ...situation, memory, ...(isRecorded && { status }) };
    this.#rest = decided.rest;
    return decided;
  }

  /** Probes until a pass has been skipped right after a full one, so that the next may be skipped too. */
  untilSkipping(): void {
    for (let pass = 0, wasFull = false; pass < 60; pass += 1) {
      const { isSkipped } = this.next();
      if (isSkipped && wasFull) return;
      wasFull = !isSkipped;
    }
    assert.fail('no pass was skipped');
  }
}
