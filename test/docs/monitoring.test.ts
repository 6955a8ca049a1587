import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { noticeKinds } from '../../crd/spec/notify-spec.ts';
import { serviceSchemas } from '../controller/adapters/notify/service-schemas.ts';
import { codeBlocks } from './code-blocks.ts';

// Its shell blocks run on real hosts: test/e2e/lab/controller-service.lab.ts.
const root = join(import.meta.dirname, '../..');
const page = readFileSync(join(root, 'docs/monitoring.md'), 'utf8');
const blocks = (language: string): string[] =>
  ['monitoring.md', 'reference/notifications.md'].flatMap((name) => codeBlocks(name)(language));

const group = `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: {name: quantshift}
spec:
  primary: ct100
  nodes: [{name: ct100, redis: {host: a}}, {name: ct101, redis: {host: b}}]
`;

test('every notify block of docs/monitoring.md and its reference is a valid part of a group', () => {
  const all = blocks('yaml').filter((block) => block.startsWith('notify:'));
  assert.equal(all.length, 5);
  for (const block of all) {
    const parsed = parseFailoverGroup(`${group}${block.replace(/^/gm, '  ')}`, 'group.yaml');
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});

test('its table has every kind of message, and no other', () => {
  const heading = 'on';
  const rows = [...page.matchAll(/^\| `(\w+)` \|/gm)]
    .map(([, name]) => name)
    .filter((name) => name !== heading);
  assert.deepEqual([...rows].sort(), [...noticeKinds].sort());
});

test('its example of a message is one', () => {
  const [example = ''] = blocks('json');
  const read = serviceSchemas.webhook.body.safeParse(JSON.parse(example));
  assert.ok(read.success, read.error?.message);
});

test('Prometheus takes its configuration', () => {
  const config = blocks('yaml').find((block) => block.startsWith('global:'));
  const folder = mkdtempSync(join(tmpdir(), 'understudy-config-'));
  try {
    writeFileSync(join(folder, 'prometheus.yml'), config ?? '');
    copyFileSync(join(root, 'deploy/prometheus/understudy.rules.yml'), join(folder, 'understudy.rules.yml'));
    const promtool = join(root, '.cache/debian/usr/bin/promtool');
    execFileSync(promtool, ['check', 'config', join(folder, 'prometheus.yml')], { stdio: 'pipe' });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
