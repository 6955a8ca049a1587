/** During a rolling upgrade, the latest release and this version lead in turn, also in the middle of a switchover. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { EndpointClient } from '../../../controller/commands/demo/traffic/endpoint-client.ts';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { ControllerProcess, compileCache } from '../../support/controller/controller-process.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { unpackSource } from '../../support/released-source.ts';
import { latestRelease } from '../../support/releases.ts';
import { repository } from '../../support/repository.ts';

const patience = { timeoutMs: 90_000, everyMs: 50 };
const programs = ['cold', 'warm'] as const;

/** Logs where it begins to work, and any second copy. It ends only once the file `may-stop` exists. */
const program = `cd "$(dirname "$0")"
cat "\${UNDERSTUDY_GATE:-/dev/null}" >/dev/null
exec 9>>"$1.log"
flock -n 9 || echo overlap >&9
trap 'touch stopping; until [ -e may-stop ]; do sleep 0.05; done; exit' TERM
echo "$2" >&9
sleep 1000 9>&- &
wait
`;

/** Two servers with a cold and a warm program, and a client that writes a new key every few milliseconds. */
class MixedStage extends RedisStage {
  readonly acknowledged: string[] = [];
  #writing: Promise<void> | undefined;
  #isOver = false;

  static async start(t: TestContext): Promise<MixedStage> {
    const stage = new MixedStage({ hosts: true });
    t.after(async () => {
      await stage.stopWriting();
      stage.writeFile('may-stop', '');
      await stage.stop();
    });
    await stage.startServers({ inSync: true });
    const script = join(stage.folder, 'program.sh');
    await writeFile(script, program);
    for (const name of programs)
      stage.addUnit(`${name}.service`, (node) => `/bin/sh ${script} ${name} ${node}`);
    stage.wantPrimary('a');
    stage.#writing = stage.#write();
    return stage;
  }

  wantPrimary(primary: string): void {
    const units = [{ name: 'cold.service' }, { name: 'warm.service', standby: 'Warm' }];
    this.writeGroup({ primary, units, switchover: { trialSeconds: 0 } });
  }

  lead(root: string, lastCommand?: RegExp): ControllerProcess {
    const preload = import.meta.resolve('../../support/controller/die-after-command.ts');
    const controller = new ControllerProcess(['run', '--file', this.file, '--probe-ms', '200'], {
      command: [process.execPath, '--import', preload, join(root, 'controller/main.ts')],
      env: { ...compileCache, DIE_AFTER_COMMAND: lastCommand?.source },
    });
    this.controllers.push(controller);
    return controller;
  }

  read(name: string): Promise<string | undefined> {
    return readFile(join(this.folder, name), 'utf8').catch(() => undefined);
  }

  /** The warm program waits on the standby, and the client's writes are acknowledged. */
  async untilAtRest(primary: string): Promise<Status> {
    const status = await this.untilStatus(
      `${primary} to be a protected primary`,
      (now) =>
        now.currentPrimary === primary &&
        now.transition === undefined &&
        isTrue(now, 'Ready') &&
        isTrue(now, 'FailoverReady') &&
        now.internal?.temporarySettings === undefined &&
        now.nodes?.some(
          ({ name, units }) => name !== primary && units?.some(({ state }) => state === 'waiting'),
        ),
      patience,
    );
    const before = this.acknowledged.length;
    await this.until('more writes', () => this.acknowledged.length > before + 10, patience);
    return status;
  }

  async stopWriting(): Promise<void> {
    this.#isOver = true;
    await this.#writing;
  }

  async #write(): Promise<void> {
    const client = new EndpointClient({
      endpoints: this.nodes.map(({ endpoint }) => endpoint),
      password: this.a.password,
      backoffMs: [10],
      connectTimeoutMs: 1_000,
      commandTimeoutMs: 1_000,
    });
    for (let count = 0; !this.#isOver; count += 1) {
      const key = `write:${count}`;
      if ((await client.set(key, '1')).kind === 'acked') this.acknowledged.push(key);
      await delay(5);
    }
    client.close();
  }
}

/** The last command that the first controller sends. Without one, it is killed while the programs stop. */
const moments: Readonly<Record<string, RegExp | undefined>> = {
  'while the programs stop': undefined,
  'after the pause of writes': /client pause \d/,
  'after the demotion': /replicaof 127/,
  'after the promotion': /replicaof no one/,
};

const backlogs = (stage: RedisStage): Promise<unknown[]> =>
  Promise.all(stage.nodes.map((node) => node.call('CONFIG', 'GET', 'repl-backlog-size')));

async function switchOverInTurn(
  t: TestContext,
  first: string,
  second: string,
  lastCommand?: RegExp,
): Promise<void> {
  const stage = await MixedStage.start(t);
  if (lastCommand !== undefined) stage.writeFile('may-stop', '');
  const leader = stage.lead(first, lastCommand);
  await stage.untilAtRest('a');
  const usualBacklogs = await backlogs(stage);

  stage.wantPrimary('b');
  if (lastCommand === undefined) {
    await stage.until('a program to be stopped', async () => (await stage.read('stopping')) === '', patience);
    await leader.kill();
  }
  await stage.until('the first controller to be killed', () => leader.child.signalCode, patience);
  const { transition, epoch = 0 } = await stage.status();
  assert.partialDeepStrictEqual(transition, { kind: 'Switchover', from: 'a', to: 'b' });

  const successor = stage.lead(second);
  await stage.untilStatus('the takeover', (now) => (now.epoch ?? 0) > epoch, patience);
  // Time for the successor to start a program too early.
  if (lastCommand === undefined) await delay(1_000);
  stage.writeFile('may-stop', '');
  const { history = [] } = await stage.untilAtRest('b');

  await stage.stopWriting();
  await assertNoWriteLost(stage.acknowledged, { ...stage.b.endpoint, password: stage.b.password });
  for (const name of programs) assert.equal(await stage.read(`${name}.log`), 'a\nb\n', name);
  assert.deepEqual(
    history.map(({ kind, startTime }) => [kind, startTime]),
    [['Switchover', transition?.startTime]],
  );
  assert.deepEqual(await backlogs(stage), usualBacklogs);
  assert.doesNotMatch(successor.log, /does not understand/);
}

describe('the latest release and this version', { concurrency: 2 }, () => {
  const release = mkdtempSync(join(tmpdir(), 'understudy-release-'));
  before(() => unpackSource(latestRelease, release));
  after(() => rm(release, { recursive: true }));

  for (const [moment, lastCommand] of Object.entries(moments)) {
    test(`the release finishes our switchover ${moment}`, (t) =>
      switchOverInTurn(t, repository, release, lastCommand));
    test(`we finish the release's switchover ${moment}`, (t) =>
      switchOverInTurn(t, release, repository, lastCommand));
  }

  test("our pause and resume are obeyed by the release's controller", async (t) => {
    const stage = await MixedStage.start(t);
    stage.lead(release);
    await stage.untilAtRest('a');
    for (const command of ['pause', 'resume']) {
      const { code, err } = await stage.command(command);
      assert.equal(code, 0, err);
      assert.equal(isTrue(await stage.status(), 'Paused'), command === 'pause');
    }
    await stage.untilAtRest('a');
  });
});
