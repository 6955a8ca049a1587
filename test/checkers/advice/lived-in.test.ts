import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { Remedy } from '../../../crd/status/finding-status.ts';
import type { DoctorFinding } from '../../../reconcilers/doctor/doctor-finding.ts';
import type { Examination } from '../../../reconcilers/doctor/examine.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { type ChangingCase, changingCases, riskyValues } from './changing-cases.ts';
import { type Installation, installations } from './installations.ts';
import { LivedInGroup } from './lived-in-group.ts';
import { changes, kindsOf } from './printed-commands.ts';
import { patience, set } from './redis-faults.ts';
import { advising, pasteWithPassword } from './shell.ts';

/** Runs a command, and makes a setting last in the way that its message asks for. */
async function run({ stage }: LivedInGroup, remedy: Remedy): Promise<void> {
  await pasteWithPassword(printed(remedy), stage.a.password);
  const [config, verb, name, value] = remedy.args.slice(-4);
  if (config === 'CONFIG' && verb === 'SET')
    appendFileSync(stage.node(remedy.on).configFile, `${name} ${value}\n`);
}

async function follow(group: LivedInGroup, one: ChangingCase): Promise<void> {
  const { stage } = group;
  const { reason, follows } = one;
  await one.plant(stage);
  const {
    subject,
    message,
    remedies = [],
  } = await stage.until(reason, (status) => advising(reason, status), patience);
  await one.first?.(stage);
  assert.deepEqual(
    remedies.flatMap(kindsOf).filter(changes),
    follows.map((name) => name.replace(/^.*?: /, '')),
  );
  for (const remedy of remedies) {
    assert.ok(message.includes(printed(remedy)));
    await run(group, remedy);
  }
  await stage.untilStatus(
    `the end of ${reason}`,
    ({ findings = [] }) => !findings.some((found) => found.reason === reason && found.subject === subject),
    patience,
  );
  await one.afterwards?.(stage);
  await group.assertUnharmed();
}

/** Takes every step that these findings print, whatever it is: other programs' commands, and edits of the spec. */
async function followAll(group: LivedInGroup, findings: readonly DoctorFinding[]): Promise<string[]> {
  const { stage } = group;
  const followed: string[] = [];
  for (const { subject, message, command, remedies } of findings) {
    const commands = remedies?.filter((one) => kindsOf(one).some(changes)) ?? [];
    for (const remedy of commands) await run(group, remedy);
    // adopt has only the line.
    if (remedies === undefined && command !== undefined) await pasteWithPassword(command, stage.a.password);
    const [, name, value = ''] = /set spec\.redis\.config\.(\S+) to (\d+|"[^"]*")/.exec(message) ?? [];
    if (name !== undefined) {
      const wanted = value.replaceAll('"', '');
      group.editConfig({ [name]: wanted });
      for (const node of stage.nodes)
        await stage.until(
          name,
          async () => String(await node.call('CONFIG', 'GET', name)) === `${name},${wanted}`,
          patience,
        );
    }
    if (name !== undefined || commands.length > 0) followed.push(subject);
  }
  await group.assertUnharmed();
  return followed;
}

async function followDoctor(group: LivedInGroup): Promise<string[]> {
  const { ailments, notes }: Examination = JSON.parse((await group.stage.command('doctor', '--json')).out);
  return followAll(group, [...ailments, ...notes]);
}

async function followAdopt(group: LivedInGroup): Promise<void> {
  const { folder, nodes, a } = group.stage;
  const urls = nodes.map(({ host, port }) => `redis://${host}:${port}`);
  const env = a.password === '' ? {} : { REDISCLI_AUTH: a.password };
  const { out } = await runCommand(
    [
      'adopt',
      ...urls,
      '--name',
      'shop',
      '--file',
      join(mkdtempSync(join(folder, 'adopt-')), 'group.yaml'),
      '--json',
    ],
    {
      env,
    },
  );
  const { obstacles, notes = [] } = JSON.parse(out);
  assert.ok(obstacles, out);
  await followAll(group, [...obstacles, ...notes]);
}

async function play(t: TestContext, installation: Installation): Promise<void> {
  const group = new LivedInGroup(installation, t);
  const { stage } = group;
  await group.start(t);
  let hasFailed = false;
  // Each step begins where the one before has ended.
  const step = (name: string, work: () => Promise<unknown>) =>
    t.test(name, { skip: hasFailed }, async () => {
      hasFailed = true;
      await work();
      hasFailed = false;
    });

  await step("adopt's advice does no harm", () => followAdopt(group));
  const applies = ({ needs = [], isForServersAlone }: ChangingCase): boolean =>
    needs.every((need) => group.has(need)) && !(isForServersAlone && group.has('units'));
  for (const one of changingCases.filter(applies))
    await step(`the advice of ${one.reason} ends it when ${one.when}`, () => follow(group, one));
  await step("doctor's advice on risky settings does no harm", async () => {
    for (const node of stage.nodes)
      for (const [name, value] of Object.entries(riskyValues)) await set(node, name, value);
    const followed = await followDoctor(group);
    assert.ok(followed.includes('replica-priority') && followed.includes('maxclients'), followed.join());
  });
  await step('everything starts again', async () => {
    await group.restartEverything();
    await group.assertUnharmed();
  });
  await step('a crash of the primary ends in a failover', () => group.failOver());
}

describe('advice that changes something', { concurrency: 3 }, () => {
  for (const installation of installations)
    test(`on an installation with ${installation.has}`, { skip: installation.skip ?? false }, (t) =>
      play(t, installation),
    );

  for (const isFailing of [false, true])
    test(`snapshots are advised ${isFailing ? 'to no node that cannot save' : 'to a group without them'}`, async (t) => {
      const group = new LivedInGroup(
        installations.find(({ lacks }) => lacks?.includes(isFailing ? 'saves' : 'aof')) ?? assert.fail(),
        t,
      );
      const { stage } = group;
      await group.start(t);
      for (const node of stage.nodes) {
        await set(node, 'save', '');
        await set(node, 'stop-writes-on-bgsave-error', 'yes');
      }
      await stage.untilStatus(
        'the findings',
        ({ findings = [] }) => findings.filter(({ reason }) => reason === 'NoPersistence').length === 2,
        patience,
      );
      assert.equal((await followDoctor(group)).includes('save'), !isFailing);
      if (!isFailing) await group.restartEverything();
    });
});
