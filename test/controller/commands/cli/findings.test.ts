import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFile, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, get } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import type { PageView } from '../../../../controller/serve/page/page-view.ts';
import type { ReportedFinding } from '../../../../crd/status/finding-status.ts';
import type { Examination } from '../../../../reconcilers/doctor/examine.ts';
import { beginsWith, hasWhole } from '../../../support/notice-text.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from './group-stage.ts';

const patiently = { everyMs: 200, timeoutMs: 90_000 };
const keys = (findings: readonly ReportedFinding[] = []): string[] =>
  findings.map(({ reason, subject }) => `${reason} ${subject}`).sort();

async function viewAt(port: number): Promise<PageView> {
  const request = get(`http://127.0.0.1:${port}/events`);
  const [input] = await once(request, 'response');
  try {
    for await (const line of createInterface({ input }).on('error', () => undefined))
      if (line.startsWith('data:')) return JSON.parse(line.slice(5)).view;
    throw new Error('the web UI sent no view');
  } finally {
    request.destroy();
  }
}

test('status, doctor, the web UI, metrics and notifications show the same findings', async (t) => {
  const unitLines =
    '      heartbeat: {postgres: {connectionFrom: {file: FOLDER/database-url}, query: SELECT 1}, staleAfterSeconds: 15, startupSeconds: 5}\n';
  const stage = await GroupStage.start({
    unit: true,
    unitLines,
    spec: '  failover: {mode: Manual}\n  notify: [{afterSeconds: 1, webhook: {urlFrom: {file: FOLDER/sink-url}}}]\n',
  });
  t.after(() => stage.stop());
  const [port, sinkPort, closedPort] = [await freePort(), await freePort(), await freePort()];
  const texts: string[] = [];
  const sink = createServer(async (request, response) => {
    texts.push(((await json(request)) as { data: { text: string } }).data.text);
    response.end();
  }).listen(sinkPort, '127.0.0.1');
  t.after(() => sink.close());
  await writeFile(join(stage.folder, 'sink-url'), `http://127.0.0.1:${sinkPort}/`);
  await writeFile(join(stage.folder, 'database-url'), `postgres://bot@127.0.0.1:${closedPort}/bots`);
  await writeFile(stage.file, (await readFile(stage.file, 'utf8')).replaceAll('FOLDER', stage.folder));
  stage.startController('--http', String(port));
  const expected = [
    'FailoverIsManual group',
    'HeartbeatUnreadable bot.service',
    'NoPersistence a',
    'NoPersistence b',
  ];
  const { findings = [] } = await stage.untilStatus(
    'four findings',
    (status) => keys(status.findings).join() === expected.join(),
    patiently,
  );

  const status = await stage.command('status', '--json');
  assert.deepEqual([status.code, JSON.parse(status.out).findings], [0, findings]);
  const doctor = await stage.command('doctor', '--json');
  const { ailments }: Examination = JSON.parse(doctor.out);
  assert.deepEqual(
    [doctor.code, ailments.map(({ reason, about }) => `${reason} ${about}`).sort()],
    [3, expected],
  );
  const { headlines, problems } = await viewAt(port);
  const textOf = ({ words }: { words: readonly { text: string }[] }) =>
    words.map(({ text }) => text).join('');
  // The worst finding stands in the banner, and is not listed again.
  const worst = findings.find(({ reason }) => reason === 'HeartbeatUnreadable') ?? assert.fail();
  assert.deepEqual(headlines.map(textOf), [`a is primary. ${worst.message}`]);
  assert.deepEqual(
    problems.map(textOf),
    findings.filter((one) => one !== worst).map(({ message }) => message),
  );
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const series = [...metrics.matchAll(/^understudy_finding\{.*reason="(\w+)",subject="([^"]+)"/gm)];
  assert.deepEqual(series.map(([, reason, subject]) => `${reason} ${subject}`).sort(), expected);
  const alertsWith = (message: string) =>
    texts.filter((text) => beginsWith(text, message) && hasWhole(text, message));
  await until(
    'one notification for each',
    async () => findings.every(({ message }) => alertsWith(message).length === 1),
    patiently,
  );

  await t.test('doctor passes with acknowledged warnings, but does not call the group well', async () => {
    await appendFile(
      stage.file,
      `  acknowledge: ${JSON.stringify(findings.map(({ reason }) => ({ reason })))}\n`,
    );
    await stage.untilStatus(
      'the acknowledgement',
      (now) => now.findings?.every((one) => one.acknowledged),
      patiently,
    );
    const { code, out } = await stage.command('doctor');
    assert.equal(code, 0, out);
    assert.match(out, /^stage has findings.*Acknowledged.*NoPersistence \(b\)/s);
  });

  await t.test('the web UI shows a held program as held', async () => {
    await stage.command('hold', 'bot.service');
    const program = async () => (await viewAt(port)).nodes[0]?.programs[0];
    await until('the hold', async () => (await program())?.state === 'held', patiently);
    assert.equal((await program())?.isRight, true);
  });

  await t.test('a real primary at its limits is reported, and is not Ready', async (sub) => {
    const { host, port: redisPort, password } = stage.pair.primary;
    const admin = new Redis({ host, port: redisPort, password });
    sub.after(() => admin.disconnect());
    await admin.config('SET', 'maxclients', '3');
    await admin.config('SET', 'maxmemory', '1');
    await assert.rejects(admin.set('key', 'value'), /OOM/);
    const { conditions } = await stage.untilStatus(
      'both limits',
      (now) => ['OutOfMemory a', 'MaxClientsNear a'].every((key) => keys(now.findings).includes(key)),
      patiently,
    );
    assert.equal(conditions?.find(({ type }) => type === 'Ready')?.reason, 'OutOfMemory');
  });
});

test('a group that the controller cannot connect to has its finding in the web UI and the metrics', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  await rm(join(stage.folder, 'password'));
  const port = await freePort();
  stage.startController('--http', String(port));
  await stage.untilStatus('the finding', ({ findings }) => findings !== undefined, patiently);
  const metrics = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  await until(
    'its series',
    async () => /^understudy_finding.*"Unconnected"/m.test(await metrics()),
    patiently,
  );
  assert.deepEqual(keys((await viewAt(port)).problems), ['Unconnected group']);
});

test('doctor reports on a group whose standby accepts connections and never answers', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  await stage.runController();
  const pid = stage.b.pid ?? assert.fail('no standby');
  process.kill(pid, 'SIGSTOP');
  try {
    const { ailments }: Examination = JSON.parse((await stage.command('doctor', '--json')).out);
    assert.ok(ailments.some(({ reason }) => reason === 'CandidateUnreachable'));
  } finally {
    process.kill(pid, 'SIGCONT');
  }
});
