import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseRehearsal } from '../../../controller/adapters/hosts/ssh/script-reply.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const check = 'quantshift-equity-check.service';

onShells('rehearsal', (stage) => {
  const ask = async (...args: readonly string[]) => {
    const ended = await stage().run(['rehearsal', group, ...args]);
    assert.equal(verdict(ended), 'done');
    return parseRehearsal(ended.stdout.split('\n'));
  };

  it('tells how each check last went, and what a failed one said', async () => {
    await stage().command('journalctl', '#!/bin/sh\necho Traceback:; echo "  No module named ccxt"\n');
    const went = async (active: string, exit: string) => {
      await stage().unit(check, active, { ExecMainExitTimestampMonotonic: exit });
      return (await ask(check, '--')).checks[0];
    };
    assert.deepEqual((await ask(check, '--')).checks, [{ unit: check, state: 'missing' }]);
    assert.deepEqual(await went('inactive', '0'), { unit: check, state: 'never' });
    assert.deepEqual(await went('activating', '5000000'), { unit: check, state: 'running' });
    assert.equal((await went('inactive', '5000000'))?.state, 'passed');
    const failed = await went('failed', '5000000');
    assert.deepEqual([failed?.state, failed?.log], ['failed', 'Traceback: / No module named ccxt']);
    assert.ok((failed?.endedSeconds ?? -1) >= 0);
  });

  it('of a file or folder tells a hash, and which changes with any file in it', async () => {
    const [file, folder] = ['/opt/bot/requirements.lock', '/opt/bot/src'];
    const hashes = async () => (await ask('--', file, folder)).files;
    assert.deepEqual(await hashes(), { [file]: null, [folder]: null });
    await stage().put(`root${file}`, 'ccxt==4\n');
    await stage().put(`root${folder}/a.py`, 'one');
    await stage().put(`root${folder}/__pycache__/a.pyc`, 'of this host');
    const first = await hashes();
    assert.match(String(first[file]), /^[0-9a-f]{64}$/);
    await stage().put(`root${folder}/__pycache__/a.pyc`, 'of another');
    assert.deepEqual(await hashes(), first);
    await stage().put(`root${folder}/a.py`, 'two');
    assert.notEqual((await hashes())[folder], first[folder]);
  });

  it('gives a Git ref the same hash after Git has packed it', async () => {
    const [git, commit] = ['/opt/bot/.git', 'c0ffee'];
    const hashOf = async (ref: string) => (await ask('--', `${git}/refs/${ref}`)).files[`${git}/refs/${ref}`];
    const packed = `# pack-refs\nbad refs/heads/main2\n${commit} refs/heads/main\n`;
    await stage().put(`root${git}/packed-refs`, packed);
    const [whenPacked, unknown] = [await hashOf('heads/main'), await hashOf('heads/mai')];
    await stage().put(`root${git}/refs/heads/main`, `${commit}\n`);
    assert.deepEqual([whenPacked, unknown], [await hashOf('heads/main'), null]);
    await stage().put(`root${git}/refs/heads/main`, 'pulled\n');
    assert.notEqual(await hashOf('heads/main'), whenPacked);
  });

  it('begins a check and does not wait for it', async () => {
    const oneshot = { Type: 'oneshot', ExecMainExitTimestampMonotonic: '0' };
    await stage().unit(check, 'inactive', { ...oneshot, 'on-start': 'echo 17 >Job' });
    assert.equal(verdict(await stage().run(['check', group, '1', check])), 'done');
    assert.ok((await stage().called()).includes(`systemctl start --no-block -- ${check}`));
    assert.equal((await ask(check, '--')).checks[0]?.state, 'running', 'while it waits for its turn');
    assert.match(verdict(await stage().run(['check', group, '0', check])), /^refused EpochTooOld/);
    // systemd forgets a unit that ended well.
    await stage().unit(check, 'inactive', { ...oneshot, Job: '' });
    assert.equal((await ask(check, '--')).checks[0]?.state, 'passed');
    await stage().unit(check, 'inactive', { ...oneshot, CollectMode: 'inactive-or-failed' });
    assert.match(verdict(await stage().run(['check', group, '1', check])), /^refused NotOneshot/);
  });
});
