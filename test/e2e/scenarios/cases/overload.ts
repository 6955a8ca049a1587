/** A primary without a standby depends on renewals alone, while systemd is slow or the machine is overloaded. */
import { setTimeout as delay } from 'node:timers/promises';
import { underLoad } from '../busy-cores.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** A real load disturbs everything else on this machine, so it must be asked for. */
const load = Number(process.env.UNDERSTUDY_LAB_LOAD ?? 0);

/** How long (s) each reload is held up. The first outlasts the usual lease, and the second the long one. */
const stalls = load > 0 ? Array<number>(10).fill(0) : [8, 40, 0, 0, 0, 0, 0, 0, 0, 0];

/** systemd answers no query while it waits for a generator. */
async function reload(stage: Stage, node: string, stallSeconds: number): Promise<void> {
  const folder = '/run/systemd/system-generators';
  const generator = `mkdir -p ${folder} && ln -sf /root/stall ${folder}/stall`;
  const script = `printf '#!/bin/sh\\nsleep ${stallSeconds}\\n' >/root/stall && chmod +x /root/stall`;
  const command = `${script} && ${generator} && systemctl daemon-reload && rm ${folder}/stall`;
  const { code, stderr } = await stage.lab.console(node, ['sh', '-c', command]);
  if (code !== 0) throw new Error(`the reload failed: ${stderr}`);
}

export const reloadsWithoutStandby: Scenario = {
  name: 'reloads-without-standby',
  about:
    'After a failover, ten slow reloads of systemd stop no program. UNDERSTUDY_LAB_LOAD=40 adds that load.',
  group: { user: 'understudy' },
  before: (stage) => stage.install(),
  async run(stage) {
    await stage.moves('ct101', () => stage.lab.kill('ct100'), 'Failover');
    await stage.undisturbed('ct101', async () => {
      await underLoad(load, async () => {
        for (const seconds of stalls) {
          await reload(stage, 'ct101', seconds);
          await delay(1_000);
        }
      });
      await stage.tookOver('ct101');
    });
    await stage.lab.boot('ct100');
    await stage.settled('ct101');
    await stage.until('the lease is short again', ({ nodes = [] }) =>
      nodes.every(({ lease }) => lease?.seconds === 5),
    );
    return { primary: 'ct101', mayLose: true };
  },
};
