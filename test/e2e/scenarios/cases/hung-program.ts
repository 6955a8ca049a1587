import assert from 'node:assert/strict';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';

const [equity] = units;
const hangs = '[Service]\nExecStart=\nExecStart=/bin/sleep infinity\n';

export const hungProgram: Scenario = {
  name: 'hung-program',
  isLong: true,
  about: 'A bot that hangs is restarted where it is, then moved with the primary, and then reported.',
  // Each bot writes to its log all the time.
  group: { user: 'understudy' },
  before: async (stage) => {
    const heartbeat = (unit: string) => ({
      file: { path: `/var/lib/quantshift/${unit.replace(/^quantshift-|\.service$/g, '')}.log` },
      staleAfterSeconds: 15,
      startupSeconds: 2,
    });
    stage.edit(
      ['spec', 'units'],
      units.map((name) => ({ name, heartbeat: heartbeat(name) })),
    );
    await stage.install();
  },
  run: async (stage) => {
    await stage.until('the heartbeats work', ({ heartbeats = [] }) => heartbeats.length === units.length);
    await stage.on('ct100', `systemctl kill --signal=STOP ${equity}`);
    await stage.until('it was restarted', ({ hungUnits }) => hungUnits?.[0]?.restarts === 1);
    await stage.said('ProgramsAlive', Reason.ProgramsAlive);
    await stage.until('it leads where it was', ({ currentPrimary }) => currentPrimary === 'ct100');
    // From now on it hangs on every start, on every host.
    for (const node of nodeNames) await stage.dropIn(node, equity, hangs);
    await stage.on('ct100', `systemctl kill --signal=STOP ${equity}`);
    const { lastTransition } = await stage.until(
      'the primary has moved',
      ({ currentPrimary, transition }) => currentPrimary === 'ct101' && transition === undefined,
      120_000,
    );
    assert.equal(lastTransition?.cause, Reason.ProgramHung);
    assert.equal(lastTransition?.lostBytes ?? 0, 0);
    await stage.said('Ready', Reason.ProgramHung);
    await stage.written();
    return { primary: 'ct101', notReady: Reason.ProgramHung, brokenBot: 'equity' };
  },
};
