import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { until } from '../support/redis/until.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { codeBlocks } from './code-blocks.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/programs.md'), 'utf8');
const blocks = codeBlocks('programs.md');

const group = `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: {name: quantshift}
spec:
  primary: ct100
  ssh: {privateKeyFrom: {file: /k}, knownHostsFrom: {file: /h}}
  nodes:
    - {name: ct100, redis: {host: a}, ssh: {host: a, user: root}}
    - {name: ct101, redis: {host: b}, ssh: {host: b, user: root}}
`;

test('every YAML block of docs/programs.md is a valid part of a group', () => {
  const all = blocks('yaml');
  assert.equal(all.length, 4);
  for (const block of all) {
    const parsed = parseFailoverGroup(`${group}${block.replace(/^/gm, '  ')}`, 'group.yaml');
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});

test('every source in the table of docs/programs.md is one', () => {
  const sources = [...page.matchAll(/^\| `((?:redis|file|http): \{.*?\})` \|/gm)].map(([, text]) => text);
  assert.equal(sources.length, 3);
  for (const source of sources) {
    const units = `  units:\n    - name: bot.service\n      heartbeat: {${source}}\n`;
    const parsed = parseFailoverGroup(group + units, 'group.yaml');
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});

/** How a line of the table is run; the other languages are not on every machine. */
const runners: Readonly<Record<string, (line: string) => readonly [string, ...string[]]>> = {
  Python: (line) => ['python3', '-c', `import os\n${line}`],
  'Node.js': (line) => [process.execPath, '-e', line],
  shell: (line) => ['sh', '-c', line],
};

for (const [language, command] of Object.entries(runners))
  test(`the line for ${language} waits at a shut gate, passes when it opens, and does nothing without one`, async (t) => {
    const line = page
      .split('\n')
      .find((row) => row.startsWith(`| ${language} |`))
      ?.split('`')[1];
    assert.ok(line);
    const folder = temporaryFolder(t);
    const gate = join(folder, 'gate');
    execFileSync('mkfifo', [gate]);
    const [program, ...args] = command(line);
    const { UNDERSTUDY_GATE: _none, ...env } = process.env;
    assert.equal((await once(spawn(program, args, { env }), 'exit'))[0], 0);
    const child = spawn(program, args, { env: { ...env, UNDERSTUDY_GATE: gate } });
    const ended = once(child, 'exit');
    const waits = () => readFileSync(`/proc/${child.pid}/wchan`, 'utf8').includes('wait_for_partner');
    // A shell has cat wait for it.
    if (language !== 'shell') await until('it waits', async () => waits());
    assert.equal(child.exitCode, null);
    writeFileSync(join(folder, 'open'), '2\n');
    const old = join(folder, 'was');
    execFileSync('ln', [gate, old]);
    renameSync(join(folder, 'open'), gate);
    await until('it has passed', async () => {
      execFileSync('sh', ['-c', 'echo open 1<>"$1"', 'sh', old]);
      return child.exitCode !== null;
    });
    assert.equal((await ended)[0], 0);
  });
