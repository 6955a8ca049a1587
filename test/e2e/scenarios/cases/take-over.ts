/** The emergency procedure of the troubleshooting guide. */
import assert from 'node:assert/strict';
import { until } from '../../../support/redis/until.ts';
import { ackedKeys, monotonicMs } from '../../lab/bot-log.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { missingKeys } from '../held-keys.ts';
import type { Scenario } from '../scenario.ts';
import type { Site } from '../shipped/site.ts';

/** Repeats the guide's command until the node stops refusing it, and waits for the bots. Returns that command. */
export async function takeOver(site: Site, node: string): Promise<string> {
  const [, block] = blocksOf(guide('troubleshooting'), 'The programs stopped while');
  assert.ok(block);
  await until(
    'the manual takeover',
    async () => (await site.lab.ssh(node, block.script, { input: 'yes\n' })).code === 0,
    { timeoutMs: 120_000, everyMs: 1_000 },
  );
  await site.bots.untilWriting(node);
  return block.script.trim();
}

export const manualTakeOver: Scenario<'deb'> = {
  name: 'take-over',
  about:
    'With AOF, primary and controller lose power and the operator runs take-over: when both return, no later write is lost.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const { lab, target } = site;
    assert.ok(target.powerOff && target.powerOn);
    await site.settled(primary);
    await target.powerOff();
    await lab.kill(primary);
    const sinceMs = monotonicMs();
    await takeOver(site, standby);
    await site.undisturbed(standby, async () => {
      // The controller's first probe must find two primaries.
      await lab.boot(primary);
      await site.redisSays(primary, 'aof_enabled:1');
      await target.powerOn?.();
      await site.settled(standby);
    });
    const later = site
      .records()
      .map((record) => ({ ...record, events: record.events.filter(({ atMs }) => atMs > sinceMs) }));
    assert.deepEqual(await missingKeys(lab, standby, ackedKeys(later)), []);
    return { primary: standby, mayLose: 'uncounted' };
  },
};
