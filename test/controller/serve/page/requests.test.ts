import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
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

  await page.getByRole('button', { name: 'Fail over to b' }).click();
  const text = await page.getByRole('dialog', { name: 'Fail stage over to b' }).textContent();
  assert.match(text ?? '', /b has not received will be lost\.b lacks at least 2\d(\.\d)? kB/);
  await page.getByLabel('To confirm').fill('b');
  await page.keyboard.press('Enter');
  await page.getByText('Fail stage over to b: b is primary now.').waitFor();
});

/** A reverse proxy that answers 502 while the controller is away. Returns its URL. */
async function proxyTo(t: TestContext, url: string): Promise<string> {
  const proxy = createServer((incoming, response) => {
    const { method, headers } = incoming;
    const outgoing = request(new URL(incoming.url ?? '/', url), { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    outgoing.on('error', () =>
      response.headersSent ? response.destroy() : response.writeHead(502).end('Bad Gateway'),
    );
    incoming.pipe(outgoing);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/`;
}

test('behind a reverse proxy', async (t) => {
  const { stage, url } = await served(t, {});
  const page = await loggedIn(t, await proxyTo(t, url));
  const confirm = async (action: string): Promise<void> => {
    await page.getByRole('button', { name: `${action} …` }).click();
    await page.getByRole('dialog').getByRole('button', { name: action }).click();
  };

  await t.test('a request ends with its outcome, also beside six other tabs', async () => {
    const tabs = await Promise.all(Array.from({ length: 6 }, () => page.context().newPage()));
    for (const tab of tabs) {
      await tab.goto(page.url());
      await tab.locator('.headline', { hasText: 'Healthy' }).waitFor();
    }
    await confirm('Pause');
    await page.getByText('Pause stage: The group is paused.').waitFor();
    for (const tab of tabs) await tab.close();
    await confirm('Resume');
    await page.locator('.headline', { hasText: 'Healthy' }).waitFor();
  });

  await t.test('a request to a frozen controller waits visibly, and ends as unknown', async () => {
    stage.signalController('SIGSTOP');
    await confirm('Pause');
    await page.getByText('Pause stage: waiting for the controller').waitFor();
    await stage.killController();
    await page.getByText('the outcome is unknown').waitFor();
  });

  await t.test('without a controller, the title and the headline say so', async () => {
    await page.locator('.headline.bad', { hasText: 'No connection to the controller' }).waitFor();
    assert.equal(await page.title(), '⚠ No connection: stage');
    assert.equal(await page.locator('.headline.good').count(), 0);
  });

  await t.test('the page reconnects, and stays connected between rare probes', async () => {
    stage.startController('--http', new URL(url).port, '--probe-ms', '10000');
    await page.locator('#headline', { hasText: /is primary/ }).waitFor();
    for (let second = 0; second < 8; second += 1) {
      assert.doesNotMatch(await page.title(), /No connection/);
      await delay(1_000);
    }
  });
});

test('a login outlasts one at another controller on its host, and ends when the token changes', async (t) => {
  const [one, other] = await Promise.all([served(t, {}), served(t, {})]);
  const page = await loggedIn(t, one.url);
  await page.goto(other.url);
  await logIn(page);
  await page.goto(one.url);
  await page.getByRole('button', { name: 'Log out' }).waitFor();

  one.stage.writeFile('token', 'another token, just as secret');
  await logIn(page, 'another token, just as secret');
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('button', { name: 'Log in to' }).waitFor();
});
