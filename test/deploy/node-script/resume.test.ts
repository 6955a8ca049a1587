import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group, type NodeStage, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const equity = 'quantshift-equity.service';
const held = 'quantshift-crypto.service';
const run = `root/run/understudy/${group}`;
const [second, third] = ['10.92.3.28', '10.92.3.29'];

const followed = `role:master\r\nslave0:ip=${second},port=6379,state=online,offset=@now,lag=0\r\nmaster_replid:ab\r\nmaster_repl_offset:@now\r\n`;
const replica = '# Replication\r\nrole:slave\r\nmaster_replid:ab\r\n';
const client = (name: string): string => `id=7 addr=10.0.0.9:5 name=${name} age=9 idle=1 flags=N \n`;

/** Runs the watchdog until that uptime (s). Returns its journal. */
async function runWatchdogUntil(stage: NodeStage, end: number): Promise<string> {
  await stage.put(`${run}/terms`, `abc1 3 6379 ${second}:6379,${third}:6379,0.0.0.0:3 ${equity} ${held}\n`);
  await stage.put(`state/after/${end * 100}`, `rm ${run}/terms`);
  const { code, stdout, stderr } = await stage.run(['watch', group]);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** The watchdog has stopped `equity`, and both other nodes have just come back. `held` was stopped by the controller. */
async function afterStop(stage: NodeStage): Promise<void> {
  await stage.unit(equity, 'active', {
    'on-start': 'echo active >ActiveState; cp ../../../root/proc/uptime .',
  });
  await stage.unit(held);
  await stage.put(`${run}/permits/${equity}`, '');
  await stage.put(`${run}/lease`, '999\n');
  await stage.put('state/role', 'master\n0\n');
  await stage.put('state/replication', '');
  await runWatchdogUntil(stage, 1001);
  assert.equal(await stage.stateOf(equity), 'inactive');
  await stage.put('state/replication', followed);
  for (const peer of [second, third]) {
    await stage.put(`state/replication-of-${peer}`, replica);
    await stage.put(`state/clients-of-${peer}`, client(`understudy-look:${group}`));
  }
  // A check every 2 s is enough, and each one costs real time.
  const sleep = (await stage.get('stubs/sleep')) ?? '';
  await stage.command('sleep', sleep.replace('case $1 in', 'case $1 in 1 | 0.50) step=200 ;;'));
}

const startedAt = async (stage: NodeStage): Promise<number> =>
  Number.parseFloat((await stage.get(`state/units/${equity}/uptime`)) ?? '');

onShells('the watchdog, after it has stopped the programs', (stage) => {
  it('starts only those again, once the lease of every other node must have expired', async () => {
    await afterStop(stage());
    const journal = await runWatchdogUntil(stage(), 1025);
    const at = await startedAt(stage());
    assert.ok(at >= 1001 + 14, String(at));
    assert.deepEqual([await stage().hasPermit(equity), await stage().hasPermit(held)], [true, false]);
    assert.deepEqual(journal.match(/^Started \S+ again/gm), [`Started ${equity} again`]);
  });

  it('counts anew after a node was away', async () => {
    await afterStop(stage());
    const file = `state/replication-of-${third}`;
    await stage().put('state/after/100600', `mv ${file} state/away`);
    await stage().put('state/after/100900', `mv state/away ${file}`);
    await runWatchdogUntil(stage(), 1033);
    assert.ok((await startedAt(stage())) >= 1009 + 14);
  });

  const obstacles: Readonly<Record<string, readonly [file: string, text: string]>> = {
    'a third node is unreachable': [`state/replication-of-${third}`, ''],
    'a third node was promoted': [`state/replication-of-${third}`, replica.replace('slave', 'master')],
    'a third node follows another primary': [`state/replication-of-${third}`, replica.replace(':ab', ':cd')],
    'a controller leads on another node': [`state/clients-of-${third}`, client(`understudy:${group}:8`)],
    'the lease of another node is renewed': [`state/clients-of-${third}`, client('understudy-watchdog')],
    'another node hides its clients': [`state/clients-of-${third}`, 'NOPERM\n'],
    'a controller is connected here': ['state/clients', client(`understudy:${group}:8`)],
    'a controller has closed this Redis': ['state/min-replicas', '1001\n'],
    'a controller has renewed the lease since': [`${run}/lease`, '1002\n'],
  };
  for (const [what, [file, text]] of Object.entries(obstacles))
    it(`starts nothing when ${what}`, async () => {
      await afterStop(stage());
      await stage().put(file, text);
      await runWatchdogUntil(stage(), 1025);
      assert.equal(await stage().stateOf(equity), 'inactive');
    });

  for (const verb of ['stop', 'begin-stop'])
    it(`starts nothing after the command ${verb}, which a controller takes as proof`, async () => {
      await afterStop(stage());
      assert.equal(verdict(await stage().run([verb, group, '8', equity])), 'done');
      await runWatchdogUntil(stage(), 1025);
      assert.equal(await stage().stateOf(equity), 'inactive');
    });
});
