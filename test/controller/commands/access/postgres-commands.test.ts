import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { groupManifest } from '../../../support/redis/group-manifest.ts';
import { DatabaseStage, inDatabase, postgresForFile } from '../../adapters/stores/postgres/database-stage.ts';
import { group } from '../../conformance/store.suite.ts';
import { commandTable } from './command-table.ts';
import { jsonOf, syncedGroup } from './synced-group.ts';

const servers = postgresForFile('PgBouncer');

test('every command works on a group in a database that is applied every second', async (t) => {
  const synced = await syncedGroup(t, inDatabase(servers));
  for (const [name, row] of Object.entries(commandTable))
    await t.test(`${name} works`, (sub) => row(synced, sub));
});

async function emptyDatabase(t: TestContext) {
  const stage = await DatabaseStage.raise(servers());
  t.after(() => stage.dispose());
  const folder = join(stage.folder, 'groups');
  await mkdir(folder);
  const run = (line: string, codes?: number[]) =>
    jsonOf([...line.split(' '), '--database-from', stage.file], codes);
  const save = (name: string, spec: object, head = '') =>
    writeFile(join(folder, `${name}.yaml`), head + stringify(groupManifest(name, spec)));
  return {
    stage,
    run,
    save,
    apply: (more = '', codes?: number[]) => run(`apply -f ${folder}${more}`, codes),
  };
}

test('apply creates a group, and applying it again writes nothing', async (t) => {
  const { stage, run, save, apply } = await emptyDatabase(t);
  await save('one', group('one').spec, '# our policy\n');
  assert.deepEqual((await apply(' --dry-run')).groups, [{ name: 'one', change: 'created' }]);
  assert.match(String((await run('status', [2])).message), /has no group/);
  assert.deepEqual((await apply()).groups, [{ name: 'one', change: 'created' }]);
  const rows = () => stage.sql('SELECT * FROM understudy_state ORDER BY kind');
  const before = await rows();
  assert.deepEqual((await apply()).groups, [{ name: 'one', change: 'unchanged' }]);
  assert.deepEqual(await rows(), before);
  await save('one', group('one', 'b').spec, '# our policy\n');
  assert.deepEqual((await apply()).groups, [{ name: 'one', change: 'configured' }]);
  assert.match(String((await run('export')).yaml), /^# our policy\n.*primary: b/s);
});

test('a resume of an applied group warns of the next apply, not of Git', async (t) => {
  const { run, save, apply } = await emptyDatabase(t);
  await save('one', { ...group('one').spec, paused: true });
  await apply();
  const err = String((await run('resume')).stderr);
  assert.match(
    err,
    /the next understudy apply undoes this change. To keep it, set spec.paused to false in that file/,
  );
  assert.doesNotMatch(err, /Git/);
});

test('apply takes an ambiguous time zone', async (t) => {
  const { save, apply } = await emptyDatabase(t);
  await save('one', { ...group('one').spec, drill: { schedule: '0 6 * * *', timeZone: 'EST' } });
  assert.deepEqual((await apply()).groups, [{ name: 'one', change: 'created' }]);
});

const elsewhere = [3, 4].map((port, at) => ({ name: 'ab'[at], redis: { host: '127.0.0.1', port } }));
const refused = {
  'an invalid spec': [{ primary: 'c' }, /two\.yaml:\d+.*spec\.primary/],
  'a Kubernetes Secret': [
    { redis: { auth: { passwordFrom: { secret: { name: 'redis', key: 'password' } } } } },
    /passwordFrom\.secret needs Kubernetes/,
  ],
  'a lease that is shorter than an election': [
    {
      nodes: elsewhere.map((node) => ({ ...node, ssh: { host: node.name, user: 'root' } })),
      ssh: { privateKeyFrom: { file: '/key' }, knownHostsFrom: { file: '/known-hosts' } },
      units: [{ name: 'bot.service' }],
      failover: { leaseSeconds: 5 },
    },
    /leaseSeconds is 5, so the programs would stop/,
  ],
  'such a lease without programs': [
    {
      nodes: elsewhere.map((node) => ({ ...node, ssh: { host: node.name, user: 'root' } })),
      ssh: { privateKeyFrom: { file: '/key' }, knownHostsFrom: { file: '/known-hosts' } },
      failover: { lease: 'Always', leaseSeconds: 5 },
    },
    /leaseSeconds is 5, so writes would stop/,
  ],
  'a local host': [
    { nodes: elsewhere.map((node) => ({ ...node, local: { directory: `/${node.name}` } })) },
    /nodes\[0\]\.local/,
  ],
  'the servers of another group': [group('one').spec, /have a Redis in common/],
} as const;

for (const [what, [fields, message]] of Object.entries(refused))
  test(`apply stores nothing of a folder in which one file has ${what}`, async (t) => {
    const { run, save, apply } = await emptyDatabase(t);
    await save('one', group('one').spec);
    await save('two', { primary: 'a', nodes: elsewhere, ...fields });
    assert.match(String((await apply('', [2])).message), message);
    assert.match(String((await run('export', [2])).message), /has no group/);
  });
