/** The values of the write fence stand in one TypeScript file and one shell file. All other code uses their names. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { fenceNamed, fenceValues } from '../../reconcilers/facts/closed-to-writes.ts';

const root = join(import.meta.dirname, '..', '..');
const typeScriptTable = 'reconcilers/facts/closed-to-writes.ts';
const shellTable = 'deploy/node/start/fence.sh';
/** A pod has only the chart's own scripts. The second file is generated from the first. */
const podScripts = ['deploy/helm/understudy-redis/files/start.sh', 'deploy/kubernetes/statefulset/start.sh'];

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

const sources = ['controller', 'crd', 'deploy', 'reconcilers']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
  .filter((entry) => entry.isFile() && /^[^.]+(\.(ts|sh|awk))?$/.test(entry.name))
  .map((entry) => relative(root, join(entry.parentPath, entry.name)));

/** 0, 1 and 1000 have many meanings, so they count only beside the setting or a variable that holds it. */
const bareValues = [
  /(?<![\w.])100[12](?![\w.])/,
  /(?:min-replicas-to-write|fenceSetting)['"\]\s:,=!<>?]+\d/,
  /(?:\bfence|set_fence|minReplicas)"?\s*(?:[:=!<>]+|-(?:eq|ne|lt|le|gt|ge))\s*['"]?[1-9]/,
  /(?:\bfence=|set_fence |"\$fence" !?= )\d/,
  /(?:required|configured)Replicas\(\w+\) [=!<>]+ \d/,
];
const hasBareValue = (line: string): boolean => bareValues.some((pattern) => pattern.test(line));

test('the search finds a bare value in TypeScript, in shell and in a comment', () => {
  for (const line of [
    "setConfig({ 'min-replicas-to-write': '0' })",
    "settings[fenceSetting] === '1'",
    'requiredReplicas(view) >= 1000',
    'record.minReplicas === 1000',
    'set_fence 0',
    '[ "$fence" != 0 ] || return',
    '[ "$value" = 1002 ]',
    '# Since min-replicas-to-write 1000',
  ])
    assert.ok(hasBareValue(line), line);
});

test('no other source file has a value of the write fence as a number', () => {
  assert.ok([typeScriptTable, shellTable, 'deploy/understudy-node'].every((path) => sources.includes(path)));
  const found = sources
    .filter((path) => ![typeScriptTable, shellTable, ...podScripts].includes(path))
    .flatMap((path) =>
      read(path)
        .split('\n')
        .flatMap((line, index) => (hasBareValue(line) ? [`${path}:${index + 1}: ${line.trim()}`] : [])),
    );
  assert.deepEqual(found, [], `Use the names of ${typeScriptTable} or ${shellTable}.`);
});

test('the node script has the same names and values as the controller', () => {
  const variables = execFileSync('/bin/sh', ['-c', `. ./${shellTable}; set`], {
    cwd: root,
    env: {},
    encoding: 'utf8',
  });
  const table = variables.split('\n').flatMap((line) => {
    const [, name = '', value] = /^([a-z]\w*)='?(\d+)'?$/.exec(line) ?? [];
    const asInTypeScript = name.replace(/^fence_/, '').replace(/_(.)/g, (_, letter) => letter.toUpperCase());
    return value === undefined ? [] : [[asInTypeScript, value]];
  });
  assert.deepEqual(Object.fromEntries(table), fenceValues);
});

test('a pod starts fenced', () => {
  for (const path of podScripts) {
    const values = [...read(path).matchAll(/min-replicas-to-write (\S+)/g)].map(([, value]) => value);
    assert.deepEqual(values.map(fenceNamed), ['fenced'], path);
  }
});
