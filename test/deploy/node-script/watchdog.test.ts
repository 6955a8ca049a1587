import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group, type NodeStage } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const equity = 'quantshift-equity.service';
const crypto = 'quantshift-crypto.service';
const run = `root/run/understudy/${group}`;
const peers = '10.92.3.28:6379,ct102:6380';
/** The peers of a lease of 5 s, and of 15 s. */
const short = `${peers},0.0.0.0:3`;
const long = `${peers},0.0.0.0:15,0.0.0.0:3`;

const replica = (fields: string) =>
  `role:master\r\nconnected_slaves:1\r\nslave0:${fields}\r\nmaster_replid:ab\r\nmaster_repl_offset:@now\r\n`;
const acked = 'ip=10.92.3.28,port=6379,state=online,offset=@now,lag=1';

interface WatchdogRun {
  readonly until?: string;
  readonly peers?: string;
  /** How long (s) after the end of the lease the units are killed. */
  readonly deadline?: number;
  /** What happens at an uptime, in hundredths of a second: sh, in the stage's folder. */
  readonly after?: Readonly<Record<number, string>>;
  /** Receives the watchdog's log lines. */
  readonly journal?: string[];
  /** The uptime (s) at which the watchdog is stopped. */
  readonly end?: number;
}

/** Runs the watchdog from uptime 1000 and returns the states that it went through: `SECONDS STATE`. */
async function runWatchdog(
  stage: NodeStage,
  { until = '1002', after = {}, end = 1006, ...rest }: WatchdogRun = {},
) {
  await stage.put(
    `${run}/terms`,
    `abc1 ${rest.deadline ?? 3} 6379 ${rest.peers ?? peers} ${equity} ${crypto}\n`,
  );
  await stage.put(`${run}/lease`, `${until}\n`);
  await stage.put(`${run}/login`, 'default\nsecret\n');
  for (const unit of [equity, crypto]) await stage.put(`${run}/permits/${unit}`, '');
  for (const [at, step] of Object.entries({ [end * 100]: `rm ${run}/terms`, ...after }))
    await stage.put(`state/after/${at}`, step);
  const { code, stdout, stderr } = await stage.run(['watch', group]);
  rest.journal?.push(...stdout.split('\n').filter(Boolean));
  assert.equal(code, 0, stderr);
  const states: string[] = [];
  for (const line of ((await stage.get('state/trace')) ?? '').trim().split('\n')) {
    const [at, state] = line.split(' ');
    if (states.at(-1)?.split(' ')[1] !== state) states.push(`${Number(at) / 100} ${state}`);
  }
  return states;
}

onShells('the watch', (stage) => {
  const states = (equityState: string, cryptoState: string) => async () =>
    assert.deepEqual(
      [await stage().stateOf(equity), await stage().stateOf(crypto)],
      [equityState, cryptoState],
    );
  const ran = states('active', 'active');
  const ended = states('inactive', 'inactive');
  const set = async (replication: string, role = 'master') => {
    await stage().unit(equity, 'active');
    await stage().unit(crypto, 'active');
    await stage().put('state/replication', replication);
    await stage().put('state/role', `${role}\n0\n`);
  };
  const configSets = async () => (await stage().called()).filter((line) => line.includes('config set'));

  it('does nothing while the lease lasts, but say which process it is', async () => {
    await set(replica(acked));
    assert.deepEqual(await runWatchdog(stage(), { until: '1100' }), ['1001 armed']);
    assert.match((await stage().get(`${run}/started`)) ?? '', /^\d+ \w+\n$/);
    await ran();
    assert.ok(await stage().hasPermit(equity));
    assert.deepEqual(
      (await stage().called()).filter((line) => line.startsWith('systemctl')),
      [],
    );
  });

  it('carries on without a lease while a replica acknowledges', async () => {
    await set(replica(acked));
    assert.deepEqual(await runWatchdog(stage()), ['1000.5 armed', '1002.5 carrying-on']);
    await ran();
    assert.ok(await stage().hasPermit(equity));
    assert.deepEqual(await configSets(), []);
  });

  it('keeps the programs of a primary without a replica until its long lease ends', async () => {
    await set('role:master\r\nconnected_slaves:0\r\n');
    await stage().put(`${run}/long-lease`, '100500\n');
    const seen = await runWatchdog(stage(), { end: 1007 });
    assert.deepEqual(seen, ['1000.5 armed', '1002.5 carrying-on', '1006 expired']);
    await ended();
  });

  it('ends a long lease when Redis has become a replica', async () => {
    await set('role:slave\r\n', 'slave');
    await stage().put(`${run}/long-lease`, '103000\n');
    assert.deepEqual(await runWatchdog(stage()), ['1000.5 armed', '1003 expired']);
    await ended();
  });

  it('ends a long lease when a replica extends the lease again', async () => {
    await set(replica(acked));
    await stage().put(`${run}/long-lease`, '103000\n');
    await runWatchdog(stage(), {
      after: { 100300: "printf 'role:master\\r\\n' >state/replication" },
      end: 1012,
    });
    await ended();
  });

  it('ends its units without a lease, and leaves writes to a controller that still asks its Redis', async () => {
    await set('role:master\r\nconnected_slaves:0\r\n');
    await stage().put(
      'state/clients',
      'id=7 addr=10.0.0.9:5 name=understudy:quantshift:4 age=9 idle=1 flags=N \n',
    );
    await runWatchdog(stage());
    await ended();
    assert.deepEqual(await configSets(), []);
  });

  const noReplicas: Readonly<Record<string, string>> = {
    'none is attached': 'role:master\r\nconnected_slaves:0\r\n',
    'its acknowledgements arrive, but it receives nothing': replica(acked.replace('@now', '1000')),
    'it never acknowledged': replica(acked.replace('@now,lag=1', '0,lag=-1')),
    'its offset is no number': replica(acked.replace('@now', '9e9')),
    'Redis keeps changing its history': replica(acked).replace('replid:ab', 'replid:@now'),
    'Redis is a replica itself': replica(acked).replace('role:master', 'role:slave'),
    'it is still syncing': replica(acked.replace('online', 'wait_bgsave')),
    'it is of no peer': replica(acked.replace('10.92.3.28', '10.92.3.29')),
    'its port is of no peer': replica(acked.replace('6379', '6390')),
    'its address only begins as a peer does': replica(acked.replace('10.92.3.28', '10.92.3.2')),
    'Redis says nothing of it': '',
  };
  for (const [why, replication] of Object.entries(noReplicas))
    it(`ends the units and refuses writes when no replica counts: ${why}`, async () => {
      await set(replication);
      assert.deepEqual(await runWatchdog(stage(), { end: 1004 }), ['1000.5 armed', '1003 expired']);
      await ended();
      assert.ok(!(await stage().hasPermit(equity)));
      assert.ok(!(await stage().hasPermit(crypto)));
      assert.ok((await configSets()).every((line) => line.endsWith('config set min-replicas-to-write 1000')));
      assert.ok((await configSets()).length > 0);
    });

  const counted: Readonly<Record<string, string>> = {
    'in the form of Redis 7': replica(acked),
    'in the form of Valkey 8': replica(`${acked},type=replica`),
    'that is a second behind': replica(acked.replace('@now', '@before')),
    'after another that does not count': replica(`${acked.replace('28', '99')}\r\nslave1:${acked}`),
    'known by its name': replica(acked.replace('10.92.3.28,port=6379', '10.92.3.77,port=6380')),
    'announcing its name': replica(acked.replace('10.92.3.28,port=6379', 'ct102,port=6380')),
  };
  for (const [how, replication] of Object.entries(counted))
    it(`counts a replica ${how}`, async () => {
      await set(replication);
      await stage().put('state/hosts', '10.92.3.77   STREAM ct102\n10.92.3.77   DGRAM\n');
      assert.deepEqual(await runWatchdog(stage(), { until: '1005', end: 1008 }), [
        '1001 armed',
        '1005.5 carrying-on',
      ]);
      await ran();
    });

  it('knows names from before the cut: it asks for none when it has to decide', async () => {
    await set(replica(acked.replace('10.92.3.28,port=6379', '10.92.3.77,port=6380')));
    await stage().put('state/hosts', '10.92.3.77   STREAM ct102\n');
    const after = { 100300: 'rm state/hosts; : >state/log' };
    assert.deepEqual(await runWatchdog(stage(), { until: '1005', end: 1008, after }), [
      '1001 armed',
      '1005.5 carrying-on',
    ]);
    assert.deepEqual(
      (await stage().called()).filter((line) => line.startsWith('getent')),
      [],
    );
  });

  it('looks no name up when all peers are addresses', async () => {
    await set(replica(acked));
    const alone = { until: '1005', end: 1008, peers: '10.92.3.28:6379' };
    assert.deepEqual(await runWatchdog(stage(), alone), ['1001 armed', '1005.5 carrying-on']);
    assert.deepEqual(
      (await stage().called()).filter((line) => line.startsWith('getent')),
      [],
    );
  });

  it('looks nothing up shortly before the end of the lease: its check is on time', async () => {
    await set(replica(acked));
    await runWatchdog(stage(), { until: '1002.5', end: 1002 });
    assert.deepEqual(
      (await stage().called()).filter((line) => !line.endsWith('info replication')),
      [],
    );
  });

  const release = 'rm -f state/silent';
  const stubborn = () =>
    stage().unit(equity, 'active', {
      'on-stop': 'echo deactivating >ActiveState',
      'on-kill': '[ -e killed-at ] || cat ../../../root/proc/uptime >killed-at; echo failed >ActiveState',
    });
  const killedAt = async () =>
    Number.parseFloat((await stage().get(`state/units/${equity}/killed-at`)) ?? '');

  it('ends nothing because Redis was held up for two seconds', async () => {
    await set(replica(acked));
    const after = { 100200: 'touch state/silent', 100400: release };
    assert.deepEqual(await runWatchdog(stage(), { after, peers: short, end: 1012 }), [
      '1000.5 armed',
      '1002.5 carrying-on',
    ]);
    await ran();
    assert.ok(await stage().hasPermit(equity));
  });

  /** The controller's renewal lasts until 1002. The last sample that the replica passes is taken half a second before its end. */
  const lastMessages = [
    ['a short lease', short, 1006, 3, 1005.5 + 5 + 3],
    ['a short lease whose units have 2 s to stop', short, 1006, 2, 1005.5 + 5 + 2],
    ['the lease of a controller that sends no marks', peers, 1006, 3, 1005.5 + 5 + 3],
    ['a long lease, before the renewal has run out', long, 1002, 3, 1001.5 + 7 + 3],
    ['a long lease, after the renewal has run out', long, 1006, 3, 1005.5 + 15 + 3],
  ] as const;
  for (const [what, marked, last, deadline, expected] of lastMessages)
    it(`counts from the last offset that a replica received, whatever it acknowledges later: ${what}`, async () => {
      await set(replica(acked));
      await stubborn();
      await stage().put('state/later', replica(acked.replace('@now', String(last))));
      const after = { [last * 100]: 'cp state/later state/replication' };
      await runWatchdog(stage(), { after, peers: marked, deadline, end: Math.ceil(expected) + 1 });
      assert.equal(await killedAt(), expected);
    });

  it('counts an acknowledgement that arrives late from when its data was sent', async () => {
    await set(replica(acked.replace('@now', '0')));
    await stubborn();
    await stage().put('state/later', replica(acked.replace('@now', '1001')));
    const after = { 100400: 'cp state/later state/replication' };
    await runWatchdog(stage(), { after, peers: short, until: '1004.5', end: 1010 });
    assert.equal(await killedAt(), 1000 + 5 + 3);
  });

  const follower = 'role:slave\r\nmaster_replid:ab\r\nmaster_repl_offset:@now\r\n';
  const stalled = (offset: string) => follower.replace('@now', offset);
  for (const [what, first, second, state] of [
    ['receives its stream', follower, '', 'carrying-on'],
    ['receives its stream while another has stalled', stalled('7'), follower, 'carrying-on'],
    ['has stalled, and so has one that is further ahead', stalled('7'), stalled('9'), 'expired'],
    ['follows another primary', follower.replace(':ab', ':cd'), '', 'expired'],
    ['is a primary', follower.replace('slave', 'master'), '', 'expired'],
  ] as const)
    it(`is ${state} when its Redis is at maxclients and a peer ${what}`, async () => {
      await set(replica(acked));
      await stage().put('state/replication-of-10.92.3.28', first);
      await stage().put('state/replication-of-ct102', second);
      const after = { 100200: 'echo ERR max number of clients reached >state/replication' };
      const states = await runWatchdog(stage(), { peers: short, after, end: 1009 });
      assert.match(states.at(-1) ?? '', new RegExp(` ${state}$`));
    });

  it('gives a replica as long as the lease lasts to come back', async () => {
    await set(replica(acked));
    const restart = { 100600: 'touch state/silent', 101400: release };
    assert.deepEqual(await runWatchdog(stage(), { peers: long, after: restart, end: 1022 }), [
      '1000.5 armed',
      '1002.5 carrying-on',
    ]);
    await ran();
  });

  for (const [options, state] of [
    ['abc1', 'carrying-on'],
    ['other', 'expired'],
  ])
    it(`is ${state} after its own restart, with an extension under the terms ${options}`, async () => {
      await set('');
      await stage().put(`${run}/extended`, `${options} 100400\n`);
      const [first] = await runWatchdog(stage(), { until: '990', end: 1002 });
      assert.match(first ?? '', new RegExp(` ${state}$`));
    });

  it('knows a replica that comes from the second address of its machine', async () => {
    await set(replica(acked.replace('10.92.3.28', '10.8.0.2')));
    await stage().put(
      'state/replicates-from-10.92.3.28',
      'id=3 addr=10.92.3.27:6379 laddr=10.8.0.2:41234 fd=8 name= flags=M\n',
    );
    assert.deepEqual(await runWatchdog(stage(), { until: '1005', end: 1008 }), [
      '1001 armed',
      '1005.5 carrying-on',
    ]);
    await ran();
  });

  it('says in its journal what it ended, why, and the way out', async () => {
    await set('');
    await stage().unit(crypto, 'inactive');
    const journal: string[] = [];
    await runWatchdog(stage(), { journal });
    assert.deepEqual(journal, [
      `Stopped ${equity}: this node's lease has expired and no replica is connected to its Redis, so another node may have taken over.`,
      `They start again when the controller is back, or when every other node replicates from this one. If the controller is lost and no other node runs them, run: sh ${stage().script} take-over ${group}`,
    ]);
    assert.match((await stage().get(`${run}/ended`)) ?? '', /^1002\.00 quantshift-equity\.service\n$/);
  });

  it('kills what has not ended by the deadline, and not before', async () => {
    await set('');
    await stage().unit(equity, 'active', {
      'on-stop': 'echo deactivating >ActiveState',
      'on-kill': 'cat ../../../root/proc/uptime >killed-at; echo failed >ActiveState',
    });
    await runWatchdog(stage(), { end: 1010 });
    assert.equal(await stage().stateOf(equity), 'failed');
    // Seen at 1002; 3 s later.
    const at = Number.parseFloat((await stage().get(`state/units/${equity}/killed-at`)) ?? '');
    assert.ok(at >= 1005 && at <= 1005.25, String(at));
  });

  it('dates the stop once, although a stop command keeps the unit busy after the kill', async () => {
    await set('');
    await stage().unit(equity, 'active', { 'on-stop': 'echo deactivating >ActiveState', 'on-kill': ':' });
    const journal: string[] = [];
    await runWatchdog(stage(), { journal, end: 1015 });
    assert.match((await stage().get(`${run}/ended`)) ?? '', /^1002\.00 /);
    assert.equal(journal.filter((line) => line.startsWith('Stopped')).length, 1);
  });

  it('dates the stop anew if a unit is started after the first stop', async () => {
    await set('');
    const after = { 100500: `echo active >state/units/${crypto}/ActiveState` };
    await runWatchdog(stage(), { after, end: 1010 });
    assert.match((await stage().get(`${run}/ended`)) ?? '', /^100[56]\.\d+ quantshift-crypto\.service\n$/);
  });

  it('closes Redis before it calls systemctl', async () => {
    await set('');
    await runWatchdog(stage(), { end: 1003 });
    const [before = ''] = ((await stage().get('state/log')) ?? '').split('systemctl');
    assert.match(before, /config set min-replicas-to-write 1000/);
  });

  it('turns off restarts when systemd refuses the stop, until the controller starts the unit again', async () => {
    await set('');
    await stage().unit(equity, 'active', { 'on-stop': 'exit 1' });
    await runWatchdog(stage(), { end: 1003 });
    const dropIn = `root/run/systemd/system/${equity}.d/zz-understudy-lease-expired.conf`;
    assert.match((await stage().get(dropIn)) ?? '', /^Restart=no$/m);
    await stage().run(['start', group, '1', equity]);
    assert.equal(await stage().get(dropIn), undefined);
    assert.ok((await stage().called()).includes('systemctl daemon-reload'));
  });

  it('sets nothing on a replica', async () => {
    await set('role:slave\r\n', 'slave');
    assert.deepEqual(await runWatchdog(stage(), { end: 1004 }), ['1000.5 armed', '1003 expired']);
    await ended();
    assert.deepEqual(await configSets(), []);
  });

  it('ends the units too when Redis hangs', async () => {
    await set(replica(acked));
    await stage().put('state/silent', '');
    assert.deepEqual(await runWatchdog(stage(), { end: 1004 }), ['1000.5 armed', '1003 expired']);
    await ended();
  });

  it('refuses writes again every second, in case Redis restarts', async () => {
    await set('');
    await runWatchdog(stage(), { end: 1006 });
    assert.ok((await configSets()).length >= 4);
  });

  for (const [who, fence] of [
    ['a controller', 1001],
    ['its start', 1002],
  ])
    it(`leaves a primary alone that ${who} has closed, also when a replica is attached`, async () => {
      await set('');
      await stage().put('state/min-replicas', `${fence}\n`);
      await stage().put(`${run}/refusing`, '');
      await stage().put('state/later', replica(acked));
      await runWatchdog(stage(), { after: { 100600: 'cp state/later state/replication' }, end: 1009 });
      assert.deepEqual(await configSets(), []);
    });

  it('ends what somebody starts while there is no lease', async () => {
    await set('');
    await runWatchdog(stage(), {
      end: 1008,
      after: { 100500: `echo active >state/units/${equity}/ActiveState` },
    });
    await ended();
  });

  it('stops also what is down, when the lease ends: a start may be queued', async () => {
    await set('');
    await stage().unit(equity, 'inactive');
    await stage().unit(crypto, 'inactive');
    await runWatchdog(stage());
    assert.equal((await stage().called()).filter((line) => line.startsWith('systemctl stop')).length, 1);
  });

  it('is armed again by a renewal, and starts nothing', async () => {
    await set('');
    const after = { 100500: `echo 1100 >${run}/lease` };
    assert.deepEqual(await runWatchdog(stage(), { after, end: 1008 }), [
      '1000.5 armed',
      '1003 expired',
      '1006 armed',
    ]);
    await ended();
    assert.deepEqual(
      (await stage().called()).filter((line) => line.startsWith('systemctl start')),
      [],
    );
  });

  it('carries on when a replica attaches again, and starts nothing at once', async () => {
    await set('');
    await stage().put('state/later', replica(acked));
    const after = { 100500: 'cp state/later state/replication' };
    assert.deepEqual(await runWatchdog(stage(), { after, end: 1008 }), [
      '1000.5 armed',
      '1003 expired',
      '1006.5 carrying-on',
    ]);
    await ended();
  });

  for (const [what, after] of Object.entries({
    'while nobody renews the lease': {},
    'or the lease is renewed': { 100500: `echo 1100 >${run}/lease` },
  }))
    it(`has writes taken again once a replica of the group is attached again, ${what}`, async () => {
      await set('');
      await stage().put('state/later', replica(acked));
      const attach = { 100600: 'cp state/later state/replication' };
      await runWatchdog(stage(), { after: { ...after, ...attach }, end: 1009 });
      const [last] = (await configSets()).slice(-1);
      assert.match(last ?? '', /config set min-replicas-to-write 1$/);
      assert.equal((await configSets()).filter((line) => line.endsWith(' 1')).length, 1);
    });

  it('leaves a setting alone that the controller has changed since', async () => {
    await set('');
    await stage().put('state/later', replica(acked));
    const after = { 100500: 'cp state/later state/replication', 100600: 'echo 0 >state/min-replicas' };
    await runWatchdog(stage(), { after, end: 1008 });
    assert.deepEqual(
      (await configSets()).filter((line) => line.endsWith(' 1')),
      [],
    );
  });

  it('shows the password to Redis alone', async () => {
    await set(replica(acked));
    await runWatchdog(stage());
    assert.match((await stage().get('state/passwords')) ?? '', /^(secret\n)+$/);
    assert.doesNotMatch((await stage().called()).join('\n'), /secret/);
    assert.match(
      (await stage().called()).join('\n'),
      /redis-cli --no-auth-warning .*--user default info replication/,
    );
  });

  it('speaks TLS when it was told to', async () => {
    await set(replica(acked));
    await stage().put(`${run}/ca`, '');
    await runWatchdog(stage(), { end: 1003 });
    assert.match((await stage().called()).at(-1) ?? '', /--tls -h 127\.0\.0\.1/);
    await stage().put(`${run}/ca`, 'PEM\n');
    await runWatchdog(stage(), { end: 1006, until: '1000' });
    assert.match((await stage().called()).at(-1) ?? '', /--tls --cacert \S+\/ca -h 127\.0\.0\.1/);
  });

  it('finds a Redis that does not listen on the loopback', async () => {
    await set(replica(acked));
    await stage().put('state/listens', '10.92.3.27');
    await stage().put('state/own-addresses', '192.168.1.5 10.92.3.27\n');
    assert.deepEqual(await runWatchdog(stage(), { until: '1005', end: 1008 }), [
      '1001 armed',
      '1005.5 carrying-on',
    ]);
  });
});
