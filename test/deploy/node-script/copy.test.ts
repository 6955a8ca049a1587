import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chown, readdir, rm, stat, symlink, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { group, type NodeStage, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const folder = `root/var/lib/understudy/${group}/preserved`;

/** Runs a copy, whose first pause lasts until the copy has ended. */
async function runWhole(stage: NodeStage, command: readonly string[]) {
  const state = join(stage.root, 'run/understudy', group, 'copying');
  const usual = (await stage.get('stubs/sleep')) ?? '';
  await stage.command('sleep', `#!/bin/sh\nwhile grep -qx running '${state}'; do /bin/sleep 0.02; done\n`);
  const ended = await stage.run(command);
  await stage.command('sleep', usual);
  return ended;
}

async function copy(stage: NodeStage, epoch: number, keep = 5): Promise<string> {
  // A copy would replace one with the same replication ID.
  const history = randomBytes(4).toString('hex');
  const { stdout } = await runWhole(stage, [
    'copy',
    group,
    String(epoch),
    String(keep),
    '/var/lib/redis/dump.rdb',
    history,
    '0',
  ]);
  const reported = /^copy (\d+) (\/\S+)$/m.exec(stdout);
  assert.ok(reported, stdout);
  return reported[2] ?? '';
}

async function probe(stage: NodeStage): Promise<string> {
  return (await stage.run(['observe', group, 'redis-server.service'])).stdout;
}

onShells('copy', (stage) => {
  const copies = async () =>
    (await readdir(join(stage().folder, folder))).filter((name) => name !== 'index').toSorted();

  it('keeps the data under a dated name, for root only, and tells its size', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const ended = await runWhole(stage(), ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '0']);
    assert.equal(verdict(ended), 'done');
    const path = /^copy 9 (\/var\/lib\/understudy\/quantshift\/preserved\/\d{8}T\d{6}Z-epoch7\.rdb)$/m.exec(
      ended.stdout,
    );
    assert.ok(path, ended.stdout);
    assert.equal(await stage().get(`root${path[1]}`), 'some data');
    assert.equal((await stat(join(stage().root, path[1] ?? ''))).mode & 0o777, 0o600);
    assert.equal((await stat(join(stage().folder, folder))).mode & 0o777, 0o700);
  });

  it('made in the same second has a name of its own', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const made = [await copy(stage(), 7), await copy(stage(), 7), await copy(stage(), 7)];
    assert.equal(new Set(made).size, 3);
    assert.equal((await copies()).length, 3);
  });

  it('deletes no older one, whatever number the command has, and lists them by epoch', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const names = [
      '20990101T000000Z-epoch2.rdb',
      '20200101T000000Z-epoch10.rdb',
      '20200101T000000Z-epoch9.rdb',
    ];
    for (const name of names) await stage().put(`${folder}/${name}`, name);
    const later = new Date('2099-01-01');
    for (const name of names) await utimes(join(stage().folder, folder, name), later, later);
    const made = (await copy(stage(), 10, 1)).split('/').at(-1);
    const listed = (await probe(stage())).matchAll(/^copy .*\/(\S+)$/gm);
    assert.deepEqual(
      [...listed].map(([, name]) => name),
      [made, names[1], names[2], names[0]],
    );
  });

  it('takes away what an aborted copy left', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    await stage().put(`${folder}/20200101T000000Z-epoch1.rdb.part`, 'half');
    await copy(stage(), 7);
    assert.equal((await copies()).length, 1);
  });

  it('that takes long goes on by itself, is seen by every look, and is listed when it is whole', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const gate = join(stage().folder, 'gate');
    await stage().command(
      'cp',
      `#!/bin/sh\nwhile [ ! -e ${gate} ]; do /bin/sleep 0.02; done\nexec /bin/cp "$@"\n`,
    );
    const command = ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1b2', '17'];
    const begun = await stage().run(command);
    assert.equal(verdict(begun), 'done');
    assert.match(begun.stdout, /^copying running$/m);
    assert.match(await probe(stage()), /^copying running$/m);
    assert.match(verdict(await stage().run(command)), /^refused HostBusy /);
    // Other commands do not wait for it.
    assert.equal(verdict(await stage().run(['stop', group, '7', 'bot.service'])), 'done');
    await stage().put('gate', '');
    const listed = await until(
      'it is listed',
      async () => /^copy .*$/m.exec(await probe(stage())) ?? undefined,
    );
    assert.match(
      listed[0],
      /^copy 9 7 a1b2 17 \S+Z \/var\/lib\/understudy\/quantshift\/preserved\/\S+-epoch7\.rdb$/,
    );
    await until('it is over', async () => !(await probe(stage())).includes('copying'));
  });

  it('whose processes were killed is not seen as running', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    await copy(stage(), 7);
    await stage().put(`root/run/understudy/${group}/copying`, 'running\n');
    assert.doesNotMatch(await probe(stage()), /^copying/m);
  });

  it('that fails in the background says why, until the next one begins', async () => {
    await stage().useReal('sleep');
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    await stage().command('cp', '#!/bin/sh\nexit 1\n');
    const command = ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1b2', '17'];
    assert.match(verdict(await stage().run(command)), /^refused PreserveImpossible the copy to /);
    assert.match(await probe(stage()), /^copying failed the copy to /m);
    await stage().command('cp', '#!/bin/sh\nexec /bin/cp "$@"\n');
    assert.equal(verdict(await runWhole(stage(), command)), 'done');
    assert.doesNotMatch(await probe(stage()), /^copying/m);
  });

  it('takes the place of older ones of the same history alone', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const made: (string | undefined)[] = [];
    for (const history of ['a1', 'b2', 'b2', 'b2']) {
      await stage().run(['copy', group, '7', '2', '/var/lib/redis/dump.rdb', history, '17']);
      // On a busy machine it may take longer than the command waits.
      const listed = await until('it is over', async () => {
        const seen = await probe(stage());
        return !seen.includes('copying') && seen;
      });
      made.push(/^copy .*\/(\S+)$/m.exec(listed)?.[1]);
    }
    assert.deepEqual(await copies(), [made[0], made[3]].toSorted());
  });

  it('is listed among the 40 newest or the 10 oldest, and otherwise only counted', async () => {
    const epochs = Array.from({ length: 70 }, (_, at) => 70 - at);
    const nameOf = (epoch: number) => `20260101T000000Z-epoch${epoch}.rdb`;
    for (const epoch of epochs.slice(1)) await stage().put(`${folder}/${nameOf(epoch)}`, 'data');
    const lines = epochs.map((epoch) => `4 ${epoch} id${epoch} 0 2026-01-01T00:00:00Z ${nameOf(epoch)}\n`);
    await stage().put(`${folder}/index`, lines.join(''));
    const seen = await probe(stage());
    assert.deepEqual(
      [...seen.matchAll(/^copy 4 (\d+) /gm)].map(([, epoch]) => Number(epoch)),
      [...epochs.slice(1, 41), ...epochs.slice(-10)],
    );
    assert.match(seen, /^unlisted-copies 19$/m);
  });

  it('is removed with its index entry, but not during a copy, and nothing else is', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const [first, second] = [await copy(stage(), 7), await copy(stage(), 8)];
    const remove = async (path: string) => verdict(await stage().run(['remove-copy', group, path]));
    for (const other of ['/var/lib/redis/dump.rdb', `${folder.slice('root'.length)}/index`])
      assert.match(await remove(other), /^refused NoSuchCopy /);
    await until('the end of the copy', async () => (await remove(first)) === 'done');
    assert.deepEqual(await copies(), [second.split('/').at(-1)]);
    assert.match((await stage().get(`${folder}/index`)) ?? '', /^9 8 .*-epoch8\.rdb\n$/);
    assert.equal(await remove(second), 'done');
    assert.match(await probe(stage()), /^copies$/m);

    const gate = join(stage().folder, 'gate');
    await stage().command(
      'cp',
      `#!/bin/sh\nwhile [ ! -e ${gate} ]; do /bin/sleep 0.02; done\nexec /bin/cp "$@"\n`,
    );
    await stage().run(['copy', group, '8', '3', '/var/lib/redis/dump.rdb', 'a1b2', '17']);
    assert.match(await remove(first), /^refused HostBusy /);
    await stage().put('gate', '');
    await until('the end of the copy', async () => !(await probe(stage())).includes('copying'));
  });

  const skip = process.getuid?.() !== 0 && 'only root can give files away';
  it('is made of nothing that the owner of the data folder does not own', { skip }, async () => {
    await stage().put('root/etc/secret', 'of root');
    await stage().put('root/var/lib/redis/other', '');
    const data = join(stage().root, 'var/lib/redis');
    await chown(data, 65534, 65534);
    await symlink(join(stage().root, 'etc/secret'), join(data, 'dump.rdb'));
    const command = ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '0'];
    assert.match(verdict(await runWhole(stage(), command)), /^refused PreserveImpossible /);
    assert.deepEqual(await copies(), []);
    await rm(join(data, 'dump.rdb'));
    await stage().put('root/var/lib/redis/dump.rdb', 'their own');
    await chown(join(data, 'dump.rdb'), 65534, 65534);
    assert.equal(verdict(await stage().run(command)), 'done');
  });

  it('is not held up by a FIFO in place of the data, nor by one that comes when the copy begins', async () => {
    await stage().useReal('sleep');
    await stage().put('root/var/lib/redis/other', '');
    const fifo = join(stage().root, 'var/lib/redis/dump.rdb');
    const command = ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '17'];
    execFileSync('mkfifo', [fifo]);
    assert.match(verdict(await stage().run(command)), /^refused PreserveImpossible there is no file /);
    await rm(fifo);
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    // The size check swaps the file for a FIFO. The time limit of ten minutes expires at once.
    const swap = `rm -f '${fifo}'; mkfifo '${fifo}'`;
    await stage().command(
      'stat',
      `#!/bin/sh\n/usr/bin/stat "$@"\ncase "$*" in "-c %s ${fifo}") ${swap} ;; esac\n`,
    );
    await stage().command(
      'timeout',
      '#!/bin/sh\n[ "$1" != 600 ] || { shift; set -- 0.1 "$@"; }\nexec /usr/bin/timeout "$@"\n',
    );
    await stage().run(command);
    await until('the copy is given up', async () =>
      /^copying failed the copy to /m.test(await probe(stage())),
    );
    assert.deepEqual(await copies(), []);
  });

  it('is refused when there is no such file', async () => {
    const ended = await runWhole(stage(), ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '0']);
    assert.match(verdict(ended), /^refused PreserveImpossible there is no file /);
  });

  it('is refused when there is no room, and says so', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    const real = '#!/bin/sh\ncase $1 in -f) echo 2 4 ;; *) exec /usr/bin/stat "$@" ;; esac\n';
    await stage().command('stat', real);
    const ended = await runWhole(stage(), ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '0']);
    assert.match(verdict(ended), /^refused PreserveImpossible .* 8 bytes free, the copy takes 9$/);
    assert.deepEqual(await copies(), []);
  });

  it('that fails leaves nothing behind', async () => {
    await stage().put('root/var/lib/redis/dump.rdb', 'some data');
    await stage().command('cp', '#!/bin/sh\nfor last; do :; done; echo half >"$last"; exit 1\n');
    const ended = await runWhole(stage(), ['copy', group, '7', '3', '/var/lib/redis/dump.rdb', 'a1', '0']);
    assert.match(verdict(ended), /^refused PreserveImpossible /);
    assert.deepEqual(await copies(), []);
  });
});
