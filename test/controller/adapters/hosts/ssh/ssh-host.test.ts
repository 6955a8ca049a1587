import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { Secret } from '../../../../../controller/ports/secret.ts';
import { until } from '../../../../support/redis/until.ts';
import { bootId, forcedNode, type NodeState, shown } from './forced-node.ts';
import { newKey, say } from './ssh-server.ts';
import { hostAt, startServer, stubScript } from './ssh-stage.ts';

const fresh = (): NodeState => ({ uptime: 1000, epoch: 3, lease: 'absent - -' });
const options = { seconds: 15, epoch: 3 };

test('a host with the script installed is told the verb and its words, and nothing else', async (context) => {
  const server = await startServer(context, { answer: forcedNode(fresh()) });
  const host = hostAt(context, server.login());
  const begun = performance.now();
  const view = await host.observe();
  assert.ok(view.state === 'answers', inspect(view));
  assert.deepEqual([view.epoch, view.freeDiskBytes, view.redisUnit?.state], [3, 1_000_000, 'running']);
  assert.deepEqual(
    view.units.map((unit) => unit.name),
    ['bot.service', 'second.service'],
  );
  assert.deepEqual(await host.startUnits(['bot.service', 'second.service'], 4), { kind: 'done' });
  const [hello, observe, start = '', ...more] = server.commands;
  assert.deepEqual(
    [hello, observe, more],
    [
      'understudy-node hello',
      'understudy-node observe quantshift redis-server.service bot.service second.service',
      [],
    ],
  );
  // A command carries its deadline: 3 s from now, by the node's own clock.
  const said =
    /^understudy-node start quantshift 4\/(\d+\.\d\d)\/([0-9a-f-]{36}) bot.service second.service$/.exec(
      start,
    );
  const elapsed = (performance.now() - begun) / 1000;
  assert.ok(said !== null && Number(said[1]) > 1002 && Number(said[1]) <= 1003.01 + elapsed, start);
});

test('a host with nothing installed is sent the script, which its shell runs', async (context) => {
  const server = await startServer(context);
  assert.deepEqual(await hostAt(context, server.login()).stopUnits(['a\\x2db@c.service'], 4), {
    kind: 'done',
  });
  const command = server.commands.at(-1) ?? '';
  assert.match(command, /^sh -c '.*'stop' 'quantshift' '4' 'a\\x2db@c.service'$/);
});

test('only who is not root asks sudo', async (context) => {
  const server = await startServer(context, {
    answer: ({ command, channel }) =>
      command.startsWith('sudo -n sh -c ')
        ? say(channel, '', 1, 'sudo: a password is required\n')
        : say(channel, '', 127),
  });
  const view = await hostAt(context, server.login({ user: 'bot' })).observe();
  assert.ok(view.state === 'unusable', inspect(view));
  assert.match(view.detail, /sudo: a password is required/);
});

test('words that are no names of units, and no epochs, never get to a host', async (context) => {
  const server = await startServer(context);
  const host = hostAt(context, server.login());
  for (const name of ['../x.service', '-h.service', 'a b.service', 'x.socket', "x'.service"])
    assert.equal((await host.startUnits(['bot.service', name], 1)).kind, 'refused');
  for (const epoch of [-1, 1.5, Number.NaN, 1e15])
    assert.equal((await host.stopUnits(['bot.service'], epoch)).kind, 'refused');
  for (const path of ['relative', '/a/../b', '/a b', '/a;b'])
    assert.equal((await host.copyAside({ path, epoch: 1, replicationId: 'a', offset: 1 })).kind, 'refused');
  assert.equal(server.attempts, 0);
});

test('what the script refuses is refused with its reason, and what it does not know is unknown', async (context) => {
  const replies = ['refused EpochTooOld 9 was accepted', 'unknown busy'];
  const node = forcedNode(fresh(), ([verb]) => (verb === 'start' ? replies.shift() : undefined));
  const server = await startServer(context, { answer: node });
  const host = hostAt(context, server.login());
  const refused = await host.startUnits(['bot.service'], 4);
  assert.ok(refused.kind === 'refused');
  assert.deepEqual([refused.reason, /9 was accepted/.test(refused.message)], ['EpochTooOld', true]);
  const unknown = await host.startUnits(['bot.service'], 4);
  assert.ok(unknown.kind === 'unknown');
  assert.match(unknown.message, /busy/);
});

test('a connection that is lost in mid-command leaves an unknown outcome, and is told of', async (context) => {
  const node = forcedNode(fresh());
  const server = await startServer(context, { answer: node });
  const host = hostAt(context, server.login());
  assert.equal((await host.observe()).state, 'answers');
  const notified = new Promise<void>((resolve) => host.onChange(resolve));
  server.answer = () => server.cut();
  const outcome = await host.startUnits(['bot.service'], 4);
  assert.equal(outcome.kind, 'unknown', inspect(outcome));
  await notified;
  server.answer = node;
  assert.equal((await host.observe()).state, 'answers');
  assert.equal(server.logins, 2);
});

test('an end without an exit code, by a signal, or with half an answer is an unknown outcome', async (context) => {
  const ends = [
    ({ channel }: { channel: import('ssh2').ServerChannel }) => channel.close(),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => {
      channel.exit('KILL', false, '');
      channel.end();
    },
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, 'understudy-node 2\ndone'),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, 'understudy-node 2\nlines\n'),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, 'done\n'),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, 'understudy-node 9\ndone\n'),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, 'understudy-node 2\ndone\n', 1),
    ({ channel }: { channel: import('ssh2').ServerChannel }) => say(channel, '', 124),
  ];
  const node = forcedNode(fresh());
  const server = await startServer(context, { answer: node });
  const host = hostAt(context, server.login());
  await host.observe();
  for (const end of ends) {
    server.answer = end;
    const outcome = await host.stopUnits(['bot.service'], 4);
    assert.equal(outcome.kind, 'unknown', `${end}: ${inspect(outcome)}`);
  }
});

test('a command that hangs makes the host silent, and the next look is on a new connection', async (context) => {
  const node = forcedNode(fresh());
  const server = await startServer(context, { answer: node });
  const host = hostAt(context, server.login(), { probeMs: 1_000 });
  const answers = async () => (await host.observe()).state === 'answers';
  await until('it answers', answers);
  const { logins } = server;
  server.answer = () => undefined;
  assert.deepEqual(await host.observe(), { state: 'silent' });
  server.answer = node;
  await until('it answers again', answers);
  assert.ok(server.logins > logins);
});

test('a port that takes the connection and never says a word is silence', async (context) => {
  const mute = createServer();
  mute.listen(0, '127.0.0.1');
  await once(mute, 'listening');
  const server = await startServer(context);
  const { port } = mute.address() as AddressInfo;
  const login = {
    ...server.login({ knownHosts: server.knownHosts.replaceAll(`${server.port}`, `${port}`) }),
    port,
  };
  const host = hostAt(context, login, { probeMs: 300 });
  mute.on('connection', (socket) => context.after(() => socket.destroy()));
  context.after(() => mute.close());
  assert.deepEqual(await host.observe(), { state: 'silent' });
  const outcome = await host.startUnits(['bot.service'], 1);
  assert.equal(outcome.kind, 'unknown');
});

test('a script that speaks an unknown protocol is told from a host that cannot be used otherwise', async (context) => {
  const hello = (said: string) => startServer(context, { answer: ({ channel }) => say(channel, said) });
  const outdatedOf = async (said: string) => {
    const view = await hostAt(context, (await hello(said)).login()).observe();
    assert.ok(view.state === 'unusable', inspect(view));
    return view.isOutdated;
  };
  assert.equal(await outdatedOf('understudy-node 99\nmode forced\ndone\n'), true);
  assert.equal(await outdatedOf('Welcome\n'), undefined);
});

test('a refused connection is silence', async (context) => {
  const server = await startServer(context);
  const login = server.login();
  await server.stop();
  assert.deepEqual(await hostAt(context, login).observe(), { state: 'silent' });
});

test('a host whose key is not known is not even connected to', async (context) => {
  const server = await startServer(context);
  const host = hostAt(context, server.login({ knownHosts: `127.0.0.1 ${newKey().public}\n` }));
  const view = await host.observe();
  assert.ok(view.state === 'unusable', inspect(view));
  assert.match(view.detail, /\[127\.0\.0\.1\]:\d+ is not in spec\.ssh\.knownHostsFrom/);
  assert.match(view.detail, /ssh-keyscan -p \d+ 127\.0\.0\.1/);
  assert.equal(server.attempts, 0);
});

test('a host that shows another key gets neither a login nor a command', async (context) => {
  const server = await startServer(context);
  const knownHosts = `[127.0.0.1]:${server.port} ${newKey().public}\n`;
  const host = hostAt(context, server.login({ knownHosts }));
  const view = await host.observe();
  assert.ok(view.state === 'unusable', inspect(view));
  assert.match(
    view.detail,
    /shows the ssh-ed25519 key SHA256:\S+, but spec\.ssh\.knownHostsFrom has another/,
  );
  const outcome = await host.runCommand('stopRedis', 1);
  assert.deepEqual([outcome.kind, 'reason' in outcome && outcome.reason], ['refused', 'HostUnusable']);
  assert.deepEqual([server.logins, server.commands], [0, []]);
});

test('a revoked key is not taken, even when another line has it', async (context) => {
  const server = await startServer(context);
  const knownHosts = `${server.knownHosts}[127.0.0.1]:${server.port} ${newKey('ecdsa').public}\n@revoked * ${server.hostKeys[0]?.public}\n`;
  const view = await hostAt(context, server.login({ knownHosts })).observe();
  assert.equal(view.state, 'unusable', inspect(view));
  assert.equal(server.logins, 0);
});

test('of several host keys the server shows the one that is known', async (context) => {
  const hostKeys = [newKey('ed25519'), newKey('ecdsa')];
  const server = await startServer(context, { hostKeys, answer: forcedNode(fresh()) });
  for (const key of hostKeys) {
    const knownHosts = `[127.0.0.1]:${server.port} ${key.public}\n`;
    assert.equal((await hostAt(context, server.login({ knownHosts })).observe()).state, 'answers');
  }
});

test('a refused login is told and not tried again at once', async (context) => {
  const server = await startServer(context);
  const host = hostAt(context, server.login({ privateKey: newKey().private }));
  for (let round = 0; round < 3; round += 1) {
    const view = await host.observe();
    assert.ok(view.state === 'unusable', inspect(view));
    assert.match(view.detail, /root@127\.0\.0\.1:\d+ does not take the key of spec\.ssh\.privateKeyFrom/);
  }
  assert.equal(server.attempts, 1);
});

test('all who ask while the connection is made wait for the one', async (context) => {
  const server = await startServer(context, { answer: forcedNode(fresh()) });
  const host = hostAt(context, server.login());
  const views = await Promise.all([host.observe(), host.observe(), host.stopUnits(['bot.service'], 3)]);
  assert.deepEqual(
    views.map((view) => ('state' in view ? view.state : view.kind)),
    ['answers', 'answers', 'done'],
  );
  assert.equal(server.attempts, 1);
});

test('a host that falls silent without a word ends the connection', { timeout: 30_000 }, async (context) => {
  const server = await startServer(context, { answer: forcedNode(fresh()) });
  const host = hostAt(context, server.login());
  await host.observe();
  const notified = new Promise<void>((resolve) => host.onChange(resolve));
  server.freeze();
  await notified;
});

test('what a unit is like is told, and one that the host does not know is unknown', async (context) => {
  const gone = shown('bot.service', {
    LoadState: 'not-found',
    ActiveState: 'inactive',
    MainPID: '0',
    TasksCurrent: '[not set]',
  });
  const node = forcedNode(fresh(), ([verb]) =>
    verb === 'observe'
      ? [
          'boot 0b8b9d6c-52a5-4e5a-9f6b-0d9d3a0f6c11',
          'uptime 100.00',
          'epoch 0',
          'lease absent - -',
          'unit 0',
          ...shown('valkey.service', {
            ActiveState: 'failed',
            Result: 'signal',
            MainPID: '0',
            TasksCurrent: '[not set]',
            ExecMainExitTimestampMonotonic: '97500000',
            Restart: 'always',
          }),
          'unit 1',
          ...gone,
          'unit 2',
          ...shown('alias.service', { UnitFileState: 'enabled' }),
          'done',
        ].join('\n')
      : undefined,
  );
  const server = await startServer(context, { answer: node });
  const view = await hostAt(context, server.login()).observe();
  assert.ok(view.state === 'answers', inspect(view));
  assert.deepEqual(view.redisUnit, {
    name: 'redis-server.service',
    state: 'failed',
    result: 'signal',
    restarts: 0,
    endedSeconds: 2.5,
    enabledAtBoot: false,
    restartsItself: true,
  });
  const [bot, second] = view.units;
  assert.deepEqual(
    [bot?.state, second?.name, second?.enabledAtBoot],
    ['unknownUnit', 'second.service', true],
  );
});

test('the lease is armed by the first look, renewed by the next ones, and never lasts longer than was meant', async (context) => {
  const state = fresh();
  const server = await startServer(context, { answer: forcedNode(state) });
  const password = new Secret('sesam-oeffne-dich');
  const lease = {
    redisPort: 6379,
    peers: [{ host: '10.0.0.2', port: 6380 }],
    password,
    stopDeadlineSeconds: 3,
    seconds: 15,
  };
  const host = hostAt(context, server.login(), { lease });
  const leaseOf = async () => {
    const view = await host.observe(options);
    assert.ok(view.state === 'answers', inspect(view));
    return view.lease;
  };
  assert.deepEqual(await leaseOf(), { state: 'armed' });
  const arming = server.commands.at(-1)?.split(' ') ?? [];
  assert.deepEqual(arming.slice(0, 4), ['understudy-node', 'arm', 'quantshift', '3']);
  assert.deepEqual(arming.slice(7), [
    '3',
    '6379',
    '10.0.0.2:6380,0.0.0.0:15',
    'bot.service',
    'second.service',
  ]);
  assert.equal(server.inputs.at(-1), '\nsesam-oeffne-dich\n');
  assert.deepEqual(await leaseOf(), { state: 'armed' });
  const until = Number(/--lease (\S+) /.exec(server.commands.at(-1) ?? '')?.[1]);
  assert.ok(until > 1014 && until <= 1016, `${until}`);
  // Nothing of it stands where others could read it.
  assert.doesNotMatch(server.commands.join('\n'), /sesam/);
  state.lease = state.lease.replace('armed', 'carrying-on');
  assert.deepEqual(await leaseOf(), { state: 'carryingOn' });
  state.lease = 'absent - -';
  assert.deepEqual(await leaseOf(), { state: 'armed' });
  const view = await host.observe();
  assert.ok(view.state === 'answers' && view.lease?.state === 'armed');
});

test('an unsupported script has its lease renewed, and gets no watchdog until it is updated', async (context) => {
  const state: NodeState = { ...fresh(), lease: 'armed 1001.00 abc kills-after=3', script: 'another' };
  const server = await startServer(context, { answer: forcedNode(state) });
  const host = hostAt(context, server.login(), { lease: leaseOptions });
  assert.partialDeepStrictEqual(await host.observe(options), {
    isUnsupported: true,
    lease: { script: 'unsupported' },
  });
  assert.match(state.lease, /^armed 101[45]\.\d\d abc /);
  Object.assign(state, { lease: 'armed 1015.00 0 kills-after=3', script: undefined });
  assert.partialDeepStrictEqual(await host.observe(), { lease: { script: 'unknown' } });
  const view = await host.observe(options);
  assert.deepEqual(view.state === 'answers' && view.lease, { state: 'armed' });
  assert.equal(server.commands.filter((command) => command.includes(' arm ')).length, 1);
});

test('after a long pause the time of the node is asked for before the lease is renewed', async (context) => {
  const server = await startServer(context, { answer: forcedNode(fresh()) });
  const lease = { redisPort: 6379, peers: [], stopDeadlineSeconds: 3, seconds: 15 };
  const host = hostAt(context, server.login(), { lease });
  await host.observe(options);
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + 60_000);
  await host.observe(options);
  const [asking = '', renewing = ''] = server.commands.slice(-2);
  assert.match(asking, / observe (?!.*--lease)/);
  assert.match(renewing, / observe .*--lease 101[0-5]\.\d\d /);
});

test('a host whose every reply takes most of the limit of a probe gets its lease', async (context) => {
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  context.mock.method(performance, 'now', () => now() + skippedMs);
  const state = fresh();
  const answer = forcedNode(state, ([verb]) => {
    if (verb === 'observe') skippedMs += 1_050;
    return undefined;
  });
  const server = await startServer(context, { answer });
  const lease = { redisPort: 6379, peers: [], stopDeadlineSeconds: 2, seconds: 5 };
  const host = hostAt(context, server.login(), { lease });
  await until('the lease is armed', async () => {
    await host.observe({ ...options, seconds: 5 });
    return state.lease.startsWith('armed');
  });
});

test('a watch that is there is taken away when the group does without leases, and only by who says so', async (context) => {
  const state = { ...fresh(), lease: 'armed 2000.00 abc' };
  const server = await startServer(context, { answer: forcedNode(state) });
  const host = hostAt(context, server.login());
  await host.observe();
  assert.equal(server.commands.length, 2);
  const view = await host.observe({ seconds: 0, epoch: 3 });
  assert.ok(view.state === 'answers' && view.lease === undefined, inspect(view));
  assert.equal(server.commands.at(-1), 'understudy-node disarm quantshift 3');
  await host.observe({ seconds: 0, epoch: 3 });
  assert.match(server.commands.at(-1) ?? '', / observe /);
});

test('a controller that was started anew arms the watch anew: the password may be another', async (context) => {
  const state = fresh();
  const server = await startServer(context, { answer: forcedNode(state) });
  const lease = { redisPort: 6379, peers: [], stopDeadlineSeconds: 3, seconds: 15 };
  for (let round = 0; round < 2; round += 1) {
    const host = hostAt(context, server.login(), { lease });
    await host.observe(options);
    await host.observe(options);
  }
  const commands = server.commands.filter((command) => command.includes(' arm '));
  assert.equal(commands.length, 2);
  assert.equal(commands[0]?.split(' ')[6], commands[1]?.split(' ')[6]);
});

test('a secret is in no command line, no view and no message, whatever the host says', async (context) => {
  const secret = 'sesam-oeffne-dich';
  const server = await startServer(context);
  const lease = {
    redisPort: 6379,
    peers: [],
    password: new Secret(secret),
    username: 'u',
    stopDeadlineSeconds: 3,
    seconds: 15,
  };
  const host = hostAt(context, server.login(), { lease });
  const said: unknown[] = [];
  server.answer = async ({ channel, stdin, command }) => {
    if (command === 'understudy-node hello') return say(channel, '', 127);
    const echo = (await stdin).split('\n').slice(-3).join(' ');
    say(channel, '', 2, `syntax error near ${echo}\n`);
  };
  said.push(await host.observe(options), await host.startUnits(['bot.service'], 1));
  server.answer = forcedNode(fresh(), ([verb], stdin) =>
    verb === 'arm' ? `refused Broken ${stdin.replaceAll('\n', ' ')}` : undefined,
  );
  server.cut();
  said.push(await host.observe(options), await host.observe(options));
  const key = server.clientKey.private.split('\n')[2] ?? '';
  for (const text of [inspect([host, said], { depth: 9 }), server.commands.join('\n')]) {
    assert.doesNotMatch(text, new RegExp(secret));
    assert.ok(!text.includes(key));
  }
});

const leaseOptions = { redisPort: 6379, peers: [], stopDeadlineSeconds: 3, seconds: 15 };

test('a program that the node was not set up for costs neither the look nor the lease', async (context) => {
  const state = fresh();
  const refusal = 'refused NotAllowed second.service is no unit of the group quantshift here';
  const answer = forcedNode(state, (args) => {
    if (!args.includes('second.service')) return undefined;
    if (args[0] !== 'observe') return refusal;
    const units = ['redis-server.service', 'bot.service', 'second.service'];
    const blocks = units.flatMap((name, index) => [`unit ${index}`, ...shown(name)]);
    const facts = [
      `boot ${bootId}`,
      'uptime 1000.00',
      'epoch 3',
      `lease ${state.lease}`,
      `script ${stubScript.version}`,
    ];
    return [...facts, 'not-set-up second.service', ...blocks, 'done'].join('\n');
  });
  const server = await startServer(context, { answer });
  const host = hostAt(context, server.login(), { lease: leaseOptions });
  for (let round = 0; round < 2; round += 1) {
    const view = await host.observe(options);
    assert.ok(view.state === 'answers', inspect(view));
    assert.equal(view.lease?.state, 'armed');
    assert.deepEqual(
      view.units.map(({ name, state: now, notSetUp }) => [name, now, notSetUp]),
      [
        ['bot.service', 'running', undefined],
        ['second.service', 'running', true],
      ],
    );
  }
  assert.equal(server.commands.filter((command) => / arm .* bot\.service$/.test(command)).length, 1);
  assert.deepEqual(await host.stopUnits(['bot.service', 'second.service'], 4), { kind: 'done' });
  assert.match(server.commands.at(-1) ?? '', / stop \S+ \S+ bot\.service$/);
});

test('how long ago the watch stopped programs is told until the machine restarts', async (context) => {
  const answer = forcedNode(fresh(), (args) => {
    const units = ['redis-server.service', 'bot.service', 'second.service'];
    const blocks = units.flatMap((name, index) => [`unit ${index}`, ...shown(name)]);
    const facts = [`boot ${bootId}`, 'uptime 1000.00', 'epoch 3', 'lease absent - -'];
    return args[0] === 'observe'
      ? [...facts, 'ended 940.50 bot.service', 'refusal 940.25 970.00', ...blocks, 'done'].join('\n')
      : undefined;
  });
  const view = await hostAt(context, (await startServer(context, { answer })).login()).observe();
  assert.ok(view.state === 'answers' && view.stoppedByWatchdogSeconds === 59.5, inspect(view));
  assert.deepEqual([view.uptimeSeconds, view.refusal], [1000, { from: 940.25, until: 970 }]);
});

test("a probe shows the waker's last sight of the write fence, and a stop for lack of room", async (context) => {
  const answer = forcedNode(fresh(), (args) => {
    const units = ['redis-server.service', 'bot.service', 'second.service'];
    const blocks = units.flatMap((name, index) => [`unit ${index}`, ...shown(name)]);
    const lease = 'lease armed 1010.00 ab long=no last-fence=94050,awake kills-after=3';
    const facts = [`boot ${bootId}`, 'uptime 1000.00', 'epoch 3', lease, 'stopped-full'];
    return args[0] === 'observe' ? [...facts, ...blocks, 'done'].join('\n') : undefined;
  });
  const view = await hostAt(context, (await startServer(context, { answer })).login()).observe();
  assert.ok(view.state === 'answers' && view.redisStoppedForRoom === true, inspect(view));
  assert.deepEqual(view.lease?.lastFence, { at: 940.5, isAwake: true });
});

test('a reader that stops in the middle of a snapshot closes its channel', {
  timeout: 30_000,
}, async (context) => {
  const closed = Promise.withResolvers<void>();
  const server = await startServer(context, {
    answer: (arrival) => {
      const { command, channel } = arrival;
      if (!command.includes('read-copy')) return forcedNode(fresh())(arrival);
      channel.on('close', () => closed.resolve()).resume();
      channel.write('understudy-node 2\nsize 1000000\nbeginning');
    },
  });
  for await (const chunk of hostAt(context, server.login()).readCopy('/var/lib/a.rdb')) {
    assert.equal(String(chunk), 'beginning');
    break;
  }
  await closed.promise;
});
