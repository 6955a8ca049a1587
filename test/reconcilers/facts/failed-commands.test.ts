import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Effect, type Outcome, unknown } from '../../../reconcilers/action.ts';
import { noteFailedCommand } from '../../../reconcilers/facts/causes/failed-commands.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { emptyMemory, nodeMemory } from '../../../reconcilers/facts/memory.ts';
import { unitsFinding } from '../../../reconcilers/plan/programs/unit-placement.ts';
import { whyNotWarm } from '../../../reconcilers/report/warm-findings.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { groupOf, machine, now, primaryView, replicaOf } from '../group-of.ts';

const units = ['bot.service'];
const full = unknown('ct101: cannot write to /run');

function memoryAfter(action: Effect & { node: string }, outcomes: readonly Outcome[], at = now) {
  const after = outcomes.reduce((memory, one) => noteFailedCommand(memory, action, one, at), emptyMemory);
  return nodeMemory(after, action.node);
}

function afterStarts(outcomes: readonly Outcome[], at?: number): string {
  const memory = memoryAfter(
    { kind: 'startUnits', node: 'ct100', units: ['bot-a.service'], proofs: [] },
    outcomes,
    at,
  );
  const group = groupOf({ nodes: { ct100: { redis: primaryView(), host: machine('stopped'), memory } } });
  return unitsFinding(group, nodeOf(group, 'ct100'))?.message ?? '';
}

test('a start that keeps failing is reported with the host that failed, and its error', () => {
  assert.match(
    afterStarts([full, full]),
    /could not be started on ct100\. The reason: ct101: cannot write to \/run\./,
  );
});

test('an error is not reported if it came once, was followed by a success, or is old', () => {
  const messages = [
    afterStarts([full]),
    afterStarts([full, full, { kind: 'done' }]),
    afterStarts([full, full], now - 600_000),
  ];
  for (const message of messages) assert.match(message, /not running on ct100\.$/);
});

test('a stop that keeps failing is reported with its error', () => {
  const memory = memoryAfter({ kind: 'stopUnits', node: 'ct101', units }, [full, full]);
  const group = groupOf({
    nodes: { ct101: { redis: replicaOf('ct100'), host: machine('running'), memory } },
  });
  const finding = unitsFinding(group, nodeOf(group, 'ct100'));
  assert.match(finding?.message ?? '', /Their stop keeps failing: ct101: cannot write/);
});

test('a warm program that cannot be started is reported with the error, not as a crash loop', () => {
  const memory = memoryAfter({ kind: 'warmUp', node: 'ct101', units }, [full, full]);
  const host = machine('stopped', { units: [{ ...plainUnit('bot.service', 'stopped'), gate: 'open' }] });
  const group = groupOf({
    spec: { units: [{ name: 'bot.service', standby: 'Warm' }] },
    nodes: { ct101: { redis: replicaOf('ct100'), host, memory } },
  });
  assert.match(
    whyNotWarm(group, nodeOf(group, 'ct101'))?.message ?? '',
    /keeps failing: ct101: cannot write/,
  );
});

test('a warm program is not blamed for the failed start of another', () => {
  const memory = memoryAfter({ kind: 'warmUp', node: 'ct101', units: ['other.service'] }, [full, full]);
  const host = machine('stopped', { units: [{ ...plainUnit('bot.service', 'stopped'), gate: 'open' }] });
  const group = groupOf({
    spec: { units: [{ name: 'bot.service', standby: 'Warm' }] },
    nodes: { ct101: { redis: replicaOf('ct100'), host, memory } },
  });
  assert.equal(whyNotWarm(group, nodeOf(group, 'ct101')), undefined);
});

test('nor is a program on the primary', () => {
  const memory = memoryAfter({ kind: 'startUnits', node: 'ct100', units: ['other.service'], proofs: [] }, [
    full,
    full,
  ]);
  const group = groupOf({ nodes: { ct100: { host: machine('stopped'), memory } } });
  assert.match(unitsFinding(group, nodeOf(group, 'ct100'))?.message ?? '', /not running on ct100\.$/);
});
