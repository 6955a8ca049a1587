import { writeFile } from 'node:fs/promises';
import { releaseFile } from '../releases.ts';
import type { Facts } from './facts.ts';
import { stories } from './stories.ts';

/** A critical problem and the end of any problem are notified after 30 s. */
const longestQuietMs = 40_000;

const sorted = <Value>(record: Readonly<Record<string, Value>>): Record<string, Value> =>
  Object.fromEntries(Object.entries(record).sort(([one], [other]) => (one < other ? -1 : 1)));

/** Has the release in `root` play every story, and saves what a script saw at each moment. */
export async function recordMeaning(root: string, release: string): Promise<void> {
  const meaning: Record<string, Facts> = {};
  // Each story ends its own processes, so a failure waits for the others.
  const results = await Promise.allSettled(
    Object.entries(stories).map(([story, play]) =>
      play(root, {
        isComplete: (_moment, _facts, quietMs) => quietMs >= longestQuietMs,
        note: (moment, facts) => {
          meaning[`${story}: ${moment}`] = sorted({ ...meaning[`${story}: ${moment}`], ...facts });
        },
      }),
    ),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  await writeFile(releaseFile(release, 'meaning.json'), `${JSON.stringify(sorted(meaning), undefined, 2)}\n`);
}
