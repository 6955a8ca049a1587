/** Every acknowledged write that a failover loses lies between the two times that it reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lossTexts } from '../../../reconcilers/report/change-lines.ts';
import { endProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import { MeasuredGroup } from '../../support/world/true-downtime.ts';

/** A client writes twice a second to whichever node accepts it. */
class WrittenGroup {
  readonly group: MeasuredGroup;
  readonly #writtenAt = new Map<number, number>();

  constructor(group: MeasuredGroup) {
    this.group = group;
  }

  async run(seconds: number): Promise<void> {
    const { world } = this.group;
    for (const end = world.now + seconds * 1000; world.now < end;) {
      world.write();
      for (const id of world.acknowledged) if (!this.#writtenAt.has(id)) this.#writtenAt.set(id, world.now);
      await this.group.run(0.5);
    }
  }

  /** When (ms) each write that b lacks was acknowledged. */
  get lostAt(): number[] {
    const held = new Set(this.group.world.writesOn('b'));
    return [...this.#writtenAt].filter(([id]) => !held.has(id)).map(([, at]) => at);
  }
}

const crash = ({ world }: MeasuredGroup): void => endProcess(world.get('a'), 'crashed', world.now);

async function crashBehindCutLink(client: WrittenGroup): Promise<void> {
  client.group.world.cut('a', 'b', true);
  await client.run(3);
  crash(client.group);
}

/** Each with the longest window (s) that is still useful. */
const stories: readonly (readonly [string, number, (client: WrittenGroup) => Promise<void>])[] = [
  ['the primary crashes with writes that probes saw and its standby lacks', 10, crashBehindCutLink],
  [
    'the controller restarts after such a crash',
    60,
    async (client) => {
      await crashBehindCutLink(client);
      client.group.loseController(1);
    },
  ],
  ['the primary is cut off and serves on', 20, async ({ group }) => isolate(group.world, 'a', true)],
];

for (const [name, maxSeconds, story] of stories)
  test(`the reported span covers every lost write when ${name}`, async () => {
    const client = new WrittenGroup(await MeasuredGroup.healthy(false));
    const { group } = client;
    group.leaveCrashedRedisDown();
    await client.run(5);
    await story(client);
    await client.run(30);
    const record = group.status.lastTransition ?? assert.fail('no failover');
    const { startTime = '', endTime = '' } = record.lossWindow ?? {};
    const [start, end, { lostAt }] = [Date.parse(startTime), Date.parse(endTime), client];
    assert.ok(lostAt.length > 0);
    assert.ok(start <= Math.min(...lostAt) && Math.max(...lostAt) <= end, JSON.stringify({ record, lostAt }));
    assert.ok(end - start <= maxSeconds * 1000, `${end - start} ms`);
    assert.match(group.notified, /Writes acknowledged between \S+ \S+ and \S+ \S+ may be missing/);
    assert.doesNotMatch(group.notified, /known to be lost/);
  });

test('the span is rounded outwards, and an end without a proof stays open', () => {
  const [startTime, endTime] = ['2027-01-09T03:11:06.900Z', '2027-01-09T03:11:08.100Z'];
  const change = {
    from: 'a',
    to: 'b',
    epoch: 2,
    cause: 'PrimaryHostDown',
    startTime,
    completionTime: endTime,
  };
  const loss = { lostBytes: 0, lostBytesExact: false, lostBytesKnown: true };
  const texts = [{ startTime, endTime }, { startTime }, { endTime }].flatMap((lossWindow) =>
    lossTexts({ kind: 'Failover', ...change, ...loss, lossWindow }),
  );
  assert.deepEqual(texts, [
    'writes acknowledged between 2027-01-09 03:11:06Z and 2027-01-09 03:11:09Z may be missing',
    'writes that the old primary has acknowledged since 2027-01-09 03:11:06Z may be missing',
    'writes acknowledged before 2027-01-09 03:11:09Z may be missing',
  ]);
});
