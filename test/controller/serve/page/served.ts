import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage, type StageOptions } from '../../commands/cli/group-stage.ts';
import { phonePage } from './browser.ts';

export const token = 'a token that nobody guesses';

interface Served {
  readonly stage: GroupStage;
  readonly url: string;
}

/** A real group with its page. `spoil` is done before the controller starts; then nobody waits until the group is ready. */
export async function served(
  t: TestContext,
  options: StageOptions = { unit: true },
  spoil?: (stage: GroupStage) => Promise<void>,
): Promise<Served> {
  const accepted = ['NoPersistence', ...(options.unit === true ? [] : ['FencingMissing'])];
  const acknowledge = `  acknowledge: ${JSON.stringify(accepted.map((reason) => ({ reason })))}\n`;
  const stage = await GroupStage.start({ ...options, spec: `${options.spec ?? ''}${acknowledge}` });
  t.after(() => stage.stop());
  await spoil?.(stage);
  const port = await freePort();
  const url = `http://127.0.0.1:${port}/`;
  const file = join(stage.folder, 'token');
  writeFileSync(file, `${token}\n`);
  stage.startController('--http', String(port), '--http-token-from', file);
  if (spoil === undefined)
    await stage.untilCondition('FailoverReady', options.unit === true ? 'WouldSucceed' : 'FencingMissing');
  else await until('the page', async () => (await fetch(url).catch(() => undefined))?.ok);
  return { stage, url };
}

export async function logIn(page: Page, secret = token): Promise<void> {
  await page.getByRole('button', { name: 'Log in to' }).click();
  await page.getByLabel('Token').fill(secret);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Log out' }).waitFor();
}

export async function loggedIn(t: TestContext, url: string): Promise<Page> {
  const page = await phonePage(t, url);
  await logIn(page);
  return page;
}

export async function confirm(page: Page, action: 'Pause' | 'Resume'): Promise<void> {
  await page.getByRole('button', { name: `${action} …` }).click();
  await page.getByRole('dialog').getByRole('button', { name: action }).click();
}

export async function switchOver(page: Page, to: string): Promise<void> {
  await page.getByRole('button', { name: `Switch over to ${to} …` }).click();
  await page.getByLabel('To confirm').fill(to);
  await page.keyboard.press('Enter');
}
