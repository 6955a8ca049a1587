import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, chown, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { openFileGroup } from '../../../../controller/commands/access/file/file-access.ts';
import { holdAnnotation } from '../../../../crd/annotations.ts';
import { until } from '../../../support/redis/until.ts';
import { checkout } from '../../adapters/stores/file/checkout.ts';

const uid = 61_234;
const source = (name: string): string =>
  JSON.stringify(import.meta.resolve(`../../../../controller/adapters/stores/file/${name}.ts`));

/** The store under a user without a home, like systemd's DynamicUser. It prints the annotations at each change. */
const program = `
  import { claimPath } from ${source('exclusive')};
  import { FileStore } from ${source('file-store')};
  process.setgroups([]); process.setgid(${uid}); process.setuid(${uid});
  const [, folder, stateDir] = process.argv;
  const store = new FileStore(folder, await claimPath(folder, stateDir));
  await store.start(() => console.log(store.get('one').group.metadata.annotations));
  console.log((await store.writeStatus('one', { epoch: 7 }, '')).kind);`;

function service(...args: string[]) {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program, ...args]);
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => {
      output += data;
    });
  return {
    prints: (pattern: RegExp) => until(String(pattern), async () => pattern.test(output)),
    [Symbol.asyncDispose]: async (): Promise<void> => {
      child.kill();
      await closed;
    },
  };
}

const asRoot = { skip: process.getuid?.() !== 0 && 'needs root' };

test(
  'a read-only folder needs --state-dir, which root then finds without the flag',
  asRoot,
  async (context) => {
    const { root, folder, publish } = await checkout(context);
    const stateDir = join(root, 'state');
    await chmod(root, 0o755);
    await mkdir(stateDir, 0o700);
    await chown(stateDir, uid, uid);
    await using refused = service(folder);
    await refused.prints(/is not writable \(EACCES\).*--state-dir/);
    await using running = service(folder, stateDir);
    await running.prints(/^done/);
    await publish('second');
    const access = await openFileGroup({ file: folder });
    context.after(() => access.close());
    assert.equal((await access.record()).status.epoch, 7);
    assert.ok(await access.isControllerRunning());
    process.umask(0o077);
    await access.request(holdAnnotation, () => 'bot.service');
    await running.prints(/bot\.service/);
  },
);
