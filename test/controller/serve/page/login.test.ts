import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { confirm, loggedIn, logIn, served } from './served.ts';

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

/** A module for the controller: each SIGUSR2 moves its monotonic clock on by twelve hours. */
const clockSkipper = `
  const now = performance.now.bind(performance);
  let skipped = 0;
  performance.now = () => now() + skipped;
  process.on('SIGUSR2', () => { skipped += 12 * 3_600_000; });`;

test('a session that expires under an open dialog changes nothing, and a new login works', async (t) => {
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(clockSkipper)}`;
  const { stage, url } = await served(t, { launch: { env: { NODE_OPTIONS } } });
  const page = await loggedIn(t, url);
  await page.getByRole('button', { name: 'Pause …' }).click();
  stage.signalController('SIGUSR2');
  await page.locator('#control', { hasText: 'Log in to' }).waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).click();
  await page.locator('#outcomes .bad', { hasText: 'your session has expired' }).waitFor();
  assert.doesNotMatch(readFileSync(stage.file, 'utf8'), /paused/);

  await logIn(page);
  await confirm(page, 'Pause');
  await page.getByText('Pause stage: The group is paused.').waitFor();
});
