import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type GroupRow, worstFirst } from '../../../../controller/serve/page/overview.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from '../../commands/cli/group-stage.ts';
import { barriers, openPage, startBrowser } from './browser.ts';
import { logIn, token } from './served.ts';

const longName = `users-${'x'.repeat(57)}`;
const spec = '  acknowledge: [{reason: NoPersistence}, {reason: FencingMissing}]\n';

test('a controller with several groups', async (t) => {
  const [auth, users] = await Promise.all([GroupStage.start({ spec }), GroupStage.start({ spec })]);
  t.after(() => auth.stop().finally(() => users.stop()));
  const folder = join(auth.folder, 'groups');
  const fileOf = (name: string): string => join(folder, `${name}.yaml`);
  mkdirSync(folder);
  for (const [name, { file }] of Object.entries({ auth, [longName]: users }))
    writeFileSync(fileOf(name), readFileSync(file, 'utf8').replace('name: stage', `name: ${name}`));
  auth.writeFile('token', token);
  const port = await freePort();
  const url = `http://127.0.0.1:${port}/`;
  auth.startController(
    '--file',
    folder,
    '--http',
    `${port}`,
    '--http-token-from',
    join(auth.folder, 'token'),
  );
  await until('the controller', async () => (await fetch(`${url}readyz`).catch(() => undefined))?.ok);
  const browser = await startBrowser();
  t.after(() => browser.close());
  const { page, faults } = await openPage(browser, `${url}#100%`, { width: 390, colorScheme: 'light' });

  await t.test('an address that names no group says so', async () => {
    await page.getByText('This controller has no group named "100%".').first().waitFor();
    await page.goto(`${url}#Auth`);
    await page.getByText('This controller has no group named "Auth".').first().waitFor();
    assert.deepEqual(faults, []);
  });

  await t.test('a dialog names its group, and acts on it while another group fails', async () => {
    await page.goto(`${url}#auth`);
    await logIn(page);
    await page.getByRole('button', { name: 'Pause' }).click();
    await users.pair.replica.kill();
    await page.getByRole('dialog', { name: 'Pause auth' }).getByRole('button', { name: 'Pause' }).click();
    await page.locator('.headline', { hasText: 'The group is paused' }).waitFor();
    await page.getByText('Pause auth: The group is paused.').waitFor();
    assert.match(readFileSync(fileOf('auth'), 'utf8'), /paused: true/);
    assert.doesNotMatch(readFileSync(fileOf(longName), 'utf8'), /paused/);
  });

  await t.test('a dialog does not stay open over the page of another group', async () => {
    await page.getByRole('button', { name: 'Resume' }).click();
    await page.goto(`${url}#${longName}`);
    await page.getByRole('heading', { name: longName }).waitFor();
    assert.equal(await page.getByRole('dialog').count(), 0);
  });

  await t.test('the overview has a row for each group, the worst first, and fits a phone', async () => {
    const fits = (): Promise<boolean> => page.evaluate('document.documentElement.scrollWidth <= innerWidth');
    assert.ok(await fits());
    await users.pair.primary.kill();
    await page.getByRole('link', { name: 'All groups' }).click();
    await page.locator('#overview .bad', { hasText: 'unreachable' }).waitFor();
    const [first = '', second = ''] = await page.locator('#overview li').allTextContents();
    assert.match(first, /^users-x+.*Not ready for a failover$/s);
    assert.match(second, /^auth.*paused.*Primary: a/s);
    assert.equal(await page.locator('#headline').textContent(), '2 of 2 groups need attention.');
    assert.equal(await page.locator('#control').isVisible(), false);
    assert.ok(await fits());
    assert.deepEqual(await barriers(page), []);
    await page.getByRole('link', { name: 'auth' }).click();
    await page.getByRole('button', { name: 'Resume' }).waitFor();
  });

  await t.test("among fifty groups, three that need attention are on a phone's first screen", async () => {
    const isOverview = ({ searchParams }: URL): boolean => searchParams.has('overview');
    await page.route(isOverview, async (route) => {
      const [line = ''] = (await (await route.fetch()).text()).split('\n');
      const { rows } = JSON.parse(line.slice('data: '.length)) as { rows: GroupRow[] };
      const healthy = Array.from(
        { length: 47 },
        (_, at): GroupRow => ({ key: `a${at}`, level: 'good', verdict: 'Healthy' }),
      );
      const all = [...healthy, ...rows, { ...(rows[1] ?? assert.fail()), key: 'orders' }].sort(worstFirst);
      await route.fulfill({
        contentType: 'text/event-stream',
        body: `data: ${JSON.stringify({ rows: all })}\n\n`,
      });
    });
    await page.getByRole('link', { name: 'All groups' }).click();
    await page.locator('#headline', { hasText: '3 of 50 groups need attention.' }).waitFor();
    const { y, height } =
      (await page.locator('#overview li:not(.good)').last().boundingBox()) ?? assert.fail();
    assert.ok(y + height < 600, `the third group ends at ${y + height} px`);
    await page.unrouteAll({ behavior: 'wait' });
  });
});
