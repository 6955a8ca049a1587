import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { group, type NodeStage } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const holder = readFileSync(
  new URL('../../../deploy/node/programs/understudy-address.sh', import.meta.url),
  'utf8',
);
const ip = '10.92.3.30/32';
const own = '10.92.3.27/24';

/** The addresses of eth0 are the lines of a file. Time passes only while the script sleeps, for a few seconds. */
const commands: Readonly<Record<string, string>> = {
  ip: `case $* in
  *'link show'*) echo '2: eth0: <UP> link/ether 02:00:00:00:00:01 brd ff:ff:ff:ff:ff:ff' ;;
  *'-batch -')
    while read -r what verb address rest; do
      case "$verb $rest" in
        'replace dev eth0'*)
          echo "$rest" >"$state/added"
          if grep -qsxF "$address" "$state/refused"; then
            refused=1
          else
            grep -qxF "$address" "$state/addresses" || echo "$address" >>"$state/addresses"
          fi
          ;;
        del*)
          echo "ip $what $verb $address $rest" >>"$state/log"
          grep -vxF "$address" "$state/addresses" >"$state/kept"
          mv "$state/kept" "$state/addresses"
          ;;
      esac
    done
    exit \${refused:-0}
    ;;
  '-o address show dev eth0') sed 's/.*/2: eth0    inet & scope global eth0/' "$state/addresses" ;;
  *' to '*) grep -F "$7/" "$state/addresses" | sed 's/.*/2: eth0 inet & scope global/' ;;
esac`,
  perl: ':',
  hostname: ':',
  sleep: `echo "sleep $1" >>"$state/log"
slept=$(grep -c '^sleep' "$state/log")
[ "$slept" != 8 ] || [ ! -e "$state/next-role" ] || mv "$state/next-role" "$state/role"
[ "$slept" -lt 12 ]`,
};

/** Holds the address, and gives what was done until then: sleeps and removals. */
async function hold(stage: NodeStage, there = `${ip}\n`, held: readonly string[] = [ip]): Promise<string[]> {
  for (const [name, text] of Object.entries(commands))
    await stage.command(name, `#!/bin/sh\nstate=$(dirname "$0")/../state\n${text}\n`);
  await stage.put('state/addresses', there);
  // The kernel here answers for every address, so the holder leaves none behind on lo.
  await stage.put('root/proc/sys/net/ipv4/conf/eth0/arp_ignore', '0\n');
  const stubs = join(stage.folder, 'stubs');
  const here = holder
    .replace(/^PATH=.*$/m, `PATH='${stubs}':/usr/bin:/bin`)
    .replace('run=/run/', `run=${stage.root}/run/`)
    .replaceAll(/"\/(etc|proc)\//g, `"${stage.root}/$1/`);
  await stage.put('holder', here);
  await chmod(join(stage.folder, 'holder'), 0o755);
  await stage.put(
    'understudy-node',
    `#!/bin/sh\nUNDERSTUDY_ROOT='${stage.root}' UNDERSTUDY_PATH='${stubs}' exec sh '${stage.script}' "$@"\n`,
  );
  await chmod(join(stage.folder, 'understudy-node'), 0o755);
  const { stderr } = await stage.execute('holder', ['hold', group, 'eth0', ...held]);
  assert.equal(stderr, '');
  return (await stage.called()).filter((line) => /^(sleep|ip)/.test(line));
}

const isRemoval = (line: string): boolean => line === `ip address del ${ip} dev eth0`;

onShells('the holder of the address', (stage) => {
  it('removes the address soon after it took it when its Redis is a replica', async () => {
    await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
    await stage().put('state/role', 'slave\n');
    const done = await hold(stage());
    const before = done.slice(0, done.findIndex(isRemoval));
    const seconds = before.reduce((sum, line) => sum + Number(line.replace('sleep ', '')), 0);
    assert.ok(done.some(isRemoval));
    assert.ok(seconds < 2, `after ${seconds} s`);
  });

  it('removes an address that somebody has set with another length, too', async () => {
    await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
    await stage().put('state/role', 'slave\n');
    await hold(stage(), `10.92.3.27/24\n10.92.3.30/24\n${ip}\n`);
    assert.equal(readFileSync(join(stage().folder, 'state/addresses'), 'utf8'), '10.92.3.27/24\n');
  });

  for (const [what, role] of [
    ['ends', ''],
    ['comes back with its old role', 'master\n'],
  ] as const)
    it(`does not take the address again when that Redis ${what}`, async () => {
      await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
      await stage().put('state/role', 'slave\n');
      await stage().put('state/next-role', role);
      await hold(stage());
      assert.equal(readFileSync(join(stage().folder, 'state/addresses'), 'utf8'), '');
    });

  for (const [what, until, held] of [
    ['takes the address again that somebody removed', '1500.00', `${ip}\n`],
    ['does not take it again once its lease is over: its host may have been frozen', '900.00', ''],
  ] as const)
    it(what, async () => {
      await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
      await stage().put(`root/run/understudy/${group}/lease`, `${until}\n`);
      await stage().put('state/role', 'master\n');
      await hold(stage(), '');
      assert.equal(readFileSync(join(stage().folder, 'state/addresses'), 'utf8'), held);
    });

  for (const [what, extendedTo, held] of [
    ['takes it again while a replica extends its lease', 100_300, `${ip}\n`],
    ['does not take it again once that extension is over', 99_900, ''],
  ] as const)
    it(what, async () => {
      await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
      await stage().put(`root/run/understudy/${group}/lease`, '900.00\n');
      await stage().put(`root/run/understudy/${group}/extended`, `abc ${extendedTo}\n`);
      await stage().put('state/role', 'master\n');
      await hold(stage(), '');
      assert.equal(readFileSync(join(stage().folder, 'state/addresses'), 'utf8'), held);
    });

  for (const [deadline, until, seconds] of [
    [3, '1015.00', 18],
    [2, '1005.00', 7],
    [3, '990.00', 8],
    [2, '990.00', 6],
  ] as const)
    it(`lets the kernel remove it after ${seconds} s, with a lease until ${until} and ${deadline} s to stop`, async () => {
      await stage().put(`root/run/understudy/${group}/terms`, `abc ${deadline} 6379 - unit\n`);
      await stage().put(`root/run/understudy/${group}/lease`, `${until}\n`);
      await stage().put('state/role', 'master\n');
      await hold(stage());
      assert.match((await stage().get('state/added')) ?? '', new RegExp(` valid_lft ${seconds} `));
    });

  for (const [what, given, before, after] of [
    ["adds it as /32 in the machine's network", '10.92.3.30/24', [own], [own, ip]],
    ['does so in a part of that network too', '10.92.3.30/28', [own], [own, ip]],
    ['keeps its length in another network', '10.92.4.30/24', [own], [own, '10.92.4.30/24']],
    ["moves it behind the machine's own address", ip, [ip, own], [own, ip]],
    [
      "replaces one that has become the network's primary address",
      '10.92.3.30/24',
      ['10.92.3.30/24', own],
      [own, ip],
    ],
  ] as const)
    it(what, async () => {
      await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
      await stage().put('state/role', 'master\n');
      const done = await hold(stage(), `${before.join('\n')}\n`, [given]);
      assert.equal(await stage().get('state/addresses'), `${after.join('\n')}\n`);
      assert.equal(done.filter((line) => line.startsWith('ip')).length, before.length - 1);
    });

  it("keeps the network's other addresses when it removes one with a length", async () => {
    await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
    await stage().put('state/role', 'slave\n');
    await hold(stage(), `10.92.3.30/24\n${own}\n`);
    assert.equal(await stage().get('root/proc/sys/net/ipv4/conf/eth0/promote_secondaries'), '1\n');
  });

  it('goes on with IPv4 where the network has no IPv6', async () => {
    const ip6 = 'fd00::30/128';
    await stage().put(`root/run/understudy/${group}/terms`, 'abc 5 6379 - unit\n');
    await stage().put('state/role', 'master\n');
    await stage().put('state/refused', `${ip6}\n`);
    const done = await hold(stage(), `${ip}\n`, [ip, ip6]);
    assert.equal(done.filter((line) => line.startsWith('sleep')).length, 12);
    assert.equal(readFileSync(join(stage().folder, 'state/addresses'), 'utf8'), `${ip}\n`);
  });

  it("does not take another group's Redis on the usual port for its own", async () => {
    await stage().put('state/role', 'slave\n');
    await stage().put(`root/etc/understudy/${group}.conf`, 'redis-unit redis-second.service\n');
    await stage().unit('redis-second.service', 'active', { MainPID: '12' });
    await stage().put('root/proc/12/cmdline', 'redis-server *:6380\0');
    assert.deepEqual((await hold(stage())).filter(isRemoval), []);
  });

  it('finds the port of its Redis without a lease', async () => {
    await stage().put('state/role', 'slave\n');
    await stage().put(`root/etc/understudy/${group}.conf`, 'redis-unit redis-server.service\n');
    await stage().unit('redis-server.service', 'active', { MainPID: '12' });
    await stage().put('root/proc/12/cmdline', 'redis-server 127.0.0.1:6379\0');
    assert.equal((await hold(stage())).filter(isRemoval).length, 1);
  });
});
