import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Status } from '../../../../crd/status.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { CrashStage, nodeNames } from '../../../checkers/crash-points/crash-stage.ts';
import { backUp } from '../../../checkers/crash-points/requests.ts';
import { ControllerProcess } from '../../../support/controller/controller-process.ts';
import { until } from '../../../support/redis/until.ts';

/** The number of keys identifies each data set. */
export const sizes = { snapshot: 100, backup: 600, today: 1000 } as const;

/** Records how many keys its node has when it starts. */
const program = ({ a, b, password }: CrashStage): string => `
[ "$2" = a ] && port=${a.port} || port=${b.port}
bash -c 'exec 3<>/dev/tcp/127.0.0.1/$0 && printf "AUTH ${password}\\r\\nDBSIZE\\r\\nQUIT\\r\\n" >&3 && grep ^: <&3' $port >>"$3/seen"
trap 'sleep 0.2; exit 0' TERM
while [ -d "$3" ]; do sleep 1 & wait $!; done
`;

/** A real controller and command. Both servers have an old snapshot on disk. */
export async function restoreStage(
  context: TestContext,
  env: NodeJS.ProcessEnv = {},
  controllerPrefix: readonly string[] = [],
) {
  const stage = await CrashStage.raise();
  context.after(() => stage.stop());
  const start = (...args: readonly string[]): ControllerProcess => {
    const wrap = (argv: readonly string[]) => [...(args[0] === 'run' ? controllerPrefix : []), ...argv];
    const started = new ControllerProcess(['--file', stage.file, ...args], { env, wrap });
    stage.controllers.push(started);
    return started;
  };
  const grow = (keys: number) =>
    stage.a.withClient(async (admin) => {
      await admin.eval("for i = 2, ARGV[1] do redis.call('set', 'key:' .. i, i) end", 0, keys);
      await admin.wait(1, 30_000);
    });
  const untilStatus = (what: string, isMet: (status: Status) => boolean): Promise<Status> =>
    stage.untilStatus(what, isMet, { timeoutMs: 90_000 });
  const seen = async (): Promise<number[]> =>
    ((await readFile(join(stage.folder, 'seen'), 'utf8').catch(() => '')).match(/\d+/g) ?? []).map(Number);

  await writeFile(join(stage.folder, 'bot.sh'), program(stage));
  await grow(sizes.snapshot);
  for (const node of nodeNames)
    await stage.node(node).withClient(async (admin) => {
      await admin.config('SET', 'appendonly', 'no', 'repl-diskless-sync', 'yes', 'key-load-delay', '500');
      await admin.save();
    });
  await grow(sizes.backup);
  const backup = await backUp(stage);
  await grow(sizes.today);
  const runController = () => start('run', '--probe-ms', '200');
  const controller = runController();
  await untilStatus(
    'a ready group',
    (status) => isTrue(status, 'Ready') && status.configNotSaved === undefined,
  );
  await until('both programs', async () => (await seen()).length === 2);

  /** Waits for a healthy group, and checks its data and the data that programs have started on. */
  const endsWith = async (keys: number): Promise<Status> => {
    const status = await untilStatus(
      'the end',
      (now) => now.restores?.open === undefined && isTrue(now, 'Ready'),
    );
    for (const node of nodeNames)
      assert.equal(await stage.node(node).withClient((admin) => admin.dbsize()), keys, node);
    await until('programs on that data', async () => (await seen()).at(-1) === keys);
    assert.deepEqual(
      (await seen()).filter((size) => size !== sizes.today && size !== sizes.backup),
      [],
    );
    await stage
      .node(status.currentPrimary === 'a' ? 'a' : 'b')
      .withClient((admin) => until('a write', () => admin.set('kept', 'again').catch(() => false)));
    return status;
  };
  return { stage, backup, controller, runController, start, untilStatus, endsWith, seen };
}
