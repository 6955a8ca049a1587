import assert from 'node:assert/strict';
import { test } from 'node:test';
import { programObstacles } from '../../../reconcilers/adopt/program-obstacles.ts';
import {
  doubtfulPrograms,
  foundPrograms,
  isSingleton,
  untiedContainers,
} from '../../../reconcilers/adopt/programs.ts';
import type { SurveyedHost, SurveyedRedis, SurveyedUnit } from '../../../reconcilers/adopt/surveyed-host.ts';

const bot = 'my-bot.service';
const host = (places: readonly string[], redis: Partial<SurveyedRedis> = {}): SurveyedHost => ({
  name: 'a',
  address: '10.0.0.1',
  ports: [6379],
  redis: {
    port: 6379,
    unit: 'redis-server.service',
    listens: [],
    restart: 'no',
    answer: 'PONG',
    password: undefined,
    info: undefined,
    settings: {},
    clients: [],
    after: [],
    ...redis,
  },
  agents: [],
  programs: places.map((place) => ({ place, peer: '127.0.0.1:6379' })),
  units: { [bot]: { isThere: true, isActive: true, startsAtBoot: false } },
  cutOffFrom: [],
});
const behindBridge = { clients: ['172.17.0.2'], bridged: ['172.17.0.2', '172.17.0.3'] };

/** Adds what the engine says of the container 1f. */
const startedBy = (owners: readonly string[], surveyed: SurveyedHost, place = '/'): SurveyedHost => ({
  ...surveyed,
  containers: [{ id: '1f', name: 'alpha-bot-1', place, addresses: ['172.17.0.2'], owners }],
});
const plain = host(['/system.slice/docker-1f.scope/container']);
const twoUnits = ['other.service', bot];

const cases: readonly [string, SurveyedHost, boolean][] = [
  ['in its slice', host([`/my.slice/${bot}.slice/docker-1f.scope`]), true],
  ['in its slice below the engine', host([`/system.slice/containerd.service/${bot}.slice/1f`]), true],
  ['in its slice and behind a bridge', host([], { ...behindBridge, tied: [bot] }), true],
  ['without a slice', host(['/system.slice/docker-1f.scope']), false],
  ['without a slice on cgroup v1', host(['/docker/1f']), false],
  ['without a slice and behind a bridge', host([], behindBridge), false],
  ['that a unit has started', startedBy([bot], plain), true],
  ['that a unit has started behind a bridge', startedBy([bot], host([], behindBridge)), true],
  ['that only its slice ties', startedBy([], host([], behindBridge), `/${bot}.slice/docker-1f.scope`), true],
  ['that no unit has started', startedBy([], plain), false],
  ['that cron has started', startedBy(['cron.service'], plain), false],
  ['that two units match', startedBy(twoUnits, plain), false],
  ['that two units match, of which one is named', startedBy(twoUnits, { ...plain, named: [bot] }), true],
];
for (const [where, surveyed, isTied] of cases)
  test(`a container ${where} is ${isTied ? 'the program of its unit' : 'left out, and known to be'}`, () => {
    const found = foundPrograms([surveyed]).filter(isSingleton);
    assert.deepEqual(
      [found.map(({ unit }) => unit), untiedContainers(surveyed).length > 0],
      [isTied ? [bot] : [], !isTied],
    );
  });

test('neither a login session nor a container that does not use Redis counts as left out', () => {
  assert.deepEqual(untiedContainers(host(['/user.slice/session-1.scope'], { bridged: ['172.17.0.2'] })), []);
});

test('a unit is no program for a container that does not use Redis', () => {
  assert.deepEqual(foundPrograms([startedBy([bot], host([]))]), []);
});

test("nothing is said of a container that is a unit's", () => {
  assert.deepEqual(programObstacles([startedBy([bot], plain)]), []);
});

const names: readonly [string, SurveyedHost][] = [
  ['alpha-bot-1', startedBy([], plain)],
  ['1f', plain],
  ['at 172.17.0.2', host([], behindBridge)],
];
for (const [name, surveyed] of names)
  test(`the warning about the untied container ${name} names it, and the option that lists its unit`, () => {
    const messages = programObstacles([surveyed]).map(({ message }) => message);
    assert.equal(messages.length, 1);
    assert.match(messages.join(), new RegExp(`^The container ${name} on a .* --unit UNIT`));
  });

const idle: SurveyedUnit = { isThere: true, isActive: false, startsAtBoot: false };
const afterRedis = (unit: string, state: Partial<SurveyedUnit>): SurveyedHost => ({
  ...host([], { after: [unit] }),
  units: { [unit]: { ...idle, ...state } },
});

const doubts: readonly [string, SurveyedHost[], boolean][] = [
  ['keeps crashing', [afterRedis(bot, { isUnsteady: true })], true],
  ['runs without a connection', [afterRedis(bot, { isActive: true })], true],
  ['starts at the next boot', [afterRedis(bot, { startsAtBoot: true })], true],
  ['is connected on two hosts', [host([`/system.slice/${bot}`]), { ...host([]), name: 'b' }], true],
  ['is stopped and disabled', [afterRedis(bot, {})], false],
  ['is connected on one host', [host([`/system.slice/${bot}`])], false],
  ['exports metrics', [afterRedis('prometheus-redis-exporter.service', { isActive: true })], false],
];
for (const [what, hosts, isAsked] of doubts)
  test(`a unit that ${what} ${isAsked ? 'needs' : 'needs no'} decision by the operator`, () => {
    assert.equal(doubtfulPrograms(hosts).length, Number(isAsked));
  });

test('a unit that the operator names is a program, though nothing shows that it uses Redis', () => {
  const found = foundPrograms([{ ...host([]), named: [bot] }]).filter(isSingleton);
  assert.deepEqual(
    found.map(({ unit }) => unit),
    [bot],
  );
});
