import assert from 'node:assert/strict';
import { existsSync, globSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { filesIn } from '../../deploy/release/file-lists.ts';
import { pages, proseOf, read, root } from './pages.ts';

/** A heading's anchor, as GitHub makes it. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

/** The local links of a page, as `path#anchor` from the repository's root. */
const linksOf = (page: string): string[] =>
  [
    ...proseOf(page)
      .replace(/`[^`\n]*`/g, '')
      .matchAll(/\]\((?!https?:)([^)#\s]*)(#[^)\s]+)?\)/g),
  ].map(([, path, anchor = '']) => (path ? join(dirname(page), path) : page) + anchor);

function isBroken(link: string): boolean {
  const [path = '', anchor] = link.split('#');
  if (!existsSync(join(root, path))) return true;
  if (anchor === undefined) return false;
  return ![...proseOf(path).matchAll(/^#+ (.+)$/gm)].some(([, heading = '']) => anchorOf(heading) === anchor);
}

for (const page of pages)
  test(`every link and anchor in ${page} resolves`, () => {
    assert.deepEqual(linksOf(page).filter(isBroken), []);
  });

test('every page that a message, comment or manifest refers to exists', () => {
  const sources = globSync('{controller,crd,deploy,reconcilers}/**/*.{ts,sh,yml,yaml,json,service}', {
    cwd: root,
  });
  const links = sources.flatMap((file) => read(file).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
  assert.ok(links.length > 0);
  assert.deepEqual(links.filter(isBroken), []);
});

/** The file, or the entries of the folder. */
const filesAt = (path: string): string[] =>
  statSync(join(root, path)).isDirectory() ? globSync(`${path}/*`, { cwd: root }) : [path];

test('the npm package has every file that its pages link to', () => {
  const packed = new Set(filesIn('package'));
  const isPacked = (path: string): boolean => packed.has(path);
  const targets = pages
    .filter(isPacked)
    .flatMap(linksOf)
    .flatMap((link) => filesAt(link.replace(/#.*/, '')));
  assert.ok(targets.length > 0);
  assert.deepEqual([...new Set(targets.filter((path) => !isPacked(path)))], []);
});

/** Pages with the rarer cases of one guide, which leads to them. */
const guideOf: Readonly<Record<string, string>> = {
  'docs/reference/backups.md': 'docs/backups.md',
  'docs/reference/clients.md': 'docs/clients.md',
  'docs/reference/concurrent-work.md': 'docs/maintenance.md',
  'docs/reference/config-rewrite.md': 'docs/config-management.md',
  'docs/reference/database.md': 'docs/two-machines.md',
  'docs/reference/fences.md': 'docs/power-fencing.md',
  'docs/reference/hosts.md': 'docs/requirements.md',
  'docs/reference/notifications.md': 'docs/monitoring.md',
  'docs/reference/programs.md': 'docs/programs.md',
  'docs/reference/redis-users.md': 'docs/redis-acl.md',
  'docs/reference/removing-nodes.md': 'docs/maintenance.md',
  'docs/reference/security.md': 'docs/security.md',
};

function indexOf(page: string): string {
  if (page.startsWith('docs/design/')) return 'ARCHITECTURE.md';
  return guideOf[page] ?? 'README.md';
}

test('the README leads to every guide and reference, and ARCHITECTURE.md to every design page', () => {
  for (const page of pages.filter((path) => path.startsWith('docs/'))) {
    const index = indexOf(page);
    assert.ok(
      linksOf(index).some((link) => link.split('#')[0] === page),
      `${index} does not link to ${page}`,
    );
  }
});

/** These explain the design or its limits, and may send a reader on to it. */
const explanations: readonly string[] = ['docs/how-it-works.md', 'docs/guarantees.md', 'docs/performance.md'];

test('no guide sends its reader to a design page', () => {
  const guides = pages.filter((page) => dirname(page) === 'docs' && !explanations.includes(page));
  assert.ok(guides.length > 0);
  const detours = guides.flatMap((page) =>
    linksOf(page)
      .filter((link) => /^(docs\/design\b|ARCHITECTURE\.md)/.test(link))
      .map((link) => `${page}: ${link}`),
  );
  assert.deepEqual(detours, []);
});
