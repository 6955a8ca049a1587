import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { afterDeliveries, maxRetryMs } from '../../../reconcilers/notices/with-notices.ts';
import { ago, groupOf, now } from '../group-of.ts';

const urlFrom = { env: 'URL' };
const notice = (to: readonly string[], time = ago(5)): Notice => ({
  id: 1,
  kind: 'ActionNeeded',
  state: 'news',
  subject: 's',
  severity: 'info',
  title: 't',
  text: 't',
  time,
  to: [...to],
});

function waiting(notify: SinkSpec[], one: Notice, sinks: Readonly<Record<string, SinkReport>> = {}) {
  const spec = { ...groupOf().spec, notify };
  const status = { notices: { last: 1, outbox: [one] } };
  const { outbox = [], failing = [] } =
    afterDeliveries({ spec, status, now, wall: agreedWall }, sinks).notices ?? {};
  return { to: outbox.flatMap(({ to }) => to), dropped: failing.map(({ dropped }) => dropped) };
}

test('a message waits on for a sink that got a name meanwhile', () => {
  assert.deepEqual(waiting([{ name: 'phone', ntfy: { urlFrom } }], notice(['ntfy'])).to, ['phone']);
});

test('the messages of a sink that was removed go to no other', () => {
  const left = [{ name: 'two', ntfy: { urlFrom } }];
  assert.deepEqual(waiting(left, notice(['one'])).to, []);
});

test('after a long outage of the controller, old messages are still sent', () => {
  const old = notice(['ntfy'], ago(maxRetryMs / 1000 + 60));
  const sinks = [{ ntfy: { urlFrom } }];
  assert.deepEqual(waiting(sinks, old).to, ['ntfy']);
  const failing = { failing: { since: now - 60_000, problem: 'it is away.' } };
  assert.deepEqual(waiting(sinks, old, { ntfy: failing }), { to: [], dropped: [1] });
});
