import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { CrashStage, nodeNames } from '../../checkers/crash-points/crash-stage.ts';
import { readStatus } from '../../checkers/crash-points/end-state.ts';
import { backUp } from '../../checkers/crash-points/requests.ts';
import { until } from '../../support/redis/until.ts';

const main = join(import.meta.dirname, '../../../controller/main.ts');

/** The number of keys identifies each data set. */
export const sizes = { snapshot: 100, backup: 600, today: 1000 } as const;

/** Records how many keys its node has when it starts. */
const program = ({ ports, password }: CrashStage): string => `
[ "$2" = a ] && port=${ports.a} || port=${ports.b}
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
  const children: ChildProcess[] = [];
  context.after(async () => {
    for (const child of children) child.kill('SIGKILL');
    await stage.strike();
  });
  const start = (...args: readonly string[]) => {
    const prefix = args[0] === 'run' ? controllerPrefix : [];
    const child = spawn('env', [...prefix, process.execPath, main, '--file', stage.groupFile, ...args], {
      env: { ...process.env, ...env },
    });
    children.push(child);
    const ended = Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
    return { child, ended: ended.then(([[code], out, err]) => ({ code: code as number | null, out, err })) };
  };
  const grow = (keys: number) =>
    stage.admin('a', async (admin) => {
      await admin.eval("for i = 2, ARGV[1] do redis.call('set', 'key:' .. i, i) end", 0, keys);
      await admin.wait(1, 30_000);
    });
  const untilStatus = (what: string, isMet: (status: Status) => boolean): Promise<Status> =>
    until(what, () => readStatus(stage).then((status) => isMet(status) && status), {
      everyMs: 10,
      timeoutMs: 90_000,
    });
  const seen = async (): Promise<number[]> =>
    ((await readFile(join(stage.folder, 'seen'), 'utf8').catch(() => '')).match(/\d+/g) ?? []).map(Number);

  await writeFile(join(stage.folder, 'bot.sh'), program(stage));
  await grow(sizes.snapshot);
  for (const node of nodeNames)
    await stage.admin(node, async (admin) => {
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
      assert.equal(await stage.admin(node, (admin) => admin.dbsize()), keys, node);
    await until('programs on that data', async () => (await seen()).at(-1) === keys);
    assert.deepEqual(
      (await seen()).filter((size) => size !== sizes.today && size !== sizes.backup),
      [],
    );
    await stage.admin(status.currentPrimary === 'a' ? 'a' : 'b', (admin) =>
      until('a write', () => admin.set('kept', 'again').catch(() => false)),
    );
    return status;
  };
  return { stage, backup, controller, runController, start, untilStatus, endsWith, seen };
}
