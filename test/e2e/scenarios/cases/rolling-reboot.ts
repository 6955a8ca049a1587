import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOf } from '../../lab/page-blocks.ts';
import type { Scenario } from '../scenario.ts';

const page = readFileSync(join(import.meta.dirname, '../../../../docs/maintenance.md'), 'utf8');

/** What the page has one run for ct100, said of this node. */
const commandsFor = (node: string): string[][] =>
  blocksOf(page, 'Reboot a node').map(({ script }) =>
    script.trim().replace('understudy ', '').replace('ct100', node).split(' '),
  );

export const rollingReboot: Scenario = {
  name: 'R2-rolling-reboot',
  about:
    'Both hosts are drained, rebooted and undrained, one after the other, as docs/maintenance.md has it.',
  run: async (stage) => {
    for (const [node, other] of [
      ['ct100', 'ct101'],
      ['ct101', 'ct100'],
    ] as const) {
      const [drain = [], undrain = []] = commandsFor(node);
      await stage.command(...drain);
      await stage.lab.shutdown(node);
      await stage.written();
      await stage.lab.boot(node);
      await stage.command(...undrain);
      await stage.settled(other);
    }
    return { primary: 'ct100' };
  },
};
