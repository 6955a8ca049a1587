import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LateClients } from '../../../../controller/adapters/redis/clients/late-clients.ts';

const client = (id: number, flags: string, cmd: string): string => `id=${id} flags=${flags} cmd=${cmd}`;
const killsAt = (late: LateClients, lines: readonly string[], now: number): string[] =>
  late.isDue(now) ? late.take(lines, now).map((command) => command.slice(2).join(' ')) : [];

test('late publishers go at each probe, subscribers twice, and the checks end after 10 s', () => {
  const late = new LateClients(0);
  const lines = [client(1, 'M', 'publish'), client(2, 'N', 'spublish'), client(3, 'P', 'ssubscribe')];
  const [publisher, both] = [['ID 2'], ['ID 2', 'TYPE pubsub']];
  assert.deepEqual(
    [1_000, 2_000, 3_000, 10_500, 11_500].map((now) => killsAt(late, lines, now)),
    [publisher, both, publisher, both, []],
  );
});

test('readers stay, and a long list is repeated only for a sweep', () => {
  const late = new LateClients(0);
  const readers = Array.from({ length: 5_000 }, (_, id) => client(id, 'N', 'get'));
  assert.deepEqual(killsAt(late, readers, 100), []);
  assert.deepEqual([late.isDue(1_100), late.isDue(2_100)], [false, true]);
  assert.deepEqual(killsAt(late, readers, 2_100), []);
});
