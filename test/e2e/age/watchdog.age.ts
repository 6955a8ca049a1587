import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group, type NodeStage } from '../../deploy/node-script/node-stage.ts';
import { onShells } from '../../deploy/node-script/on-shells.ts';

const unit = 'bot.service';
const run = `root/run/understudy/${group}`;
const seconds = 24;
/** The one job that it starts once: the waker of the write fence. */
const wakers = 1;

/** Runs the watchdog of a primary without replicas on a fast clock. Returns how many jobs its shell remembers at the end. */
async function jobsAfterWatchdog(stage: NodeStage, leaseEnd: number): Promise<number> {
  await stage.put(`${run}/terms`, `ab 1 6379 10.92.3.28:6379,0.0.0.0:3 ${unit}\n`);
  await stage.put(`${run}/lease`, `${leaseEnd}\n`);
  await stage.put(`root/var/lib/understudy/${group}/start/record`, 'understudy-replica-a - 1 6379 -\n');
  await stage.put('state/replication', 'role:master\r\nmaster_replid:ab\r\nmaster_repl_offset:1\r\n');
  await stage.put(`state/after/${(1000 + seconds) * 100}`, `rm ${run}/terms`);
  const counted = [
    `UNDERSTUDY_ROOT=${stage.root} UNDERSTUDY_PATH=${stage.folder}/stubs`,
    `trap 'jobs -p >${stage.folder}/jobs' EXIT`,
    `. ${stage.script}`,
  ];
  await stage.put('counted', counted.join('\n'));
  const { code, stderr } = await stage.execute('counted', ['watch', group]);
  assert.equal(code, 0, stderr);
  const jobs = await stage.get('jobs');
  assert.ok(jobs !== undefined);
  return jobs.split('\n').length - 1;
}

const callsOf = async (stage: NodeStage, text: string): Promise<number> =>
  (await stage.called()).filter((line) => line.includes(text)).length;

onShells('the watchdog keeps no ended jobs', (stage) => {
  it('while the standby is away', async () => {
    for (let at = 1001; at < 1000 + seconds; at += 1)
      await stage().put(`state/after/${at * 100}`, `echo ${at + 5} >${run}/lease`);
    assert.equal(await jobsAfterWatchdog(stage(), 1005), wakers);
    assert.ok((await callsOf(stage(), 'info replication')) >= seconds / 2);
  });

  it('while a program keeps starting without a lease, and Redis cannot be closed', async () => {
    await stage().unit(unit, 'active');
    for (let at = 1002; at < 1000 + seconds; at += 4)
      await stage().put(`state/after/${at * 100}`, `echo active >state/units/${unit}/ActiveState`);
    assert.equal(await jobsAfterWatchdog(stage(), 999), wakers);
    assert.ok((await callsOf(stage(), 'systemctl stop')) >= 5);
  });
});
