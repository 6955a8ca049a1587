import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../../crd/status.ts';
import { describeChange } from '../../../reconcilers/report/change-lines.ts';
import type { GroupFeed } from '../../serve/page/group-feed.ts';
import type { Outcome } from '../../serve/page/page-server.ts';
import type { GroupView } from '../../serve/render/group-view.ts';
import { type MoveVerdict, moveVerdict } from '../operations/move-verdict.ts';

/** How long (ms) a request waits for its outcome. The browser gives up after 30 s, as some proxies do. */
const waitMs = 20_000;
const recheckMs = 200;

async function firstOutcome(
  feed: GroupFeed,
  key: string,
  check: (view: GroupView) => Outcome | undefined,
): Promise<Outcome> {
  const deadline = performance.now() + waitMs;
  while (performance.now() < deadline) {
    const view = feed.groupView(key);
    const outcome = view && check(view);
    if (outcome !== undefined) return outcome;
    await delay(recheckMs, undefined, { ref: false });
  }
  const message = `The request is stored, but its outcome was unknown after ${waitMs / 1000} s. The group's page shows its progress.`;
  return { level: 'warn', message };
}

export const pauseOutcome = (feed: GroupFeed, key: string, isPaused: boolean): Promise<Outcome> =>
  firstOutcome(feed, key, ({ situation }) =>
    situation.spec.paused === isPaused
      ? { level: 'good', message: `The group is ${isPaused ? 'paused' : 'resumed'}.` }
      : undefined,
  );

/** `before` is the status at the request. */
export const moveOutcome = (feed: GroupFeed, key: string, to: string, before: Status): Promise<Outcome> =>
  firstOutcome(feed, key, ({ recorded }) => {
    const verdict = moveVerdict(before, recorded, to);
    return verdict && describeVerdict(verdict, to, before);
  });

function describeVerdict(verdict: MoveVerdict, to: string, before: Status): Outcome {
  switch (verdict.kind) {
    case 'done': {
      const {
        downtime = [],
        losses = [],
        severity = 'info',
      } = verdict.record ? describeChange(verdict.record, before) : {};
      const message = [`${to} is primary now.`, ...downtime, ...losses].join(' ');
      return { level: severity === 'info' ? 'good' : 'warn', message };
    }
    case 'rolledBack':
      return { level: 'bad', message: `Rolled back: ${verdict.message}` };
    case 'failed':
      return { level: 'bad', message: `${to} is primary now, but refuses writes: ${verdict.message}` };
    case 'refused':
      return { level: 'warn', message: `The request stands, but has not started yet: ${verdict.message}` };
    case 'superseded':
      return { level: 'warn', message: verdict.message };
  }
}
