import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sessions } from '../../../../controller/serve/page/sessions.ts';

test('successful logins neither count as failed nor excuse failed ones', async () => {
  const sessions = new Sessions(async () => 'right');
  for (let round = 0; round < 10; round += 1) {
    assert.equal(typeof (await sessions.open('right', 'proxy')), 'object');
    assert.equal(await sessions.open('wrong', 'proxy'), 'wrong');
  }
  assert.equal(await sessions.open('wrong', 'proxy'), 'tooMany');
});

test('a session expires after twelve hours', async (t) => {
  const sessions = new Sessions(async () => 'right');
  const session = await sessions.open('right', 'operator');
  assert.ok(typeof session === 'object' && (await sessions.isAuthorized(session.id)));
  const later = performance.now() + 12 * 3_600_000;
  t.mock.method(performance, 'now', () => later);
  assert.equal(await sessions.isAuthorized(session.id), false);
});
