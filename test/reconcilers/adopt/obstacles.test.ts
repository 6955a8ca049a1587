import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { leaseSecondsOf } from '../../../crd/spec/policy-spec.ts';
import { groupDraft, lanLines } from '../../../reconcilers/adopt/group-draft.ts';
import { configNotes, obstaclesOf } from '../../../reconcilers/adopt/obstacles.ts';
import { isSentinelLink } from '../../../reconcilers/adopt/programs.ts';
import type {
  SurveyedHost,
  SurveyedInfo,
  SurveyedRedis,
  SurveyedUnit,
} from '../../../reconcilers/adopt/surveyed-host.ts';

const bot = 'bot.service';
const program = { place: `/system.slice/${bot}`, peer: '127.0.0.1:6379' };
const installed: SurveyedUnit = { isThere: true, isActive: false, startsAtBoot: false };
const at = { a: '10.0.0.1', b: '10.0.0.2' };

const info: SurveyedInfo = { version: 'Redis 7.0.15', mode: 'standalone', keys: 12 };

const redis = (address: string, changes: Partial<SurveyedRedis> = {}): SurveyedRedis => ({
  port: 6379,
  unit: 'redis-server.service',
  listens: ['127.0.0.1', address],
  restart: 'no',
  answer: 'PONG',
  password: 'same',
  info,
  settings: { maxmemory: '0', save: '900 1', appendonly: 'yes' },
  clients: ['127.0.0.1', at.b],
  after: [],
  ...changes,
});

const again = (more: string) => `understudy adopt a b ${more}`;

/** Nothing is in the way: a is the primary with the program, b its replica. */
const a: SurveyedHost = {
  name: 'a',
  address: at.a,
  ports: [6379],
  redis: redis(at.a),
  agents: [],
  programs: [program],
  units: { [bot]: { ...installed, isActive: true } },
  cutOffFrom: [],
};
const b: SurveyedHost = {
  ...a,
  name: 'b',
  address: at.b,
  redis: redis(at.b, { info: { ...info, follows: at.a } }),
  programs: [],
  units: { [bot]: installed },
};

test('nothing is in the way of a primary, its replica and a program', () => {
  assert.deepEqual(obstaclesOf([a, b], again), []);
});

const onA = (changes: Partial<SurveyedRedis>): readonly SurveyedHost[] => [
  { ...a, redis: redis(at.a, changes) },
  b,
];
const onB = (changes: Partial<SurveyedHost>): readonly SurveyedHost[] => [a, { ...b, ...changes }];

test('the advice to bind adds an address, and has no command that would replace the others', () => {
  const [found] = obstaclesOf(onA({ listens: ['127.0.0.2', '::1'] }), again);
  assert.match(found?.message ?? '', /Add 10\.0\.0\.1 to the bind line/);
  assert.equal(found?.command, undefined);
});

test('the advice to bind says that it opens a Redis with neither a password nor client certificates', () => {
  const local = { listens: ['127.0.0.1'], password: undefined };
  assert.match(JSON.stringify(obstaclesOf(onA(local), again)), /may open it to everybody/);
  const tlsOptions = ['--tls', '--insecure', '--cert', '/r.crt', '--key', '/r.key'];
  const found = obstaclesOf(onA({ ...local, tlsOptions }), again);
  assert.doesNotMatch(JSON.stringify(found), /may open it|no-password/);
});

test('a failed TLS login on the host is not taken for a missing password', () => {
  const withAnswer = (answer: string) =>
    JSON.stringify(obstaclesOf(onA({ tlsOptions: ['--tls'], answer }), again));
  assert.match(withAnswer('NOAUTH Authentication required.'), /--password-from/);
  assert.match(
    withAnswer('Could not negotiate a TLS connection: Invalid private key'),
    /with its own certificate/,
  );
});

for (const [what, subject, hosts] of [
  ['no Redis', 'no-redis', onB({ redis: undefined, ports: [] })],
  ['two of them', 'several-redis', onB({ redis: undefined, ports: [6379, 6380] })],
  ['an unknown password', 'redis-refuses', onA({ answer: 'NOAUTH Authentication required.' })],
  ['a cluster', 'redis-mode', onA({ info: { ...info, mode: 'cluster' } })],
  ['Redis 6.2.6', 'ScriptsBypassFence', onA({ info: { ...info, version: 'Redis 6.2.6' } })],
  ['Redis 6.0', 'old-redis', onA({ info: { ...info, version: 'Redis 6.0.16' } })],
  [
    'a primary that was not named',
    'other-primary',
    onB({ redis: redis(at.b, { info: { ...info, follows: '10.0.0.9' } }) }),
  ],
  ['a second primary with data', 'two-primaries', onB({ redis: redis(at.b) })],
  ['a Redis for its own machine only', 'listens', onA({ listens: ['127.0.0.1', '[::1]'] })],
  ['no password', 'no-password', onA({ password: undefined })],
  ['another password', 'passwords-differ', onB({ redis: { ...redis(at.b), ...b.redis, password: 'other' } })],
  ['a Redis that restarts itself', 'restarts-itself', onA({ restart: 'always' })],
  ['a Redis without a unit', 'redis-without-unit', onA({ unit: '' })],
  ['another unit name', 'units-differ', onA({ unit: 'valkey-server.service' })],
  [
    'a program beside the replica',
    'on-standby',
    [
      { ...a, programs: [], units: b.units },
      { ...b, programs: [program], units: a.units },
    ],
  ],
  [
    'a program that is still loading',
    'not-connected',
    [{ ...a, programs: [], redis: redis(at.a, { after: [bot] }) }, b],
  ],
  ['a Sentinel', 'other-agent', onB({ sentinels: ['redis-sentinel.service'] })],
  ['keepalived', 'other-agent', onB({ agents: ['keepalived.service'] })],
  ['a firewall', 'reach', onB({ cutOffFrom: ['a'] })],
  ['a program on both', 'runs-twice', onB({ programs: [program], units: a.units })],
  ['a program on one only', 'not-installed', onB({ units: { [bot]: { ...installed, isThere: false } } })],
  [
    'a program that starts at boot',
    'starts-at-boot',
    onB({ units: { [bot]: { ...installed, startsAtBoot: true } } }),
  ],
  [
    'a program that names a node',
    'fixed-address',
    [{ ...a, programs: [{ ...program, peer: `${at.a}:6379` }] }, b],
  ],
  [
    "a program in somebody's session",
    'no-service',
    [{ ...a, programs: [program, { ...program, place: '/user.slice/user-0.slice/session-3.scope' }] }, b],
  ],
  ['a container behind a bridge', 'no-service', onA({ clients: ['172.17.0.2'], bridged: ['172.17.0.2'] })],
  ['clients elsewhere', 'outside-clients', onA({ clients: ['127.0.0.1', '10.0.0.50'] })],
] as const)
  test(`${what}: ${subject}`, () => {
    assert.deepEqual(
      obstaclesOf(hosts, again).map((found) => found.subject),
      [subject],
    );
  });

const schema = new URL('file:///opt/my tools/failovergroup.json');

test('a file and a manifest both begin with the modeline that names the schema', () => {
  for (const namespace of [undefined, 'shop'])
    assert.equal(
      groupDraft('bots', [a, b], schema, { namespace }).split('\n')[0],
      '# yaml-language-server: $schema=file:///opt/my%20tools/failovergroup.json',
    );
});

test('the draft is a valid group with the program, whatever the settings hold', () => {
  const odd = onA({ settings: { maxmemory: '512mb', save: '', 'maxmemory-policy': 'noeviction' } });
  const parsed = parseFailoverGroup(groupDraft('bots', odd, schema, { copiesSettings: true }), 'bots.yaml');
  assert.ok(parsed.ok, JSON.stringify(parsed));
  const { primary, paused, units, nodes, redis: settings } = parsed.group.spec;
  assert.deepEqual([primary, paused, units.map(({ name }) => name)], ['a', true, [bot]]);
  assert.deepEqual(
    nodes.map((node) => [node.name, node.redis.host]),
    Object.entries(at),
  );
  assert.deepEqual(settings.config, {
    maxmemory: '512mb',
    save: '',
    'maxmemory-policy': 'noeviction',
    appendonly: 'yes',
  });
});

test('the draft of setup copies no setting, and asks only for an AOF', () => {
  const hosts = onA({ settings: { maxmemory: '512mb', appendonly: 'no' } });
  const parsed = parseFailoverGroup(groupDraft('bots', hosts, schema), 'bots.yaml');
  assert.deepEqual(parsed.ok && parsed.group.spec.redis.config, { appendonly: 'yes' });
});

test('the draft names the Redis unit of a node that differs from the primary', () => {
  const parsed = parseFailoverGroup(groupDraft('bots', onA({ unit: 'valkey.service' }), schema), 'bots.yaml');
  assert.ok(parsed.ok);
  const { redis, nodes } = parsed.group.spec;
  assert.deepEqual(
    [redis.unit, ...nodes.map((node) => node.redis.unit)],
    ['valkey.service', undefined, 'redis-server.service'],
  );
});

test('a program that runs on both machines stands in the draft as a comment', () => {
  const text = groupDraft('bots', onB({ programs: [program], units: a.units }), schema);
  assert.match(text, /^ {4}# - \{name: bot\.service\} {3}# runs on a and b at once$/m);
});

test('the draft lists the timer of a job that uses Redis, not the job', () => {
  const timer = 'nightly.timer';
  const hosts = [
    { ...a, timers: { [bot]: timer }, units: { [timer]: { ...installed, isActive: true } } },
    { ...b, units: { [timer]: installed } },
  ];
  assert.deepEqual(obstaclesOf(hosts, again), []);
  assert.match(groupDraft('shop', hosts, schema), /units:\n {4}- \{name: nightly\.timer\}\n {2}\w/);
});

test('a draft without programs has a lease, with any timings, unless it is left out', () => {
  const hosts = [a, b].map((host) => ({ ...host, programs: [], units: {} }));
  const seconds = (options: Parameters<typeof groupDraft>[3]) => {
    const parsed = parseFailoverGroup(groupDraft('cache', hosts, schema, options), 'cache.yaml');
    assert.ok(parsed.ok, JSON.stringify(parsed));
    assert.deepEqual(parsed.group.spec.units, []);
    return leaseSecondsOf(parsed.group.spec);
  };
  const drafts = [true, false].flatMap((hasLease) =>
    ['', lanLines].map((timings) => ({ hasLease, timings })),
  );
  assert.deepEqual([{}, ...drafts].map(seconds), [15, 15, 5, 0, 0]);
});

test('a Redis that ignores its requirepass is named with the cause, instead of asking for the password', () => {
  const found = obstaclesOf(onA({ ignoresRequirepass: true, answer: 'AUTH failed' }), again);
  assert.deepEqual(
    found.map(({ subject }) => subject),
    ['PasswordOverridden'],
  );
});

test('the effects of CONFIG REWRITE are a note where no start hook is possible', () => {
  const hosts = onA({ lacksStartHook: true });
  assert.deepEqual([configNotes([a, b]), obstaclesOf(hosts, again)], [[], []]);
  assert.match(configNotes(hosts)[0]?.message ?? '', /on a with.*requirepass.*include.*644.*symlink/);
});

/** Both hosts run a Sentinel, which is connected to Redis and starts after it. */
const watchedBy = (unit: string, sentinels: readonly string[]): readonly SurveyedHost[] =>
  [a, b].map((host) => ({
    ...host,
    sentinels,
    redis: host.redis && { ...host.redis, after: [unit] },
    programs: [...host.programs, { ...program, place: `/system.slice/${unit}` }],
    units: { ...host.units, [unit]: { ...installed, isActive: true } },
  }));

test("a Sentinel's unit is never offered as a program", () => {
  for (const hosts of [
    watchedBy('watcher.service', ['watcher.service']),
    watchedBy('redis-sentinel@shop.service', []),
  ]) {
    assert.doesNotMatch(groupDraft('bots', hosts, schema), /watcher|sentinel@/);
    assert.ok(obstaclesOf(hosts, again).every(({ subject }) => subject === 'other-agent'));
  }
});

test('no command stops another agent, which would stop what it manages, and a paused group keeps its Sentinels', () => {
  const hosts = onB({ sentinels: ['redis-sentinel.service'], agents: ['pacemaker.service'] });
  for (const staysPaused of [true, false]) {
    const [sentinel, agent] = obstaclesOf(hosts, again, { staysPaused });
    assert.deepEqual([sentinel?.command, agent?.command], [undefined, undefined]);
    assert.match(sentinel?.message ?? '', staysPaused ? /Leave it running/ : /stop it as docs/);
    assert.match(agent?.message ?? '', /Stopping it also stops what it manages/);
  }
});

test("a Sentinel's connection is known on every host, and over loopback only on its own", () => {
  const links = ['127.0.0.1:5000', `${at.b}:5000`];
  const hosts = onA({ sentinelLinks: links });
  assert.deepEqual(
    hosts.map((host) => [...links, `${at.b}:5001`].filter((own) => isSentinelLink(own, host, hosts))),
    [links, [`${at.b}:5000`]],
  );
});
