import { until } from '../../../support/redis/until.ts';
import { groupName, nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { type Stage, twoProbesMs } from '../stage.ts';
import { installInSteps } from '../stepped-installer.ts';
import { waitsOn } from './warm-programs.ts';

/** Repeated warm-ups back off for up to a minute. */
const warmUpMs = 90_000;
const script = '/usr/local/lib/understudy/understudy-node';

async function switchOverAndBack(stage: Stage): Promise<void> {
  for (const node of ['ct101', 'ct100']) {
    await stage.doneWithin(twoProbesMs);
    await stage.command('switchover', node);
    await stage.settled(node);
  }
}

export const interruptedUpgrade: Scenario = {
  name: 'interrupted-upgrade',
  about:
    'node install brings a new script and gates, and is killed after each step; the controller switches over in every state.',
  group: { user: 'understudy' },
  before: async (stage) => {
    await stage.install();
    for (const node of nodeNames) await stage.on(node, `echo '# previous version' >>${script}`);
  },
  run: async (stage) => {
    stage.edit(
      ['spec', 'units'],
      units.map((name) => ({ name, standby: 'Warm' })),
    );
    for (const node of ['ct101', 'ct100']) {
      await installInSteps(stage, { node, how: 'warm', afterStep: () => switchOverAndBack(stage) });
      const pid = `$(systemctl show --property=MainPID --value understudy-lease-${groupName})`;
      await until(`the watchdog of ${node} runs the new script`, async () =>
        (await stage.on(node, `readlink /proc/${pid}/fd/* || :`)).split('\n').includes(script),
      );
    }
    await stage.until('they wait on ct101', waitsOn('ct101'), warmUpMs);
    return { primary: 'ct100' };
  },
};

export const interruptedUninstall: Scenario = {
  name: 'interrupted-uninstall',
  about:
    'A warm standby is uninstalled, installed and made cold, killed after each step, while the controller wants its programs warm.',
  group: { user: 'understudy', unit: { standby: 'Warm' } },
  before: (stage) => stage.install(),
  run: async (stage) => {
    const { document } = await stage.understudy(
      'node',
      'uninstall',
      '--node',
      'ct100',
      '--identity',
      stage.lab.privateKeyFile,
    );
    if (!String(document.message).includes('nothing was removed'))
      throw new Error(
        `the primary lost its watchdog beside a running controller: ${JSON.stringify(document)}`,
      );
    const afterStep = async (): Promise<void> => {
      await stage.doneWithin(twoProbesMs);
      // As a deployment would.
      await stage.on('ct101', `systemctl daemon-reload; systemctl try-restart ${units.join(' ')} || :`);
    };
    for (const how of ['remove', 'warm', 'cold'] as const) {
      if (how !== 'warm') await stage.until('they wait on ct101', waitsOn('ct101'), warmUpMs);
      await installInSteps(stage, { node: 'ct101', how, afterStep });
    }
    await switchOverAndBack(stage);
    return { primary: 'ct100' };
  },
};
