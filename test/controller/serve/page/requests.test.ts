import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { openPage, startBrowser } from './browser.ts';
import { logIn, served } from './served.ts';

async function loggedIn(t: TestContext, url: string): Promise<Page> {
  const browser = await startBrowser();
  t.after(() => browser.close());
  const { page } = await openPage(browser, url, { width: 390, colorScheme: 'light' });
  await logIn(page);
  return page;
}

test('a failover is called a failover, with its loss, even if its dialog began as a switchover', async (t) => {
  const { stage, url } = await served(
    t,
    { unit: true, spec: '  failover: {mode: Manual}\n' },
    async () => {},
  );
  await stage.untilReady();
  const page = await loggedIn(t, url);
  await page.getByRole('button', { name: 'Switch over to b' }).click();
  await page.getByLabel('To confirm').fill('b');
  // The pause keeps the controller from repairing the link.
  await stage.command('pause');
  await stage.b.call('CONFIG', 'SET', 'masterauth', 'wrong');
  await stage.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await stage.a.call('SET', 'unreplicated', 'x'.repeat(20_000));
  await page.locator('.arrow.down').waitFor();
  await stage.a.kill();
  await stage.command('resume');
  await stage.untilStatus('the wait for a person', ({ findings }) =>
    findings?.some(({ reason }) => reason === 'FailoverIsManual'),
  );
  await page.locator('#control', { hasText: 'Fail over to b' }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByText('this would be a failover').waitFor();
  assert.match(readFileSync(stage.file, 'utf8'), /primary: a/);

  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Fail over to b' }).click();
  const text = await page.getByRole('dialog', { name: 'Fail stage over to b' }).textContent();
  assert.match(text ?? '', /b has not received will be lost\.b lacks at least 2\d(\.\d)? kB/);
  await page.getByLabel('To confirm').fill('b');
  await page.keyboard.press('Enter');
  await stage.untilPrimary(stage.b);
});
