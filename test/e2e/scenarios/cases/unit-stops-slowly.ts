import assert from 'node:assert/strict';
import { units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';

/** Longer than any order waits; then systemd kills it. */
const slow = '[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=25\n';

export const unitStopsSlowly: Scenario = {
  name: 'unit-stops-slowly',
  about:
    'A bot needs 25 s to stop: the switchover waits for it, as its unit allows. Redis and the address stay beside it until then.',
  before: (stage) => stage.dropIn('ct100', units[0], slow),
  run: async (stage) => {
    const atHandover = stage
      .logged('the handover', ({ msg, action }) => msg === 'acted' && action === 'handOver')
      .then(() => stage.on('ct100', `systemctl is-active ${units[0]} || true`));
    await stage.command('switchover', 'ct101');
    assert.match(await atHandover, /^(inactive|failed)$/);
    await stage.settled('ct101');
    return { primary: 'ct101' };
  },
};
