import assert from 'node:assert/strict';
import type { Scenario } from '../scenario.ts';

export const rebootWithFence: Scenario = {
  name: 'reboot-with-fence',
  about:
    "The primary's host is rebooted without telling anybody: the hypervisor does not switch it off for good.",
  group: { isFencedOutOfBand: true },
  run: async (stage) => {
    await stage.lab.shutdown('ct100');
    await stage.tookOver('ct101');
    await stage.written();
    await stage.lab.boot('ct100');
    await stage.settled('ct101');
    assert.ok(!stage.actions.some((action) => action.startsWith('fence')), stage.actions.join(', '));
    return { primary: 'ct101', mayLose: true };
  },
};
