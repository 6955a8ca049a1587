import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Browser } from 'playwright-core';
import { until } from '../../../support/redis/until.ts';
import { appearances, barriers, openPage, startBrowser } from './browser.ts';
import { served, token } from './served.ts';

/** Where pictures of every state go, if somebody wants to look at them. */
const album = process.env.UNDERSTUDY_PICTURES;

const shared: { browser?: Browser } = {};
before(async () => {
  shared.browser = await startBrowser();
});
after(() => shared.browser?.close());

function browser(): Browser {
  assert.ok(shared.browser);
  return shared.browser;
}

/** Checks every size and colour scheme: the text is there, no script fails, nothing is cut off, and all is accessible. */
async function assertShown(url: string, state: string, pattern: RegExp): Promise<void> {
  for (const appearance of appearances) {
    const { page, faults } = await openPage(browser(), url, appearance);
    await page.locator('.headline', { hasText: pattern }).waitFor();
    assert.deepEqual(await barriers(page), [], `${state} ${JSON.stringify(appearance)}`);
    assert.ok(
      await page.evaluate('document.documentElement.scrollWidth <= innerWidth'),
      `${state}: too wide`,
    );
    const { y = 0, height = 0 } = (await page.locator('#failover').boundingBox()) ?? assert.fail(state);
    assert.ok(y + height < 600, `${state}: the readiness for a failover is not on a phone's first screen`);
    if (album !== undefined) {
      mkdirSync(album, { recursive: true });
      await page.screenshot({
        path: join(album, `${state}-${appearance.width}-${appearance.colorScheme}.png`),
        fullPage: true,
      });
    }
    assert.deepEqual(faults, [], state);
    await page.context().close();
  }
}

test('a healthy group: the page begins with the words of status', async (t) => {
  const { stage, url } = await served(t);
  await stage.command('switchover', 'b');
  const { out } = await stage.command('status');
  const [, first = ''] = out.split('\n');
  await assertShown(url, 'healthy', new RegExp(first.replaceAll(/[^\w ]/g, '.')));
});

test('a primary that is down and nobody to take over: what to do is on top', async (t) => {
  const { stage, url } = await served(t);
  await stage.pair.replica.kill();
  await stage.pair.primary.kill();
  await assertShown(url, 'no-primary', /a and its standby are both unreachable/);
  const { page } = await openPage(browser(), url, { width: 390, colorScheme: 'light' });
  await page.locator('#failover', { hasText: 'Not ready for a failover' }).waitFor();
  await page.locator('#lag', { hasText: 'b: lag unknown now' }).waitFor();
  await page.context().close();
});

test('two nodes with data of their own: the question is on top, and its answer can be copied', async (t) => {
  const { url } = await served(t, { unit: true }, async ({ pair }) => {
    const [one, other] = await Promise.all([pair.primary.admin(), pair.replica.admin()]);
    await other.call('REPLICAOF', 'NO', 'ONE');
    await Promise.all([one.set('only', 'here'), other.set('but', 'there')]);
  });
  await assertShown(url, 'waits-for-a-person', /data/);
  const { page } = await openPage(browser(), url, { width: 390, colorScheme: 'light' });
  const command = await page.locator('#details code').first().textContent();
  assert.match(command ?? '', /^understudy accept-data-of [ab] --file/);
  await page.context().close();
});

test('in the middle of a failover: what it waits for', async (t) => {
  // The failover waits for a program that ends only once this file is gone.
  const busy = join(tmpdir(), `understudy-busy-${process.pid}`);
  writeFileSync(busy, '');
  const script = `trap "" TERM; while [ -e ${busy} ]; do echo working >>${busy}.log; sleep 1; done`;
  const program = `/bin/sh -c '${script}'\nTimeoutStopSec=600`;
  t.after(() => rmSync(`${busy}.log`, { force: true }));
  try {
    const { stage, url } = await served(t, { unit: true, program });
    await until('the program ignores SIGTERM', async () => existsSync(`${busy}.log`));
    await stage.pair.primary.kill();
    await stage.untilStatus('a failover that has begun', ({ transition }) => transition?.kind === 'Failover');
    await assertShown(url, 'failing-over', /Failover from a to b in progress|b is taking over/);
  } finally {
    rmSync(busy);
  }
});

test('two primaries, in a group that is paused', async (t) => {
  const { stage, url } = await served(t);
  await stage.command('pause');
  await (await stage.pair.replica.admin()).call('REPLICAOF', 'NO', 'ONE');
  await assertShown(url, 'two-primaries-paused', /b is a second primary/);
});

test('after a failover: how it went, and how to move back', async (t) => {
  const { stage, url } = await served(t);
  await stage.pair.primary.kill();
  await stage.untilStatus('the failover', ({ lastTransition }) => lastTransition?.kind === 'Failover');
  await assertShown(url, 'failed-over', /b is primary/);
  const { page } = await openPage(browser(), url, { width: 1400, colorScheme: 'light' });
  await page.locator('#change', { hasText: 'programs started' }).waitFor();
  const steps = await page.locator('.steps li > span:first-child').allTextContents();
  assert.deepEqual([steps[0], ...steps.slice(-2)], ['detected', 'promoted', 'programs started']);
  assert.equal(
    (await page.locator('main > section:not(#events)').allTextContents()).join().match(/understudy failback/g)
      ?.length,
    1,
  );
  await page.context().close();
});

test('somebody who knows the token switches over and pauses there, by keyboard alone', async (t) => {
  const { stage, url } = await served(t);
  const { page, faults } = await openPage(browser(), url, { width: 1400, colorScheme: 'light' });
  await page.getByRole('button', { name: 'Log in' }).press('Enter');
  await page.keyboard.type('wrong');
  await page.keyboard.press('Enter');
  await page.getByText('Invalid token.').waitFor();
  await page.getByLabel('Token').fill(token);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Switch over to b' }).press('Enter');
  await page.getByText('The programs stop on a, and are down until they have started on b.').waitFor();
  const go = page.getByRole('button', { name: 'Switch over to b', exact: true });
  assert.ok(await go.isDisabled());
  await page.keyboard.type('b');
  await page.keyboard.press('Enter');
  await page.locator('.headline', { hasText: 'b is primary' }).waitFor();
  await page.getByText('Switch stage over to b: b is primary now.').waitFor();
  assert.match(readFileSync(stage.file, 'utf8'), /primary: b # who leads/);
  await page.getByRole('button', { name: 'Pause' }).press('Enter');
  await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).press('Enter');
  await page.locator('.headline', { hasText: 'The group is paused' }).waitFor();
  assert.equal(faults.filter((fault) => !fault.includes('401')).length, 0, faults.join());
  await page.context().close();
});

test('a mark that would reverse the text after it is shown escaped', async (t) => {
  const { stage, url } = await served(t);
  writeFileSync(stage.file, `${readFileSync(stage.file, 'utf8')}  "a\u202eb": 1\n`);
  const { page } = await openPage(browser(), url, appearances[0] ?? assert.fail());
  t.after(() => page.close());
  await page.getByText('a\\u202eb').first().waitFor();
  assert.doesNotMatch(await page.content(), /\u202e/);
});
