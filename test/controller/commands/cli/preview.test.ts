import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { changeRequest } from '../../../../controller/adapters/stores/file/request-files.ts';
import { asIfApplied } from '../../../../controller/commands/access/proposed-group.ts';
import { holdAnnotation, retryLoginsAnnotation } from '../../../../crd/annotations.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { jsonOf } from '../access/synced-group.ts';
import { GroupStage } from './group-stage.ts';
import { groupView } from './view-fixture.ts';

test('preview compares a changed file with the running group', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  await stage.runController();
  await stage.untilStatus('a ready standby', (status) => isTrue(status, 'FailoverReady'));
  const live = await readFile(stage.file, 'utf8');
  const moved = live.replace('primary: a', 'primary: b');
  const folder = join(stage.folder, 'proposed');
  await mkdir(folder);
  const run = (path: string, code: number) =>
    jsonOf(['preview', path, '--file', stage.file, '--fail-on-disruption'], [code]);
  const groupsOf = async (text: string, code: number) => {
    await writeFile(join(folder, 'group.yaml'), text);
    return (await run(folder, code)).groups;
  };

  await t.test('a comment or a spelled-out default is no change', async () => {
    assert.partialDeepStrictEqual(await groupsOf(`${live}  paused: false # why\n`, 0), [
      { change: 'unchanged' },
    ]);
  });

  await t.test("a command's annotation is shown only if the file sets it too", async () => {
    const time = new Date().toISOString();
    await changeRequest(stage.file, retryLoginsAnnotation, () => time);
    for (const text of [live, moved]) {
      await writeFile(join(folder, 'group.yaml'), text);
      assert.doesNotMatch((await stage.command('preview', folder)).out, /annotations/);
    }
    await changeRequest(stage.file, holdAnnotation, () => 'other.service');
    const held = live.replace('metadata:', `metadata:\n  annotations: { ${holdAnnotation}: bot.service }`);
    assert.match(JSON.stringify(await groupsOf(held, 3)), /hold would be [^ ]*bot.service, other.service/);
    await changeRequest(stage.file, holdAnnotation, () => '');
  });

  await t.test('a move fails only with the flag, and is not made', async () => {
    assert.partialDeepStrictEqual(await groupsOf(moved, 3), [
      { probed: true, movesPrimary: true, stopsPrograms: true },
    ]);
    const { code, out } = await stage.command('preview', folder);
    assert.equal(code, 0);
    assert.match(
      out,
      /Moves the primary: yes.*spec\.primary: "a" -> "b".*bot\.service would stop on a.*Planned actions/s,
    );
    assert.equal(await readFile(stage.file, 'utf8'), live);
    assert.equal((await stage.status()).currentPrimary, 'a');
  });

  await t.test('hosts and secrets that only the file names are not used', async (sub) => {
    let connections = 0;
    const server = createServer((socket) => {
      connections += 1;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    sub.after(() => server.close());
    await once(server, 'listening');
    const elsewhere = live.replace(/port: \d+/, `port: ${(server.address() as AddressInfo).port}`);
    assert.partialDeepStrictEqual(await groupsOf(elsewhere, 3), [
      { probed: false, disruptions: [{ kind: 'primary' }] },
    ]);
    const stranger = elsewhere.replace('name: stage', 'name: other');
    assert.partialDeepStrictEqual(await groupsOf(stranger, 3), [{ change: 'renamed' }, { change: 'absent' }]);
    assert.partialDeepStrictEqual(await groupsOf(stranger.replace(`port: ${stage.b.port}`, 'port: 1'), 3), [
      { change: 'new' },
    ]);
    assert.equal(connections, 0);
    assert.partialDeepStrictEqual(
      await groupsOf(live.replace(stage.passwordFile, join(folder, 'missing')), 0),
      [{ probed: true }],
    );
  });

  await t.test('a secret in a setting is masked', async () => {
    const groups = await groupsOf(
      live.replace('    auth:', '    config: { tls-key-file-pass: hunter }\n    auth:'),
      0,
    );
    assert.partialDeepStrictEqual(groups, [{ fields: [{ to: '[redacted]' }] }]);
    assert.doesNotMatch(JSON.stringify(groups) + (await stage.command('preview', folder)).out, /hunter/);
  });

  await t.test('an invalid file, a link and the file in force are bad input', async () => {
    await groupsOf(live.replace('primary: a', 'primary: c'), 2);
    await symlink(stage.passwordFile, join(folder, 'link'));
    assert.match(String((await run(join(folder, 'link'), 2)).message), /is a link/);
    assert.match(String((await run(stage.file, 2)).message), /compared with itself/);
  });

  await t.test('without a controller, the record answers', async () => {
    await stage.endController();
    assert.partialDeepStrictEqual(await groupsOf(moved, 3), [
      { probed: false, movesPrimary: true, stopsPrograms: true },
    ]);
  });
});

test('in a cluster, an omitted hold or pause stays unless a manifest has set it', () => {
  const { group } = groupView().document;
  const annotations = { [holdAnnotation]: 'equity.service' };
  const fieldsV1 = {
    'f:spec': { 'f:paused': {} },
    'f:metadata': { 'f:annotations': { [`f:${holdAnnotation}`]: {} } },
  };
  const after = (more: object) => {
    const live = {
      ...group,
      metadata: { ...group.metadata, annotations, ...more },
      spec: { ...group.spec, paused: true },
    };
    const { spec, metadata } = asIfApplied(live, { group, written: {} });
    return [spec.paused, metadata.annotations?.[holdAnnotation]];
  };
  assert.deepEqual(after({ managedFields: [{ operation: 'Update', fieldsV1 }] }), [true, 'equity.service']);
  assert.deepEqual(after({ managedFields: [{ operation: 'Apply', fieldsV1 }] }), [false, undefined]);
  const last = JSON.stringify({ metadata: { annotations }, spec: { paused: true } });
  assert.deepEqual(
    after({ annotations: { ...annotations, 'kubectl.kubernetes.io/last-applied-configuration': last } }),
    [false, undefined],
  );
});
