import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isRunning } from '../../support/kill.ts';
import { until } from '../../support/redis/until.ts';
import type { HeldNode } from './held-node.ts';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'quantshift-equity.service';
const redis = 'redis-server.service';
const probe = ['observe', group, redis, unit].join(' ');

/** For what would otherwise wait for ever when it fails (ms). */
const timeout = 60_000;

/** Lasts until the test has taken a tick away from it. */
const sleep = `#!/bin/sh
state=$(dirname "$0")/../state
echo $$ >>"$state/sleeps"
until rm "$state/tick" 2>/dev/null || [ ! -d "$state" ]; do /bin/sleep 0.01; done
`;

onShells('the held channel', (stage) => {
  const serve = async (context: { after(end: () => Promise<void>): void }): Promise<HeldNode> => {
    await stage().command('sleep', sleep);
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\nredis-unit ${redis}\n`);
    await stage().unit(unit);
    await stage().unit(redis, 'active');
    const held = await stage().serve();
    context.after(() => held.close());
    return held;
  };
  const sleeps = async () => ((await stage().get('state/sleeps')) ?? '').split('\n').filter(Boolean);

  it('answers every look as a command of its own would be answered', async (context) => {
    const held = await serve(context);
    // The disk of the machine that the tests run on is in use.
    const withoutDisk = (said: string) => said.replace(/^disk \d+$/m, '');
    const { stdout } = await stage().forced(`understudy-node ${probe}`);
    for (const number of [7, 8, 9])
      assert.equal(
        withoutDisk(await held.ask(`${number} ${probe}`)),
        withoutDisk(`${stdout}end ${number}\n`),
      );
  });

  it('sees what has changed since, and leaves no lock to the orders', async (context) => {
    const held = await serve(context);
    await held.ask(`1 ${probe}`);
    assert.equal(verdict(await stage().forced(`understudy-node start ${group} 5 ${unit}`)), 'done');
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\n`);
    const seen = await held.ask(`2 ${probe}`);
    assert.match(seen, /^epoch 5$[\s\S]*^not-set-up redis-server.service$[\s\S]*^ActiveState=active$/m);
  });

  it('carries out orders for which clients and programs wait, and leaves no lock behind', async (context) => {
    const held = await serve(context);
    const alone = stage().forced(`understudy-node stop ${group} 4 ${unit}`);
    assert.equal(verdict(await alone), 'done');
    assert.match(await held.ask(`1 start ${group} 5 ${unit}`), /\ndone\nend 1\n$/);
    assert.equal(await stage().stateOf(unit), 'active');
    assert.equal(await stage().get(`root/var/lib/understudy/${group}/epoch`), '5\n');
    assert.match(await held.ask(`2 stop ${group} 4 ${unit}`), /\nrefused EpochTooOld .*\nend 2\n$/);
    assert.equal(verdict(await stage().forced(`understudy-node stop ${group} 6 ${unit}`)), 'done');
    assert.match(await held.ask(`3 start ${group} 7 other.service`), /\nrefused NotAllowed .*\nend 3\n$/);
  });

  it('renews the lease, but not for a controller that was replaced', async (context) => {
    const held = await serve(context);
    const args = [group, '1', '1010', bootId, 'ab', '3', '6379', '-', unit];
    await stage().forced(`understudy-node arm ${args.join(' ')}`, { stdin: '\n\n' });
    const renewed = await held.ask(`1 ${probe} --lease 1011 ${bootId} 1`);
    assert.match(renewed, /^lease armed 1011 ab long=no$/m);
    await stage().forced(`understudy-node stop ${group} 2 ${unit}`);
    assert.match(await held.ask(`2 ${probe} --lease 1012 ${bootId} 1`), /^lease armed 1011 ab long=no$/m);
    assert.match(await held.ask(`3 ${probe} --lease 1012 ${bootId} 2`), /^lease armed 1012 ab long=no$/m);
  });

  it('has priority, like a probe of its own and the watchdog, but a copy has none', async (context) => {
    await stage().run(['copy', group, '1', '2', '/var/lib/redis/dump.rdb', '-', '0']);
    await stage().run(['read-copy', group, '/var/lib/redis/dump.rdb']);
    const held = await serve(context);
    const reniced = async () => ((await stage().get('state/reniced')) ?? '').split('\n').filter(Boolean);
    await held.ask(`1 ${probe}`);
    await held.ask(`2 ${probe}`);
    assert.deepEqual(await reniced(), [`-15 -p ${held.pid}`]);
    await stage().forced(`understudy-node ${probe}`);
    assert.equal((await reniced()).length, 2);
    await stage().run(['watch', group]);
    assert.equal((await reniced()).length, 3);
  });

  it('works without priority where that is not permitted', async (context) => {
    await stage().command('renice', '#!/bin/sh\necho denied; echo denied >&2; exit 1\n');
    const held = await serve(context);
    assert.match(await held.ask(`1 ${probe}`), /^understudy-node 2\nboot [\s\S]*\ndone\nend 1\n$/);
  });

  it('checks every word as the forced command does, and evaluates nothing', async (context) => {
    const held = await serve(context);
    for (const mark of ['$(touch hit)', '`touch hit`', ';touch', '*', "'a'", '\t', 'ä']) {
      const said = await held.ask(`1 ${probe} ${mark}`);
      assert.match(said, /\nrefused InvalidArgument the command has characters .*\nend 1\n$/, mark);
    }
    assert.match(await held.ask(`2 observe another ${redis}`), /\nrefused NotAllowed .*\nend 2\n$/);
    assert.match(await held.ask(`3 observe ${group} --now`), /\nrefused InvalidArgument .*\nend 3\n$/);
    assert.equal(await stage().get('hit'), undefined);
  });

  for (const line of [
    `1 copy ${group} 1 2 /var/lib/redis/dump.rdb`,
    `1 arm ${group} 1 1010 ${bootId} ab 3 6379 - ${unit}`,
    `1 log ${group} ${unit}`,
    `1 understudy-node stop ${group} 1 ${unit}`,
    '1 serve',
    '1 hello',
    `1  ${probe}`,
    probe,
    `01 ${probe}`,
    '',
  ])
    it(`takes nothing but numbered looks and such orders: ${JSON.stringify(line)}`, {
      timeout,
    }, async (context) => {
      const held = await serve(context);
      assert.equal(await held.ask(line), '');
      await held.ended();
      assert.deepEqual(await stage().called(), []);
    });

  it('ends with its connection, and leaves no process behind', { timeout }, async (context) => {
    const held = await serve(context);
    await held.ask(`1 ${probe}`);
    const [sleeping] = await until('it waits for silence', async () => {
      const all = await sleeps();
      return all.length > 0 && all;
    });
    await held.close();
    await until('the other process has ended', async () => !isRunning(Number(sleeping)));
  });

  it('ends when no look has come for a while, though its connection is there', {
    timeout,
  }, async (context) => {
    const held = await serve(context);
    for (const round of [1, 2, 3]) {
      await until('it waits for silence', async () => (await sleeps()).length === round);
      assert.match(await held.ask(`${round} ${probe}`), /\nend \d\n$/);
      await stage().put('state/tick', '');
    }
    await until('it waits again', async () => (await sleeps()).length === 4);
    await stage().put('state/tick', '');
    await held.ended();
  });

  it('answers no more when its file was replaced or removed', { timeout }, async (context) => {
    const held = await serve(context);
    assert.match(await held.ask(`1 ${probe}`), /\nend 1\n$/);
    await stage().installed((text) => `${text}# a newer one\n`);
    assert.equal(await held.ask(`2 ${probe}`), '');
    await held.ended();
  });
});
