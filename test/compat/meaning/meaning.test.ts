import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { repository } from '../../support/repository.ts';
import { brokenPromises, type Promised, promised } from './promised.ts';
import { stories } from './stories.ts';

/** Longer than any delay of a notification in these stories. It passes only when a test fails. */
const patienceMs = 50_000;

describe('a script sees what each release showed it', { concurrency: true }, () => {
  for (const [story, play] of Object.entries(stories))
    test(`with ${story}`, async () => {
      const due = promised.filter(({ moment }) => moment.startsWith(`${story}: `));
      assert.ok(due.length > 0, 'Record this story with: node test/compat/record.ts COMMIT --only meaning');
      const seen: Record<string, Record<string, string>> = {};
      const isAwaited = (name: string) => (one: Promised) =>
        one.moment === `${story}: ${name}` && !one.fact.startsWith('exit code');
      await play(repository, {
        isComplete: (name, facts, quietMs) =>
          quietMs >= patienceMs ||
          brokenPromises(due.filter(isAwaited(name)), { [`${story}: ${name}`]: facts }).length === 0,
        note: (name, facts) => {
          seen[`${story}: ${name}`] = { ...seen[`${story}: ${name}`], ...facts };
        },
      });
      assert.deepEqual(brokenPromises(due, seen), []);
    });
});
