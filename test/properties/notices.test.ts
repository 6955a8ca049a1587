import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import type { WorldEvent } from '../support/world/events.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { answerQuestions } from '../support/world/operator.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { type Letter, SimPostman } from '../support/world/sim-postman.ts';
import { propertyRuns } from './property-runs.ts';

const urlFrom = { env: 'URL' };
const notify: SinkSpec[] = [
  { name: 'chat', slack: { urlFrom } },
  { name: 'night', on: ['ProtectionLost', 'ActionNeeded'], afterSeconds: 0, ntfy: { urlFrom } },
];

type Event = WorldEvent | { readonly kind: 'toggleSink'; readonly sink: 'chat' | 'night' };
const sinkEvent = fc.record({
  kind: fc.constant('toggleSink' as const),
  sink: fc.constantFrom('chat' as const, 'night' as const),
});
const events = fc.array(fc.oneof({ weight: 9, arbitrary: anything }, { weight: 1, arbitrary: sinkEvent }), {
  maxLength: 40,
});

async function lived(all: readonly Event[]): Promise<{ group: SimGroup; postman: SimPostman }> {
  const group = new SimGroup(['a', 'b'], 15);
  const postman = new SimPostman(group);
  group.edit({ notify });
  assert.ok(await group.settle());
  for (const event of all) {
    if (event.kind === 'toggleSink') postman.toggle(event.sink);
    else await happen(group, event);
    if (event.kind === 'killController') postman.controllerDied();
  }
  healEverything(group);
  postman.allBack();
  for (let question = 0; question < 5 && !(await group.settle(100)); question += 1) answerQuestions(group);
  return { group, postman };
}

/** Lets so many seconds pass, a pass each. */
async function rest(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    group.world.advance(1000);
    await group.pass();
  }
}

/** Each case lives through minutes after its events, so a tenth of them must do. */
const fewRuns = () => ({ ...propertyRuns(), numRuns: Math.ceil((propertyRuns().numRuns ?? 0) / 10) });

/** The first time that each letter came. */
const firsts = (letters: readonly Letter[]): readonly Letter[] =>
  letters.filter(({ number }, at) => letters.findIndex((one) => one.number === number) === at);

test('whatever happens, each sink gets every message in order, and hears of the end of all that it was told', async () => {
  await fc.assert(
    fc.asyncProperty(events, async (all) => {
      const { group, postman } = await lived(all);
      await rest(group, 30);
      const { outbox, last = 0 } = group.status.notices ?? {};
      assert.equal(outbox, undefined, 'a message is still on its way');
      for (const [name, letters] of postman.arrived) {
        const once = firsts(letters);
        const numbers = once.map(({ number }) => number);
        assert.deepEqual(
          numbers,
          [...numbers].sort((a, b) => a - b),
          `${name} got them in another order`,
        );
        const open = new Set<string>();
        for (const { subject, state } of once)
          if (state === 'firing') open.add(subject);
          else if (state === 'resolved')
            assert.ok(open.delete(subject), `${name}: ${subject} ended, but never began`);
        const still = (group.status.notices?.troubles ?? []).map(({ subject }) => subject);
        assert.deepEqual(
          [...open].filter((subject) => !still.includes(subject)),
          [],
          `${name} was not told the end`,
        );
      }
      assert.equal(postman.written.size, last, 'a number was left out');
      for (const [id, to] of postman.written)
        for (const name of to)
          assert.ok(
            postman.arrived.get(name)?.some(({ number }) => number === id),
            `${name} never got ${id}`,
          );
      const before = group.statusWrites;
      await rest(group, 90);
      // What is wrong for good may be told once more, to those who want to know after a minute.
      assert.ok(group.statusWrites - before <= 3, 'status is written at rest');
    }),
    fewRuns(),
  );
});

test('what heals within seconds is told to nobody', async () => {
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 1, max: 25 }), fc.boolean(), async (seconds, isHost) => {
      const group = new SimGroup(['a', 'b'], 15);
      const postman = new SimPostman(group);
      group.edit({ notify: notify.slice(0, 1) });
      assert.ok(await group.settle());
      group.world.cut(isHost ? '@host' : '@', 'b', true);
      await rest(group, seconds);
      healEverything(group);
      await rest(group, 60);
      assert.deepEqual([...postman.arrived], []);
    }),
    { ...propertyRuns(), numRuns: 50 },
  );
});
