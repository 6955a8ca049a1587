import assert from 'node:assert/strict';
import { otherThan } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { botUnits } from '../shipped/bots.ts';
import type { Site } from '../shipped/site.ts';

/** When (ms) `understudy status` says that the watchdog last stopped the programs. */
async function shownStop(site: Site, node: string): Promise<number> {
  const { stdout } = await site.lab.ssh(node, 'understudy status --verbose');
  const [, time] = new RegExp(`${node} stopped its programs at (\\S+)`).exec(stdout) ?? [];
  assert.ok(time, stdout);
  return Date.parse(time);
}

export const standbyRebootsWithoutDatabase: Scenario<'two-machines'> = {
  name: 'standby reboots while the database is down',
  about: 'The programs stop, start again without the database, and the notifications say so.',
  on: ['two-machines'],
  async run(site, { primary, standby }) {
    const { epoch } = await site.target.status();
    const expect = (text: string) => site.expectNotification('ProtectionLost', new RegExp(`^${text}`));
    const warned = expect('firing No failover is possible');
    await site.database.halt();
    await warned();

    const stopped = expect(`firing ${primary} has stopped its programs`);
    const lostAt = Date.now();
    await site.lab.shutdown(standby);
    await stopped();
    assert.doesNotMatch(await site.on(primary, `systemctl is-active ${botUnits} || true`), /^active/m);
    assert.ok((await shownStop(site, primary)) > lostAt);

    const started = expect(`firing The programs run again on ${primary}`);
    await site.lab.boot(standby);
    await started();
    await site.bots.untilWriting(primary);
    await site.untilClientsReach(primary, [primary, otherThan(primary)]);

    const resolved = expect('resolved Status can be saved');
    await site.undisturbed(primary, async () => {
      await site.database.launch();
      await resolved();
      await site.settled(primary);
    });
    assert.equal((await site.target.status()).epoch, epoch);
    return { primary };
  },
};
