import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { redisUnit, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';

const broken = '[Service]\nExecStart=\nExecStart=/bin/false\n';
/** As a trading program that loads its models and then misses a package. */
const failsAfterLoading =
  '[Service]\nExecStart=\nExecStart=/bin/sh -c "sleep 15; exit 1"\nRestart=always\nRestartSec=10\n';

export const unitCrashLoops: Scenario = {
  name: 'unit-crash-loops',
  about: 'A bot cannot run on the new primary: writes and the other bot go on there, and it is told.',
  before: (stage) => stage.dropIn('ct101', units[0], broken),
  run: async (stage) => {
    await stage.crash('ct100', redisUnit);
    await stage.until('ct101 leads', ({ currentPrimary }) => currentPrimary === 'ct101');
    await stage.on('ct100', `systemctl start ${redisUnit}`);
    await stage.said('ReplicaInSync', Reason.InSync);
    await stage.said('Ready', Reason.UnitsNotRunning);
    await stage.written();
    return { primary: 'ct101', brokenBot: 'equity', notReady: Reason.UnitsNotRunning, mayLose: true };
  },
};

export const switchoverToCrashLoop: Scenario = {
  name: 'switchover-to-crash-loop',
  about: 'A planned move to a host on which a bot cannot run ends where it began, and says why.',
  before: (stage) => stage.dropIn('ct101', units[0], broken),
  run: async (stage) => {
    const { code, document } = await stage.understudy('switchover', 'ct101');
    assert.equal(code, 1, JSON.stringify(document));
    assert.match(JSON.stringify(document), /quantshift-equity/);
    await stage.until('ct100 leads again', ({ currentPrimary }) => currentPrimary === 'ct100');
    await stage.command('switchover', 'ct100');
    await stage.settled('ct100');
    return { primary: 'ct100' };
  },
};

export const switchoverToLateCrash: Scenario = {
  name: 'switchover-to-late-crash',
  about:
    'A bot loads for 15 s on the new primary and then crashes: the move is rolled back once and not tried again.',
  group: { switchover: { trialSeconds: 20 } },
  before: (stage) => stage.dropIn('ct101', units[0], failsAfterLoading),
  run: async (stage) => {
    const { code, document } = await stage.understudy('switchover', 'ct101');
    assert.equal(code, 1, JSON.stringify(document));
    assert.match(JSON.stringify(document), /quantshift-equity.service did not stay up on ct101/);
    await stage.said('PrimaryAsRequested', Reason.SwitchoverFailed);
    const { epoch } = await stage.until(
      'ct100 leads again',
      ({ currentPrimary }) => currentPrimary === 'ct100',
    );
    // Longer than the first pause before another try.
    await delay(12_000);
    await stage.until('nothing was tried again', (status) => status.epoch === epoch);
    await stage.command('switchover', 'ct100');
    await stage.settled('ct100');
    return { primary: 'ct100' };
  },
};
