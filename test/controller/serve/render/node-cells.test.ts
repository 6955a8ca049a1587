import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cellNames, nodeCells } from '../../../../controller/serve/render/node-cells.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import {
  groupView,
  healthyNodes,
  machine,
  settledStatus,
  type ViewOptions,
} from '../../commands/cli/view-fixture.ts';

function unitsCells(options: ViewOptions): (string | undefined)[] {
  const view = groupView(options);
  return view.situation.observation.nodes.map(
    (node) => nodeCells(view, node)[cellNames.indexOf('units')]?.text,
  );
}

test('a program that waits at its gate, or is stopped before it, is not counted as loading', () => {
  const cellsWith = (state: 'running' | 'stopped') => {
    const units = [
      { ...plainUnit('equity.service', 'running'), gate: 'waiting' as const },
      { ...plainUnit('crypto.service', state), gate: 'closed' as const },
    ];
    const nodes = healthyNodes.map((node, at) =>
      at === 0 ? node : { ...node, host: { ...machine('running'), units } },
    );
    return unitsCells({ nodes });
  };
  assert.deepEqual(cellsWith('running'), ['2 running', '1 loading']);
  assert.deepEqual(cellsWith('stopped'), ['2 running', '1 waiting']);
});

test('programs that a probe finds between two crashes are only called started', () => {
  const finding = { reason: 'UnitsNotRunning', severity: 'critical', subject: 'ct100', message: '' } as const;
  const status = { ...settledStatus, findings: [{ ...finding, condition: 'UnitsPlaced' }] };
  assert.deepEqual(unitsCells({ status }), ['2 started', 'stopped']);
  assert.deepEqual(unitsCells({ status, controllerRunning: false }), ['2 running', 'stopped']);
});

test('a link that Redis calls up is shown as stalled if nothing has come for long from a primary that is gone', () => {
  const linkCell = (lastIoSeconds: number, isPrimaryGone: boolean) => {
    const nodes = healthyNodes.map((node) => {
      const { redis } = node;
      if (redis.state === 'answers' && redis.role === 'replica')
        return { ...node, redis: { ...redis, lastIoSeconds } };
      return isPrimaryGone ? { ...node, redis: { state: 'refused' as const } } : node;
    });
    return nodeCells(groupView({ nodes }), nodes[1] ?? assert.fail())[cellNames.indexOf('link')]?.text;
  };
  assert.deepEqual([linkCell(9, true), linkCell(0, true), linkCell(9, false)], ['stalled', 'up', 'up']);
});
