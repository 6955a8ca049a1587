import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Rest } from '../../reconcilers/rest/skip-pass.ts';
import {
  advancing,
  type Change,
  checkedPass,
  converged,
  onHost,
  onNode,
  onRedis,
  Probes,
} from '../reconcilers/rest/probes.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { propertyRuns } from './property-runs.ts';

/** Each case makes dozens of passes. */
const runs = { ...propertyRuns(), numRuns: Math.ceil((propertyRuns().numRuns ?? 0) / 10) };

/** Repeats each pass of a simulated group with skipping. */
class Shadow {
  skipped = 0;
  readonly #group: SimGroup;
  #rest: Rest | undefined;

  constructor(group: SimGroup) {
    this.#group = group;
  }

  async pass(): Promise<void> {
    await this.#group.pass();
    const decided = this.#group.events.find((event) => event.kind === 'decided');
    if (decided === undefined) return;
    const { isSkipped, rest } = checkedPass(decided.situation, this.#rest);
    if (isSkipped) this.skipped += 1;
    // The group goes on with its own memory, which is equal but another object.
    this.#rest = rest && { ...rest, decision: { ...rest.decision, memory: decided.decision.memory } };
  }
}

test('whatever happens to a group, a skipped pass gives the decision and memory of a full one', async () => {
  const episode = fc.record({
    events: fc.array(anything, { maxLength: 2 }),
    seconds: fc.nat({ max: 40 }),
    isWriting: fc.boolean(),
    heals: fc.boolean(),
  });
  let skipped = 0;
  await fc.assert(
    fc.property(
      fc.constantFrom(['a', 'b'], ['a', 'b', 'c']),
      fc.constantFrom(0, 15),
      fc.constantFrom('Manual' as const, 'Automatic' as const),
      fc.array(episode, { minLength: 2, maxLength: 6 }),
      async (names, leaseSeconds, policy, episodes) => {
        const group = new SimGroup(names, leaseSeconds);
        group.edit({ failback: { policy, stableSeconds: 12 } });
        assert.ok(await group.settle());
        const shadow = new Shadow(group);
        for (const { events, seconds, isWriting, heals } of episodes) {
          for (let second = 0; second < seconds; second += 1) {
            if (isWriting) group.world.write();
            group.world.advance(1_000);
            await shadow.pass();
          }
          if (heals) healEverything(group);
          for (const event of events) await happen(group, event);
          await shadow.pass();
        }
        skipped += shadow.skipped;
      },
    ),
    runs,
  );
  assert.ok(skipped > runs.numRuns, `only ${skipped} passes were skipped`);
});

const node = fc.constantFrom('a', 'b');
const amount = fc.constantFrom(0, 1, 2, 3, 95, 100, 5_000_000);
const redisFields = fc.constantFrom(
  ...['keys', 'persistentKeys', 'aofBytes', 'backlogStart', 'errorReplies', 'fullResyncs', 'oomErrors'],
  ...['usedMemoryBytes', 'uncountedMemoryBytes', 'maxMemoryBytes', 'clients', 'evictedKeys'],
  ...['expiringHashes', 'expiredKeys', 'expiredFields'],
);
const noticeMs = 14 * 86_400_000;

/** Values that the simulated world never varies, on both sides of their limits, and timers. */
const drift: fc.Arbitrary<Change> = fc.oneof(
  fc.tuple(node, redisFields, amount).map(([name, field, value]) => onRedis(name, { [field]: value })),
  fc.tuple(node, fc.constantFrom(-14, 14, 999_999, 1_000_001)).map(([name, by]) => advancing(name, by)),
  fc.tuple(node, amount).map(([name, freeDiskBytes]) => onHost(name, { freeDiskBytes })),
  fc.nat({ max: 6 }).map((lastIoSeconds) => onRedis('b', { lastIoSeconds })),
  fc.integer({ min: -1, max: 4 }).map((lagSeconds) =>
    onNode('a', (seen) => {
      if (seen.redis.state !== 'answers' || seen.redis.role !== 'primary') return seen;
      const replicas = seen.redis.replicas.map((replica) => ({ ...replica, lagSeconds }));
      return { ...seen, redis: { ...seen.redis, replicas } };
    }),
  ),
  fc.nat({ max: 40_000 }).map((inMs): Change => {
    return (situation) => {
      const to = situation.now + inMs + noticeMs;
      return onRedis('a', { certificate: { from: to - 10 * noticeMs, to } })(situation);
    };
  }),
  fc.nat({ max: 40_000 }).map((inMs): Change => {
    return (situation) => {
      const until = new Date(situation.now + inMs).toISOString();
      const past = {
        reason: 'ManualChangeUndone',
        severity: 'info' as const,
        subject: 'a',
        message: '',
        until,
      };
      return { ...situation, status: { ...situation.status, findings: [past] } };
    };
  }),
);

test('however figures drift and timers run, a skipped pass gives the decision and memory of a full one', async () => {
  const healthy = await converged();
  const step = fc.tuple(drift, fc.nat({ max: 35 }), fc.constantFrom(1, 400, 1_000, 1_000, 2_000));
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 4 }), (steps) => {
      const probes = new Probes(healthy);
      probes.untilSkipping();
      for (const [change, passes, everyMs] of steps) {
        probes.next(everyMs, change);
        for (let pass = 0; pass < passes; pass += 1) probes.next(everyMs);
      }
    }),
    propertyRuns(),
  );
});
