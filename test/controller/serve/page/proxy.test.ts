import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { reapOnExit } from '../../../../controller/commands/demo/reap-on-exit.ts';
import { guide } from '../../../e2e/lab/page-blocks.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import type { RedisStage } from '../../../support/redis/redis-stage.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { until } from '../../../support/redis/until.ts';
import { repository } from '../../../support/repository.ts';
import { confirm, loggedIn, logIn, served } from './served.ts';

/** Starts nginx with the guide's block in an HTTPS server, in front of `url`. Returns the proxy's origin. */
async function startNginx(t: TestContext, stage: RedisStage, url: string): Promise<string> {
  const location = /```nginx\n(.*?)```/s.exec(guide('monitoring'))?.[1] ?? assert.fail('no nginx block');
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const { certificateFile, keyFile } = await authority.issue('DNS:ops.localhost');
  const port = await freePort();
  const temporaryFolders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path nginx-${kind};`,
  );
  stage.writeFile(
    'nginx.conf',
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice;
    events {}
    http {
      access_log off; ${temporaryFolders.join(' ')}
      server {
        listen 127.0.0.1:${port} ssl; ssl_certificate ${certificateFile}; ssl_certificate_key ${keyFile};
        ${location.replace('127.0.0.1:8080', new URL(url).host)}
      }
    }`,
  );
  const program = join(repository, '.cache/debian/usr/sbin/nginx');
  const nginx = spawn(program, ['-p', stage.folder, '-c', 'nginx.conf'], { stdio: 'ignore' });
  reapOnExit(nginx);
  t.after(() => nginx.kill('SIGKILL'));
  await until('nginx', () => fetch(`http://127.0.0.1:${port}/`).catch(() => undefined));
  return `https://ops.localhost:${port}`;
}

test('behind nginx, under a path prefix', async (t) => {
  const { stage, url } = await served(t, {});
  const origin = await startNginx(t, stage, url);
  const page = await loggedIn(t, `${origin}/understudy`);

  await t.test('the cookie is sent only over HTTPS, and to no other application', async () => {
    assert.partialDeepStrictEqual(await page.context().cookies(), [{ secure: true, path: '/understudy/' }]);
    assert.equal(page.url(), `${origin}/understudy/#stage`);
  });

  await t.test('a request ends with its outcome, also beside six other tabs', async () => {
    const tabs = await Promise.all(Array.from({ length: 6 }, () => page.context().newPage()));
    for (const tab of tabs) {
      await tab.goto(page.url());
      await tab.locator('.headline', { hasText: 'Healthy' }).waitFor();
    }
    await confirm(page, 'Pause');
    await page.getByText('Pause stage: The group is paused.').waitFor();
    for (const tab of tabs) await tab.close();
    await confirm(page, 'Resume');
    await page.locator('.headline', { hasText: 'Healthy' }).waitFor();
  });

  await t.test('a request to a frozen controller waits visibly, and ends as unknown', async () => {
    stage.signalController('SIGSTOP');
    await confirm(page, 'Pause');
    await page.getByText('Pause stage: waiting for the controller').waitFor();
    await stage.killController();
    await page.getByText('the outcome is unknown').waitFor();
  });

  await t.test(
    'while the proxy answers 502, the title and the headline say that the controller is lost',
    async () => {
      await page.waitForResponse((response) => response.status() === 502);
      await page.locator('.headline.bad', { hasText: 'No connection to the controller' }).waitFor();
      assert.equal(await page.title(), '⚠ No connection: stage');
      assert.equal(await page.locator('.headline.good').count(), 0);
    },
  );

  await t.test('the page reconnects, offers the login, and stays connected between rare probes', async () => {
    const token = ['--http-token-from', join(stage.folder, 'token')];
    stage.startController('--http', new URL(url).port, ...token, '--probe-ms', '10000');
    await page.locator('#headline', { hasText: /is primary/ }).waitFor();
    await logIn(page);
    for (let second = 0; second < 8; second += 1) {
      assert.doesNotMatch(await page.title(), /No connection/);
      await delay(1_000);
    }
  });
});
