import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action, Outcome } from '../../reconcilers/action.ts';
import { fenceValues } from '../../reconcilers/facts/closed-to-writes.ts';
import type { Memory } from '../../reconcilers/facts/memory.ts';
import { noteOutcome } from '../../reconcilers/note-outcome.ts';
import { units } from '../support/world/sim-group.ts';
import { ago, groupOf, now, openSwitchover } from './group-of.ts';

const done: Outcome = { kind: 'done' };
const unknown: Outcome = { kind: 'unknown', reason: 'Timeout', message: 'no answer in time' };
const refused = (reason: string, newerEpoch?: number): Outcome => ({
  kind: 'refused',
  reason,
  message: 'no',
  ...(newerEpoch === undefined ? {} : { newerEpoch }),
});

const fence = (method: 'stopRedis' | 'outOfBand'): Action => ({ kind: 'fence', node: 'ct100', method });
const handOver: Action = { kind: 'handOver', from: 'ct100', to: 'ct101', budgetMs: 1 };
const start: Action = { kind: 'startUnits', node: 'ct101', units, proofs: [] };
const demote: Action = { kind: 'repoint', node: 'ct100', to: 'ct101', wasPrimary: true };
const data = { runId: 'run', replicationId: 'id-1', offset: 5_000 };
const copy: Action = { kind: 'preserve', node: 'ct100', step: 'copy', data };
const open: Action = {
  kind: 'applyConfig',
  node: 'ct100',
  settings: { 'min-replicas-to-write': fenceValues.off },
  replicationLogin: false,
};
const endScript: Action = { kind: 'endScript', node: 'ct100' };

const ct100 = (memory: Memory) => memory.nodes.ct100 ?? {};

/** What is remembered of an action that was done for the open change, under epoch 4. */
const cases: readonly (readonly [string, Action, Outcome, (memory: Memory) => unknown, unknown])[] = [
  [
    'a stop of Redis with an unknown outcome counts as a failed one',
    fence('stopRedis'),
    unknown,
    ({ progress }) => progress?.failedFences,
    1,
  ],
  [
    'a power-off with an unknown outcome is no failed step of the change',
    fence('outOfBand'),
    unknown,
    ({ progress }) => [progress?.failedFences, progress?.unknowns],
    [undefined, 0],
  ],
  [
    'a fence that found Redis alive did not fail',
    fence('stopRedis'),
    refused('RedisAnswers'),
    ({ progress }) => progress?.failedFences,
    undefined,
  ],
  [
    'a fence that found Redis alive says when',
    fence('stopRedis'),
    refused('RedisAnswers'),
    (memory) => ct100(memory).aliveThereAt,
    now,
  ],
  ['a handover that was done is done', handOver, done, ({ progress }) => progress?.handedOver, true],
  [
    'a handover of unknown outcome is not done',
    handOver,
    unknown,
    ({ progress }) => [progress?.handedOver, progress?.unknowns],
    [false, 1],
  ],
  [
    'a handover that was refused says why',
    handOver,
    refused('CatchUpTimeout'),
    ({ progress }) => progress?.refusal?.reason,
    'CatchUpTimeout',
  ],
  [
    'programs that were refused are told apart from other refusals',
    start,
    refused('UnitMissing'),
    ({ progress }) => progress?.unitsRefusal?.reason,
    'UnitMissing',
  ],
  [
    'a former primary that was demoted is wholly demoted',
    demote,
    done,
    (memory) => ct100(memory).demotedFor,
    'ct101',
  ],
  [
    'a former primary that may have been demoted is asked again',
    demote,
    unknown,
    (memory) => ct100(memory).demotedFor,
    undefined,
  ],
  [
    'a role that the ACL forbids waits for a person',
    demote,
    refused('NotAuthorised'),
    (memory) => ct100(memory).roleRefusal,
    'no',
  ],
  [
    'a role that is refused for a passing reason does not',
    demote,
    refused('RoleChanged'),
    (memory) => ct100(memory).roleRefusal,
    undefined,
  ],
  [
    'an order that a newer controller has overtaken shows its epoch',
    demote,
    refused('EpochTooOld', 9),
    (memory) => ct100(memory).newerEpoch,
    9,
  ],
  [
    'a script is not ended twice, even if nobody knows whether it ended',
    endScript,
    unknown,
    (memory) => ct100(memory).scriptStays,
    true,
  ],
  [
    'a primary that may have been opened to writes counts as open',
    open,
    unknown,
    (memory) => ct100(memory).lastSeen?.refusesAlone,
    false,
  ],
  [
    'a copy that has to wait for another snapshot has not failed',
    copy,
    refused('SaveBusy'),
    (memory) => ct100(memory).preserving,
    undefined,
  ],
  [
    'a copy that failed is tried again later',
    copy,
    refused('NoRoom'),
    (memory) => ct100(memory).preserving?.failures,
    1,
  ],
];

const lastSeen = { replicationId: 'id-1', offset: 5_000, refusesAlone: true, time: ago(1) };
const { memory: before } = groupOf({
  status: openSwitchover(),
  progress: {},
  nodes: { ct100: { memory: { lastSeen } } },
});

for (const [what, action, outcome, pick, expected] of cases)
  test(what, () =>
    assert.deepEqual(pick(noteOutcome(before, action, outcome, { endedAt: now, epoch: 4 })), expected),
  );
