import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import { yamlOf } from '../e2e/lab/page-blocks.ts';
import { codeBlocks } from './code-blocks.ts';
import { read, root, writtenPages } from './pages.ts';

/** Asserts that the pattern matches somewhere, and that every name it captures exists. */
function assertAllExist(pattern: RegExp, exists: (name: string) => boolean): void {
  const mentions = writtenPages.flatMap((page) =>
    [...read(page).matchAll(pattern)].map(([, name = '']) => ({ page, name })),
  );
  assert.ok(mentions.length > 0);
  assert.deepEqual(
    mentions.filter(({ name }) => !exists(name)),
    [],
  );
}

test('every path that the pages name exists', () => {
  const exists = (path: string): boolean => existsSync(join(root, path));
  assertAllExist(/`((?:\.ci|controller|crd|deploy|docs|reconcilers|test)\/[^`\s*]*)(?: [^`]*)?`/g, exists);
  assertAllExist(/(deploy\/(?:kubernetes|gitops)\/[\w./-]+)/g, exists);
});

test('every field of spec and status that the pages name is in the CRD', () => {
  const crd = read('crd/failovergroups.understudy.dev.yaml');
  assertAllExist(/`(?:status|spec)\.([A-Za-z.]+)[`:]/g, (field) =>
    field.split('.').every((name) => new RegExp(`^ +${name}:`, 'm').test(crd)),
  );
});

test('every npm script that the pages name exists', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  assertAllExist(/npm run ([\w-]+(?::[\w-]+)?)/g, (name) => Object.hasOwn(scripts, name));
});

test('every reason that the troubleshooting tables list is one that the controller reports', () => {
  const firstCells = read('docs/troubleshooting.md').match(/^\| `[A-Z][^|]*/gm) ?? [];
  const reasons = firstCells.join().match(/(?<=`)[A-Z]\w+(?=`)/g) ?? [];
  assert.ok(reasons.length > 0);
  assert.deepEqual(
    reasons.filter((reason) => !Object.hasOwn(Reason, reason)),
    [],
  );
});

test("the README's group is valid, also with the guides' virtual IP, drill and backup", () => {
  const additions = [
    '',
    yamlOf(read('docs/clients.md'), 'address:'),
    yamlOf(read('docs/maintenance.md'), 'drill:'),
    yamlOf(read('docs/backups.md'), 'backup:'),
  ];
  for (const addition of additions) {
    const parsed = parseFailoverGroup(`${yamlOf(read('README.md'), 'apiVersion')}  ${addition}`, 'README.md');
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});

test('every fence in the guide is valid', () => {
  const fences = ['power-fencing.md', 'reference/fences.md'].flatMap((page) => codeBlocks(page)('yaml'));
  assert.equal(fences.length, 4);
  for (const fence of fences) {
    const node = `    - name: ct102\n      redis: {host: 10.92.3.29}\n      ssh: {host: 10.92.3.29, user: understudy}\n${fence}`;
    const parsed = parseFailoverGroup(
      yamlOf(read('README.md'), 'apiVersion').replace('  nodes:\n', `$&${node}`),
      'power-fencing.md',
    );
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});
