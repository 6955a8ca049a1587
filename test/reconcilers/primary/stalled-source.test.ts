import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisNodePort } from '../../../controller/ports/redis-node.ts';
import { SimBots } from '../../support/world/sim-bots.ts';
import { units } from '../../support/world/sim-group.ts';
import { calm, simNodes } from '../../support/world/sim-ports.ts';

const [first = ''] = units;
const postgres = { connectionFrom: { env: 'URL' }, query: 'SELECT 1' };

async function working(...options: ConstructorParameters<typeof SimBots>) {
  const story = new SimBots(...options);
  await story.minutes(3);
  const bot = story.bots[first];
  assert.ok(bot);
  return { story, bot };
}

test('a heartbeat that stands still in a hindered source is unreadable, and one that moves is alive', async () => {
  const { story, bot } = await working(['a', 'b'], { postgres });
  story.source = { hindrance: 'the database is read-only.' };
  await story.minutes(1);
  assert.equal(story.alive?.status, 'True');
  bot.writes = false;
  await story.minutes(3);
  assert.deepEqual(story.reported, []);
  assert.partialDeepStrictEqual(story.alive, { status: 'Unknown', reason: 'HeartbeatUnreadable' });
  assert.match(story.alive?.message ?? '', /read-only/);
});

test('silence in a copy counts only as far as the copy is known to be complete', async () => {
  const { story, bot } = await working(['a', 'b'], { postgres });
  story.source = { lagMs: 60_000 };
  bot.hangs = () => true;
  await story.minutes(1.8);
  assert.deepEqual(story.reported, []);
  await story.minutes(1);
  assert.deepEqual(story.reported, [`restart ${first}`]);
});

const blocked = [
  ['refuses', { diskFailing: true }, /cannot save its data/],
  ['holds', { writeBlock: 'pause' }, /accepts no writes/],
] as const;

for (const [does, fault, says] of blocked)
  test(`a program is not restarted because Redis ${does} its heartbeat`, async (t) => {
    const { story, bot } = await working();
    // The standby is no better, so the primary stays.
    const port: RedisNodePort = Object.getPrototypeOf(simNodes(story.group.world, calm()).get('a')?.redis);
    const { observe } = port;
    t.mock.method(port, 'observe', async function (this: RedisNodePort) {
      const view = await observe.call(this);
      return view.state === 'answers' ? { ...view, ...fault } : view;
    });
    bot.writes = false;
    await story.minutes(3);
    assert.deepEqual(story.reported, []);
    assert.match(story.alive?.message ?? '', says);
  });
