import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { changeNotices } from '../../../reconcilers/notices/with-notices.ts';
import { type Bot, SimBots } from '../../support/world/sim-bots.ts';
import { addCheck } from '../../support/world/sim-checks.ts';
import { units } from '../../support/world/sim-group.ts';

const [first = '', second = ''] = units;
const restart = `restart ${first}`;

/** A group whose programs have worked for a while. */
async function working(
  ...options: ConstructorParameters<typeof SimBots>
): Promise<SimBots & { readonly bot: Bot }> {
  const story = new SimBots(...options);
  await story.minutes(6);
  assert.deepEqual(story.reported, []);
  assert.equal(story.alive?.status, 'True');
  const bot = story.bots[first];
  assert.ok(bot);
  return Object.assign(story, { bot });
}

test('a hung program is restarted twice, and does not restart its healthy neighbour', async () => {
  const story = await working();
  story.bot.hangs = () => true;
  await story.minutes(12);
  assert.deepEqual(story.reported, [restart, restart]);
  assert.match(story.alive?.message ?? '', /The primary stays, because nothing shows/);
});

test('the only program is restarted twice, then the primary moves once, and then a person is told', async () => {
  const story = await working();
  story.group.edit({ units: story.group.spec.units.slice(0, 1) });
  story.group.world.stopUnit('a', second);
  story.bot.hangs = () => true;
  await story.minutes(2);
  assert.deepEqual(story.reported, [restart]);
  assert.match(story.alive?.message ?? '', /^bot-a\.service hung and was restarted\. It has given no sign/);
  await story.minutes(28);
  assert.deepEqual(story.reported, [restart, restart, 'move to b']);
  assert.equal(story.group.condition('Ready')?.reason, 'ProgramHung');
  assert.match(
    story.alive?.message ?? '',
    /^bot-a\.service runs on b, but .* nor did a switchover, so the controller does nothing more\./,
  );
  await story.minutes(60);
  // Neither time nor another controller makes it begin again.
  story.group.restart();
  await story.minutes(60);
  assert.equal(story.reported.length, 3, story.reported.join());
  assert.deepEqual(story.group.world.violations, []);
  story.bot.hangs = () => false;
  await story.minutes(20);
  assert.equal(story.alive?.status, 'True');
  assert.equal(story.group.status.hungUnits, undefined);
});

test('a program that hangs only on one node is not moved to and fro, whatever the failback policy is', async () => {
  const story = await working();
  story.group.edit({ failback: { policy: 'Automatic', stableSeconds: 30 } });
  story.bot.hangs = (_now, node) => node === 'a';
  addCheck(story.group, first, (node) => node === 'a' && story.group.status.currentPrimary === 'a');
  await story.minutes(240);
  assert.deepEqual(story.reported, [restart, restart, 'move to b']);
});

test('a program that works again after a restart is left alone, also by the next controller', async () => {
  const story = await working();
  const { now } = story.group.world;
  story.bot.hangs = (at) => at < now + 100_000;
  await story.minutes(3);
  story.group.restart();
  await story.minutes(30);
  assert.deepEqual(story.reported, [restart]);
});

test('a program has its time to start after every start: by a switchover, a failover, or a hand between two looks', async () => {
  const story = await working();
  story.bot.loadMs = 100_000;
  // Its last life gave a sign a moment before.
  await story.minutes(0.1);
  story.group.edit({ primary: 'b' });
  await story.minutes(8);
  assert.deepEqual(story.reported, ['move to b']);
  const unit = story.group.world.host('b').units.get(first);
  assert.ok(unit);
  unit.since = story.group.world.now;
  await story.minutes(8);
  assert.deepEqual(story.reported, ['move to b']);
});

test('a program is not stopped when nothing proves that it could start again', async () => {
  const story = await working();
  story.group.world.power('b', false);
  await story.minutes(1);
  story.bot.hangs = () => true;
  await story.minutes(30);
  assert.deepEqual(story.reported, []);
  assert.match(story.alive?.message ?? '', /no sign of life/);
});

test('a heartbeat that has never worked makes the controller only tell', async () => {
  const story = new SimBots();
  const bot = story.bots[first];
  assert.ok(bot);
  bot.writes = false;
  await story.minutes(60);
  assert.deepEqual(story.reported, []);
  assert.match(
    story.alive?.message ?? '',
    /heartbeat of bot-a\.service has never shown a sign of life.*Check units\[\]\.heartbeat/,
  );
  // A typo that comes with an edit is no better.
  bot.writes = true;
  await story.minutes(5);
  // The simulated source ignores key names, so it is emptied: a misspelt key does not exist.
  bot.writes = false;
  delete bot.beatAt;
  await story.minutes(0.2);
  const heartbeat = { redis: { key: 'alvie' }, staleAfterSeconds: 60, startupSeconds: 120 };
  story.group.edit({ units: story.group.spec.units.map((unit) => ({ ...unit, heartbeat })) });
  await story.minutes(60);
  assert.deepEqual(story.reported, []);
});

test('nothing is done because of a source that cannot be read, however long, nor when it can be read again', async () => {
  const story = await working();
  story.problem = 'the database is away.';
  for (const bot of Object.values(story.bots)) bot.writes = false;
  await story.minutes(10);
  assert.deepEqual([story.alive?.status, story.alive?.reason], ['Unknown', 'HeartbeatUnreadable']);
  assert.match(story.alive?.message ?? '', /^It is not known whether .* the database is away\. Check/);
  assert.equal(story.group.condition('Ready')?.status, 'True');
  // The programs could not write either: their last row is old when the database is back.
  story.problem = undefined;
  await story.minutes(0.5);
  for (const bot of Object.values(story.bots)) bot.writes = true;
  await story.minutes(10);
  assert.deepEqual(story.reported, []);
  assert.equal(story.alive?.status, 'True');
});

test('a source with a wrong clock or time zone does not make a healthy program look hung', async () => {
  for (const wrong of [-3_600_000, 3_600_000]) {
    const story = await working();
    story.clockMs = wrong;
    await story.minutes(10);
    assert.deepEqual(story.reported, []);
  }
});

test('when all programs of a source fall silent at once, it is doubted: they are restarted late, and nothing moves', async () => {
  const story = await working();
  for (const bot of Object.values(story.bots)) bot.writes = false;
  await story.minutes(1.6);
  assert.deepEqual(story.reported, []);
  assert.match(
    story.alive?.message ?? '',
    /no sign of life since .*The controller restarts it if that lasts/,
  );
  await story.minutes(60);
  assert.deepEqual(story.reported, [`${restart} ${second}`, `${restart} ${second}`]);
});

test('a sign of life from another node is a second copy, but not right after a switchover', async () => {
  const story = await working();
  story.from = 'b';
  await story.minutes(2);
  assert.equal(story.alive?.reason, 'RunsElsewhere');
  assert.match(story.alive?.message ?? '', /^A second copy of bot-a\.service runs on b\. .*Stop it there/);
  story.from = 'a';
  await story.minutes(3);
  assert.equal(story.alive?.status, 'True');
  story.group.edit({ primary: 'b' });
  await story.minutes(0.5);
  story.from = 'b';
  await story.minutes(5);
  assert.equal(story.alive?.status, 'True', story.alive?.message);
  assert.deepEqual(story.reported, ['move to b']);
});

test('a heartbeat has exactly one source, and its mistakes are named', () => {
  const file = (lines: string) => `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: {name: g}
spec:
  primary: a
  ssh: {privateKeyFrom: {file: /k}, knownHostsFrom: {file: /h}}
  nodes:
    - {name: a, redis: {host: a}, ssh: {host: a, user: root}}
    - {name: b, redis: {host: b}, ssh: {host: b, user: root}}
  units:
    - name: bot.service
      heartbeat: ${lines}
`;
  const problems = (lines: string) => {
    const parsed = parseFailoverGroup(file(lines), 'g.yaml');
    return parsed.ok ? [] : parsed.problems.map(({ path, message }) => `${path} ${message}`);
  };
  assert.deepEqual(problems('{file: {path: /run/alive}}'), []);
  assert.match(
    problems('{staleAfterSeconds: 60}')[0] ?? '',
    /exactly one of postgres, redis, file, http, but none/,
  );
  assert.match(problems('{file: {path: /a}, redis: {key: b}}')[0] ?? '', /but redis and file are given/);
  assert.match(problems('{http: {url: "http://example.com/"}}')[0] ?? '', /on the machine itself/);
});

test('the startup time ends with the first heartbeat', async () => {
  const story = new SimBots(['a', 'b'], { startupSeconds: 600 });
  await story.minutes(1);
  Object.assign(story.bots[first] ?? {}, { hangs: () => true });
  await story.minutes(1.5);
  assert.deepEqual(story.reported, [restart]);
});

test('a restart of the controller gives a hung program no new startup time', async () => {
  const story = await working(['a', 'b'], { startupSeconds: 300 });
  story.bot.hangs = () => true;
  await story.minutes(0.5);
  story.group.restart();
  await story.minutes(1.5);
  assert.deepEqual(story.reported, [restart]);
});

test('a crash that systemd restarts is notified at once, and at most every ten minutes', async () => {
  const story = await working();
  const { group } = story;
  const titlesAfterRestart = async () => {
    const before = group.status;
    const unit = group.world.host('a').units.get(first);
    assert.ok(unit);
    Object.assign(unit, {
      restarts: unit.restarts + 1,
      since: group.world.now,
      lastExit: { result: 'signal' },
    });
    await story.minutes(0.05);
    const titles = changeNotices(before, group.status, { spec: group.spec, wall: agreedWall }).map(
      ({ title }) => title,
    );
    await story.minutes(6);
    return titles;
  };
  assert.deepEqual(await titlesAfterRestart(), ['bot-a.service exited unexpectedly on a']);
  assert.deepEqual(await titlesAfterRestart(), []);
  assert.equal((await titlesAfterRestart()).length, 1);
});

test('a new controller does not call a recovered program hung because another one has no heartbeat', async () => {
  const story = new SimBots();
  const [bot, other] = [story.bots[first], story.bots[second]];
  assert.ok(bot && other);
  other.writes = false;
  await story.minutes(6);
  const hungUntil = story.group.world.now + 150_000;
  bot.hangs = (now) => now < hungUntil;
  await story.minutes(6);
  assert.deepEqual(story.reported, [restart]);
  const reasons = () => story.group.status.findings?.map(({ reason, subject }) => `${reason}/${subject}`);
  assert.deepEqual(reasons(), [`HeartbeatUnreadable/${second}`]);
  story.group.restart();
  await story.group.pass();
  assert.ok(!reasons()?.includes(`ProgramHung/${first}`));
});
