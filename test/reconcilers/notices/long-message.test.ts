import assert from 'node:assert/strict';
import { test } from 'node:test';
import { beginsWith, hasWhole } from '../../support/notice-text.ts';
import { happen } from '../../support/world/events.ts';
import { SimGroup } from '../../support/world/sim-group.ts';

test('the alert about a failing disk begins with fact and step, and has the rest of the message below', async () => {
  const group = new SimGroup(['a', 'b'], 15);
  group.edit({ notify: [{ afterSeconds: 5, slack: { urlFrom: { env: 'URL' } } }] });
  assert.ok(await group.settle());
  await happen(group, { kind: 'fillDisk', node: 0 });
  for (let second = 0; second < 15; second += 1) {
    group.world.advance(1000);
    await group.pass();
  }
  const { findings, notices } = group.status;
  const { message } = findings?.find(({ reason }) => reason === 'CandidateDiskFailing') ?? assert.fail();
  const { text } = notices?.outbox?.find(({ subject }) => subject === 'protection') ?? assert.fail();
  assert.match(
    text,
    /^a may refuse writes as a primary\. .* BGSAVE\nThe last snapshot on a failed\. A fork may have failed/,
  );
  assert.ok(beginsWith(text, message));
  assert.ok(hasWhole(text, message));
  for (const word of text.split(/\s/))
    assert.ok(!hasWhole(text.replace(word, '?'), message), `"${word}" is not missed`);
});
