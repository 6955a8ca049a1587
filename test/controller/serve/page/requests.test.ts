import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { phonePage } from './browser.ts';
import { confirm, loggedIn, logIn, served, switchOver } from './served.ts';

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
  // The link may show as down before a probe has seen that write.
  await stage.a.withClient(async (client) => {
    const monitor = await client.monitor();
    let probes = 0;
    monitor.on('monitor', (_, [name]) => {
      if (name.toLowerCase() === 'info') probes += 1;
    });
    await stage.until('two more probes', () => probes >= 2 || undefined).finally(() => monitor.disconnect());
  });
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
  const outcome = page.locator('#outcomes .warn', { hasText: /b is primary now\..* writes lost/ });
  await outcome.waitFor();
  await page.goto(`${url}#another`);
  await page.getByRole('link', { name: 'All groups' }).click();
  await page.getByRole('heading', { name: 'stage' }).waitFor();
  assert.ok(await outcome.isVisible(), 'the loss is still shown on another page');
});

test('a switchover is followed through the trial of its programs', async (t) => {
  const { stage, url } = await served(t);
  stage.writeFile('group.yaml', readFileSync(stage.file, 'utf8').replace(/^.*trialSeconds.*\n/m, ''));
  await stage.untilStatus('the default trial', ({ observedGeneration }) => observedGeneration === 2);
  const page = await loggedIn(t, url);
  await switchOver(page, 'b');
  await page.locator('#outcomes .waiting', { hasText: 'checking that its programs keep running' }).waitFor();
  await page.getByRole('button', { name: 'Dismiss' }).waitFor({ timeout: 90_000 });
  const outcome = await page.locator('#outcomes .good p').textContent();
  assert.match(outcome ?? '', /^Switch stage over to b: b is primary now\. [A-Z].*\. Nothing lost\.$/);
});

test('the page shows the result of a login or a request without waiting for its next update', async (t) => {
  const { url } = await served(t, {});
  const page = await phonePage(t, 'about:blank');
  // Neither the browser nor the page's own timer fetches an update.
  await page.addInitScript('globalThis.setInterval = () => 0');
  await page.route(/events/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: `${await response.text()}retry: 3600000\n\n` });
  });
  await page.goto(`${url}#stage`);
  await logIn(page);
  await confirm(page, 'Pause');
  await page.locator('.headline', { hasText: 'The group is paused' }).waitFor();
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('button', { name: 'Log in to' }).waitFor();
});
