import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Condition, Status } from '../../../../crd/status.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { GroupStage } from './group-stage.ts';

const alive = ({ conditions }: Status): Condition | undefined =>
  conditions?.find(({ type }) => type === 'ProgramsAlive');
/** A program counts as hung after 15 s. */
const patience = { timeoutMs: 40_000 };
const limits = 'staleAfterSeconds: 15, startupSeconds: 0';

test('a program that hangs is noticed by its heartbeat, and restarted where it is', async (t) => {
  const folder = temporaryFolder(t);
  const [script, pid, sign] = ['bot.sh', 'pid', 'alive'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  await writeFile(script, `echo $$ >${pid}\nwhile :; do : >${sign}; sleep 1; done\n`);
  const stage = await GroupStage.start({
    unit: true,
    program: `/bin/sh ${script}`,
    unitLines: `      heartbeat: { file: { path: ${sign} }, ${limits} }\n`,
  });
  t.after(() => stage.stop());
  await stage.runController();
  await stage.untilStatus(
    'the program to give signs of life',
    ({ heartbeats = [] }) => heartbeats.length === 1,
  );

  const first = Number(await readFile(pid, 'utf8'));
  process.kill(first, 'SIGSTOP');
  const { hungUnits } = await stage.untilStatus(
    'the restart',
    (status) => status.hungUnits?.[0]?.restarts === 1,
    patience,
  );
  assert.equal(hungUnits?.[0]?.name, 'bot.service');
  await stage.untilStatus('signs of life again', (status) => alive(status)?.status === 'True');
  assert.notEqual(Number(await readFile(pid, 'utf8')), first);
  assert.equal((await stage.status()).currentPrimary, 'a');
});

test('a database that is away says nothing about the programs, and moves nothing', async (t) => {
  const server = await PostgresServer.start();
  t.after(() => server.stop());
  const folder = temporaryFolder(t);
  const url = join(folder, 'url');
  await writeFile(url, `${server.url}\n`, { mode: 0o600 });
  const source = `postgres: { connectionFrom: { file: ${url} }, query: "SELECT 1" }`;
  const stage = await GroupStage.start({
    unit: true,
    unitLines: `      heartbeat: { ${source}, ${limits} }\n`,
  });
  t.after(() => stage.stop());
  await stage.runController();
  await stage.untilStatus('the database to answer', (status) => alive(status)?.status === 'True');
  await server.halt();
  const away = await stage.untilStatus(
    'the doubt',
    (status) => alive(status)?.status === 'Unknown',
    patience,
  );
  assert.match(
    alive(away)?.message ?? '',
    /^It is not known whether bot\.service works, and nothing is done/,
  );
  assert.equal(away.conditions?.find(({ type }) => type === 'Ready')?.status, 'True');
  const { out } = await stage.command('status', '--verbose');
  assert.match(out, /The heartbeats cannot be checked now \(ProgramsAlive: HeartbeatUnreadable\)/);
  await server.launch();
  const back = await stage.untilStatus(
    'the database to be back',
    (status) => alive(status)?.status === 'True',
  );
  assert.equal(back.hungUnits, undefined);
});
