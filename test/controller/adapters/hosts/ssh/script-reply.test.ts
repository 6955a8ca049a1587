import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProbe } from '../../../../../controller/adapters/hosts/ssh/node-probe.ts';
import { scriptReply } from '../../../../../controller/adapters/hosts/ssh/script-reply.ts';
import { bootId, shown } from './forced-node.ts';

const ended = (stdout: string, code = 0, stderr = '') =>
  scriptReply({ kind: 'ended', code, stdout, stderr, sentAt: 0, heardAt: 1 });

test('the last line says how it went, and what is before it is the answer', () => {
  assert.deepEqual(ended('understudy-node 2\na\nb c\ndone\n'), { kind: 'done', value: ['a', 'b c'] });
  assert.deepEqual(ended('understudy-node 2\nrefused EpochTooOld epoch 9\n'), {
    kind: 'refused',
    reason: 'EpochTooOld',
    message: 'epoch 9',
  });
  assert.deepEqual(ended('understudy-node 2\nunknown busy\n'), {
    kind: 'unknown',
    reason: 'OutcomeUnknown',
    message: 'busy',
  });
});

for (const text of [
  '',
  '\n',
  'done\n',
  'understudy-node 2\n',
  'understudy-node 2\ndone',
  'understudy-node 2\nrefused Epo',
  'understudy-node 2\ndone\nmore\n',
  'understudy-node 2\ndone\npart',
  'understudy-node 9\ndone\n',
  'understudy-node 2\nDone\n',
  'understudy-node 2\nrefused\n',
  'Welcome to this host\nunderstudy-node 2\ndone\n',
])
  test(`${JSON.stringify(text)} tells nothing`, () => {
    assert.equal(ended(text).kind, 'unknown');
  });

test('an exit code of its own makes it unknown, with what was last said', () => {
  for (const code of [1, 2, 124, 126, 137, 255])
    assert.equal(ended('understudy-node 2\ndone\n', code).kind, 'unknown');
  const reply = ended('', 1, 'first\n\u001b[31mwhy\u0007\n\n');
  assert.ok(reply.kind === 'unknown');
  assert.equal(reply.message, 'why');
});

const facts = [`boot ${bootId}`, 'uptime 12.34', 'epoch 7', 'disk 99', 'lease carrying-on 12.00 abc'];
const names = ['redis.service', 'bot.service'];
const units = names.flatMap((name, index) => [`unit ${index}`, ...shown(name)]);

test('a probe reports at most 50 snapshots and counts the rest, whether or not the script has done so', () => {
  const seen = (count: number, ...more: string[]) => {
    const lines = Array.from({ length: count }, (_, at) => `copy 9 ${count - at} id 0 - /kept/${at}.rdb`);
    const observation = parseProbe([...facts, 'copies', ...lines, ...more, ...units], names);
    return [observation?.copies?.length, observation?.copies?.at(-1)?.epoch, observation?.unlistedCopies];
  };
  assert.deepEqual(seen(50), [50, 1, undefined]);
  assert.deepEqual(seen(70), [50, 1, 20]);
  assert.deepEqual(seen(50, 'unlisted-copies 7'), [50, 1, 7]);
});

test('a look is read whole', () => {
  const observation = parseProbe([...facts, ...units], names);
  assert.deepEqual(
    [
      observation?.bootId,
      observation?.uptime,
      observation?.epoch,
      observation?.freeDiskBytes,
      observation?.lease,
    ],
    [bootId, 12.34, 7, 99, { state: 'carryingOn', optionsHash: 'abc' }],
  );
  assert.deepEqual([observation?.redisUnit?.name, observation?.units.length], ['redis.service', 1]);
});

test('a look in which something is missing or odd is none', () => {
  for (const [index] of facts.entries())
    if (index !== 3) assert.equal(parseProbe([...facts.toSpliced(index, 1), ...units], names), undefined);
  for (const odd of ['epoch x', 'epoch -1', 'uptime', 'lease running - -', 'boot ..'])
    assert.equal(parseProbe([...facts, odd, ...units], names), undefined, odd);
  assert.equal(parseProbe([...facts, ...units.slice(0, 12)], names), undefined);
});
