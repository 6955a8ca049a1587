import assert from 'node:assert/strict';
import { addressUnit } from '../../../../crd/spec/address-spec.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { address, nodeNames, redisUnit, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { isMove, type Stage } from '../stage.ts';

const ips = [address.ip, ...address.also];
const [ip4, ip6] = ips.map((ip) => ip.replace(/\/.*/, ''));

const holds = async (stage: Stage, node: string): Promise<boolean> => {
  const there = await stage.on(node, 'ip -o address show dev eth0');
  return ips.every((ip) => there.includes(` ${ip} `));
};
const heldBy = (stage: Stage, node: string): Promise<boolean> =>
  until(`${node} has the address`, () => holds(stage, node), { everyMs: 100 });

const networkFile = '/etc/systemd/network/eth0.network';

/**
 * systemd-networkd removes every address that its file does not name: on request, and when the file has changed. And where
 * what holds the address hangs, nobody renews it.
 */
const removals = [
  ips.map((ip) => `ip address del ${ip} dev eth0`).join(' && '),
  'networkctl reconfigure eth0',
  `echo '# changed' >>${networkFile} && networkctl reload`,
  `systemctl kill -s STOP ${addressUnit(address)}`,
];

/** systemd-networkd manages the interface, and knows the host's own address only. */
async function startNetworkd(stage: Stage): Promise<void> {
  for (const node of nodeNames) {
    const lines = ['[Match]', 'Name=eth0', '[Network]', 'IPv6AcceptRA=no', 'Gateway=10.92.3.1'];
    const file = [...lines, `Address=${stage.lab.address(node)}/24`, ''].join('\\n');
    await stage.on(node, `printf '${file}' >${networkFile}`);
    // It sets the host's address itself, as it does at boot.
    await stage.on(node, 'ip address flush dev eth0 scope global && systemctl start systemd-networkd');
  }
}

const changes = '/run/address-changes';
const recordChanges = `systemd-run --quiet sh -c 'exec ip monitor address >>${changes}'`;

/** systemd-networkd takes its time: an address that is still there is not yet back. */
const removed = (stage: Stage): Promise<boolean> =>
  until('the address is removed', async () => {
    const seen = (await stage.on('ct100', `cat ${changes}`)).split('\n');
    return ips.every((ip) => seen.some((line) => line.startsWith('Deleted') && line.includes(` ${ip} `)));
  });

export const addressKept: Scenario = {
  name: 'address-kept',
  about:
    "The clients' address (IPv4 and IPv6) is removed on the primary by hand and by systemd-networkd, and what holds it hangs: it is back, and nothing moves.",
  before: startNetworkd,
  run: async (stage) => {
    const before = stage.actions.length;
    await heldBy(stage, 'ct100');
    await stage.on('ct100', recordChanges);
    for (const removal of removals) {
      await stage.on('ct100', `: >${changes}`);
      await stage.on('ct100', removal);
      await removed(stage);
      await heldBy(stage, 'ct100');
      assert.equal(await stage.lab.redis('ct100', '-h', String(ip6), 'PING'), 'PONG');
    }
    await stage.written();
    assert.deepEqual(stage.actions.slice(before).filter(isMove), []);
    return { primary: 'ct100' };
  },
};

export const addressOrphaned: Scenario = {
  name: 'address-orphaned',
  about:
    "The controller dies in the midst of a switchover, when both hosts have the clients' address: the old one removes it by itself, for good, though its Redis ends then.",
  run: async (stage) => {
    await heldBy(stage, 'ct100');
    const killed = stage.killControllerAt(
      'the handover',
      ({ msg, action }) => msg === 'acted' && action === 'handOver',
    );
    stage.edit(['spec', 'primary'], 'ct101');
    await killed;
    await heldBy(stage, 'ct101');
    await until('ct100 removes it', async () => !(await holds(stage, 'ct100')), { everyMs: 100 });
    await stage.on('ct100', `systemctl stop ${redisUnit}`);
    // Its host checks once a second, and there is nothing to await.
    await stage.doneWithin(2_500);
    assert.equal(await holds(stage, 'ct100'), false);
    await stage.on('ct100', `systemctl start ${redisUnit}`);
    stage.startController();
    await stage.settled('ct101');
  },
};

export const addressTaken: Scenario = {
  name: 'address-taken',
  about: "A stranger in the network answers for the clients' address: FailoverReady says so, and who it is.",
  run: async (stage) => {
    await heldBy(stage, 'ct100');
    // The hypervisor's machine plays it.
    await stage.on('n2', `ip address add ${address.ip} dev eth0`);
    await stage.said('FailoverReady', Reason.AddressTaken);
    await stage.on('n2', `ip address del ${address.ip} dev eth0`);
    await stage.said('FailoverReady', Reason.WouldSucceed);
    return { primary: 'ct100' };
  },
};

export const addressMovesDuringSnapshot: Scenario = {
  name: 'address-moves-during-snapshot',
  about:
    'A snapshot begins while the programs stop for a switchover: an idle client of the virtual IP loses its connection all the same.',
  before: (stage) => stage.dropIn('ct100', units[0], '[Service]\nExecStop=/bin/sleep 3\n'),
  run: async (stage) => {
    await heldBy(stage, 'ct100');
    // Such a client sends no keepalives, and exits when its connection ends.
    const client = `exec </dev/tcp/${ip4}/6379; echo open >/run/idle; cat; echo closed >/run/idle`;
    await stage.on('n2', `: >/run/idle; systemd-run --quiet bash -c '${client}'`);
    const is = (state: string) => async () => (await stage.on('n2', 'cat /run/idle')).trim() === state;
    await until('the client connects', is('open'));
    await stage.lab.redis('ct100', 'CONFIG', 'SET', 'rdb-key-save-delay', '1000000');
    stage.edit(['spec', 'primary'], 'ct101');
    await until('the program stops', async () => {
      const state = await stage.on('ct100', `systemctl show --value --property=ActiveState ${units[0]}`);
      return state.trim() === 'deactivating';
    });
    await stage.lab.redis('ct100', 'BGSAVE');
    await heldBy(stage, 'ct101');
    await until('the client notices', is('closed'), { timeoutMs: 20_000 });
    assert.match(await stage.lab.redis('ct100', 'INFO', 'persistence'), /rdb_bgsave_in_progress:1/);
    await stage.lab.redis('ct100', 'CONFIG', 'SET', 'rdb-key-save-delay', '0');
    const main = `$(systemctl show --value --property=MainPID ${redisUnit})`;
    // On this signal the child exits, and Redis reports no failed save.
    await stage.on('ct100', `pid=${main}; kill -USR1 $(cat /proc/$pid/task/$pid/children)`);
    await stage.settled('ct101');
  },
};
