import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, chmod, chown, readFile, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ControllerProcess, mainFile } from '../../../support/controller/controller-process.ts';
import { GroupStage } from '../../commands/cli/group-stage.ts';

const [service, reader] = [65_534, 65_533];

function whySkipped(): string | false {
  try {
    execFileSync('test', ['-r', mainFile, '-a', '-x', process.execPath], { uid: service, gid: service });
    return false;
  } catch {
    return 'needs root, and a checkout that other users can read';
  }
}

describe('with a controller that runs as another user', { skip: whySkipped() }, () => {
  let stage: GroupStage;
  let controller: ControllerProcess;
  const sink = createServer((_request, response) => response.end('thanks'));

  function runAs(uid: number, ...args: readonly string[]): ControllerProcess {
    const env = { PATH: process.env.PATH, HOME: stage.folder };
    return new ControllerProcess(['--file', stage.file, ...args], {
      spawn: { uid, gid: uid, env, cwd: '/' },
    });
  }
  const json = async (...args: readonly string[]) => JSON.parse((await stage.command(...args, '--json')).out);

  before(async () => {
    stage = await GroupStage.start();
    const { folder } = stage;
    await once(sink.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(sink.address() as AddressInfo).port}/`;
    await writeFile(join(folder, 'public'), url, { mode: 0o644 });
    await writeFile(join(folder, 'private'), url, { mode: 0o600 });
    const sinks = ['public', 'private'].map(
      (name) => `{name: ${name}, webhook: {urlFrom: {file: ${folder}/${name}}}}`,
    );
    await appendFile(
      stage.file,
      `  paused: true\n  notify: [${sinks}]\n  backup: {to: {directory: ${folder}/backups}}\n`,
    );
    for (const path of [folder, join(folder, 'password')]) await chown(path, service, service);
    await chmod(folder, 0o755);
    controller = runAs(service, 'run');
    await stage.untilStatus('the first status', ({ conditions }) => conditions !== undefined, {
      timeoutMs: 120_000,
    });
  });
  after(async () => {
    await controller.kill();
    sink.close();
    await stage.stop();
  });

  it("concurrent commands on a paused group use the controller's rights, and leave nothing behind", async () => {
    const spec = await readFile(stage.file, 'utf8');
    const results = await Promise.all([json('doctor'), json('notify', 'test'), json('backup')]);
    const [doctor, notify, backup] = results;
    assert.deepEqual(
      results.map(({ runBy }) => runBy),
      Array(3).fill('controller'),
      JSON.stringify(results),
    );
    assert.match(JSON.stringify(doctor.ailments), /private cannot be read \(EACCES\)/);
    assert.equal(notify.sinks[0].detail, '200 thanks');
    assert.match(notify.sinks[1].problem, /EACCES/);
    assert.equal((await stat(backup.place)).uid, service);
    await stage.untilStatus('the results to be removed', ({ tasks }) => tasks === undefined);
    assert.equal(await readFile(stage.file, 'utf8'), spec);
  });

  it("an error in the controller keeps the command's exit code", async () => {
    const { exitCode, reason } = await json('notify', 'test', '--sink', 'typo');
    assert.deepEqual([exitCode, reason], [2, 'BadUsage']);
  });

  it('backup --to writes as the caller', async () => {
    const { place, runBy } = await json('backup', '--to', join(stage.folder, 'mine'));
    assert.deepEqual([(await stat(place)).uid, runBy], [0, 'command']);
  });

  it('a caller who may only read does the work itself, and is told so', async () => {
    const { out, err } = await runAs(reader, 'notify', 'test', '--sink', 'public').ended;
    assert.match(err, /cannot be asked.*your permissions and network/);
    assert.match(out, /public: works/);
  });

  it('once the controller is stopped, root does the work itself', async () => {
    await controller.stop();
    const { code, err } = await stage.command('notify', 'test');
    assert.match(err, /No controller is running.*your permissions and network/);
    assert.equal(code, 0);
  });
});
