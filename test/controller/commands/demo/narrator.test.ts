import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Stage } from '../../../../controller/commands/demo/stage.ts';
import { Narrator } from '../../../../controller/commands/demo/view/narrator.ts';
import type { Status } from '../../../../crd/status.ts';

test('the demo does not call a Redis that has only restarted a primary', () => {
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  const narrator = new Narrator({ stage: {} as Stage, steps: [], screen: undefined, print });
  const nodes = ['a', 'b'].map((name) => ({ name, role: 'primary', reachable: true }));
  narrator.setStatus({ currentPrimary: 'a', nodes } as Status);
  assert.match(lines.join('\n'), /a is primary\n.*b replicates from no node/);
});
