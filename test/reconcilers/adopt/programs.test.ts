import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  doubtfulPrograms,
  foundPrograms,
  hasUntiedContainer,
  isSingleton,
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

const cases: readonly [string, SurveyedHost, boolean][] = [
  ['in its slice', host([`/my.slice/${bot}.slice/docker-1f.scope`]), true],
  ['in its slice below the engine', host([`/system.slice/containerd.service/${bot}.slice/1f`]), true],
  ['in its slice and behind a bridge', host([], { ...behindBridge, tied: [bot] }), true],
  ['without a slice', host(['/system.slice/docker-1f.scope']), false],
  ['without a slice on cgroup v1', host(['/docker/1f']), false],
  ['without a slice and behind a bridge', host([], behindBridge), false],
];
for (const [where, surveyed, isTied] of cases)
  test(`a container ${where} is ${isTied ? 'the program of its unit' : 'left out, and known to be'}`, () => {
    const found = foundPrograms([surveyed]).filter(isSingleton);
    assert.deepEqual(
      [found.map(({ unit }) => unit), hasUntiedContainer(surveyed)],
      [isTied ? [bot] : [], !isTied],
    );
  });

test('neither a login session nor a container that does not use Redis counts as left out', () => {
  assert.ok(!hasUntiedContainer(host(['/user.slice/session-1.scope'], { bridged: ['172.17.0.2'] })));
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
