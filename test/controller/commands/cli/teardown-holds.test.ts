import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeState } from '../../../../controller/commands/cli/setup/node-changes.ts';
import { heldPrograms, nodeRemoval } from '../../../../controller/commands/cli/setup/node-removal.ts';
import { emptyRecord } from '../../../../controller/commands/cli/setup/setup-record.ts';
import { holdAnnotation } from '../../../../crd/annotations.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { groupOf } from '../../../reconcilers/group-of.ts';

const [alpha, gamma] = ['alpha.service', 'gamma.service'];

const groupWith = (holds: string, hold = false): FailoverGroup =>
  ({
    metadata: { name: 'bots', annotations: { [holdAnnotation]: holds } },
    spec: { ...groupOf({}).spec, units: [{ name: alpha }, { name: gamma, hold }] },
  }) as unknown as FailoverGroup;

/** The details of each step that enables or disables programs while gamma is held, by its first words. */
function bootSteps(state: Partial<NodeState>, enabled: string[]): Record<string, unknown> {
  const empty = {
    enabledUnits: [],
    startedUnits: [],
    missingUnits: [],
    otherGroups: [],
    unitsWithDropIn: [],
  };
  const node = { name: 'a', ...empty, ...state } as NodeState;
  const removal = {
    file: '',
    stateDir: undefined,
    group: groupWith(gamma),
    record: { ...emptyRecord, enabled, held: [gamma] },
    primary: 'a',
    resets: async () => ({}),
  };
  const steps = nodeRemoval(removal, node).filter(({ summary }) => !summary.startsWith('Remove'));
  return Object.fromEntries(steps.map(({ summary, details }) => [summary.split(' ')[0], details]));
}

const advice = `${gamma}: to run it again, on a only: systemctl enable --now ${gamma}`;

test('teardown leaves a held program off, and names the command that enables it', () => {
  assert.deepEqual(bootSteps({}, [alpha, gamma]), { Enable: [alpha], Keep: [advice] });
});

test('teardown does not enable a held program whose stop left its unit failed', () => {
  assert.deepEqual(bootSteps({ startedUnits: [gamma] }, []), { Keep: [advice] });
});

test('teardown disables a held program on a standby only if it is enabled there', () => {
  assert.deepEqual(bootSteps({ name: 'b' }, [alpha, gamma]), {});
  assert.deepEqual(bootSteps({ name: 'b', enabledUnits: [gamma] }, []), { Keep: [advice] });
});

const holds: readonly [string, FailoverGroup, string[]][] = [
  ['a hold by command', groupWith(gamma), [gamma]],
  ['a hold in the spec', groupWith('', true), [gamma]],
  ['a hold of all programs', groupWith('all'), [alpha, gamma]],
  ['a hold that has yet to expire', groupWith(`${gamma} until 2999-01-01T00:00:00Z`), [gamma]],
  ['an expired hold', groupWith(`${gamma} until 2001-01-01T00:00:00Z`), []],
];
for (const [what, group, expected] of holds)
  test(`after ${what}, teardown keeps ${expected.join(' and ') || 'nothing'} off`, () => {
    assert.deepEqual(heldPrograms(group, {}), expected);
  });
