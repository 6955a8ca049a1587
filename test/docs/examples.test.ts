import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { pages, read, root } from './pages.ts';

/** Whoever copies an example applies it to a Redis with data. The chart's pods, which start empty, need a limit. */
const forPods = /^deploy\/(gitops|helm\/understudy-redis|kubernetes\/statefulset)\//;
const evicts = /maxmemory-policy["']?:? +["']?(allkeys|volatile)-/;
const limitsOrSaves = /\b(maxmemory|save)["']?: |\bappendonly["']?: ["']?(no|false)/;

test('no example makes a Redis evict keys, or changes its memory limit or snapshots', () => {
  const files = globSync('{crd/examples,deploy}/**/*.yaml', { cwd: root }).filter(
    (file) => !/(crd|failovergroups\.[\w.]+)\.yaml$/.test(file),
  );
  const examples = [
    ...files.map((file) => ({ file, text: read(file) })),
    ...pages.flatMap((file) =>
      [...read(file).matchAll(/```ya?ml\n(.*?)```/gs)].map(([, text = '']) => ({ file, text })),
    ),
  ];
  assert.ok(examples.some(({ file }) => file === 'deploy/kubernetes/examples/quantshift.yaml'));
  const harmful = examples.filter(
    ({ file, text }) => evicts.test(text) || (!forPods.test(file) && limitsOrSaves.test(text)),
  );
  assert.deepEqual(
    harmful.map(({ file }) => file),
    [],
  );
});
