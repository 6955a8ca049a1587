import assert from 'node:assert/strict';
import { test } from 'node:test';
import { annotationFaults, holdAnnotation } from '../../crd/annotations.ts';
import { formatTimedNames, parseHolds } from '../../crd/requests/timed-names.ts';

const holds = [{ name: 'bot.service' }, { name: 'fx@1.service', until: '2026-12-24T18:00:00Z' }];

test('held units are written as people would write them, and read back', () => {
  const text = 'bot.service, fx@1.service until 2026-12-24T18:00:00Z';
  assert.equal(formatTimedNames(holds), text);
  assert.deepEqual(parseHolds(text), { names: holds, problems: [] });
  assert.deepEqual(parseHolds(''), { names: [], problems: [] });
  assert.deepEqual(annotationFaults({ [holdAnnotation]: text }, []), []);
});

test('a mistake in one held unit releases none, and is named with an example', () => {
  for (const wrong of ['bot', 'bot.service until tomorrow', 'bot.service until 5', 'bot.service for 2h']) {
    const text = `fx@1.service, ${wrong}`;
    assert.ok(parseHolds(text).names.some(({ name }) => name === 'fx@1.service'));
    const [fault] = annotationFaults({ [holdAnnotation]: text }, []);
    assert.match(fault?.message ?? '', new RegExp(`must list units, such as "bot.*, but has "${wrong}"`));
  }
  assert.deepEqual(parseHolds('bot.service until 5').names, [{ name: 'bot.service' }]);
});
