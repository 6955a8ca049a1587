import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { sinkFor } from '../../../../controller/adapters/notify/sinks.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { ReportedFinding } from '../../../../crd/status/finding-status.ts';
import type { Notice } from '../../../../crd/status/notice-status.ts';
import type { Status } from '../../../../crd/status.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { withNotices } from '../../../../reconcilers/notices/with-notices.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';
import { repository } from '../../../support/repository.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

interface Alert {
  readonly status: unknown;
  readonly fingerprint: string;
  readonly endsAt: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: { readonly summary: string; readonly description: string };
}

/** Debian's Alertmanager, and the alerts that a webhook behind it receives. */
async function startAlertmanager(t: TestContext): Promise<{ url: URL; received: Alert[] }> {
  const received: Alert[] = [];
  const receiver = createServer(async (request, response) => {
    received.push(...((await json(request)) as { alerts: Alert[] }).alerts);
    response.end();
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const folder = mkdtempSync(join(tmpdir(), 'understudy-alertmanager-'));
  writeFileSync(
    join(folder, 'config.yml'),
    `global: {resolve_timeout: 1s}
route: {receiver: test, group_by: [alertname], group_wait: 200ms, group_interval: 200ms}
receivers: [{name: test, webhook_configs: [{url: "http://127.0.0.1:${(receiver.address() as AddressInfo).port}"}]}]`,
  );
  const url = new URL(`http://127.0.0.1:${await freePort()}`);
  // Debian's build reads its templates from /usr/share, so it gets the unpacked ones in a mount namespace of its own.
  const script = `mount --bind "$0/share" /usr/share && exec "$0/bin/prometheus-alertmanager" --log.level=error \
    --config.file=config.yml --storage.path=. --web.listen-address=${url.host} --cluster.listen-address=`;
  const child = spawn('unshare', ['--mount', 'sh', '-c', script, join(repository, '.cache/debian/usr')], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const closed = once(child, 'close');
  t.after(async () => {
    child.kill('SIGKILL');
    await closed;
    receiver.close();
    rmSync(folder, { recursive: true });
  });
  await until(
    'Alertmanager',
    async () => (await fetch(`${url}-/ready`).catch(() => undefined))?.ok || undefined,
  );
  return { url, received };
}

const finding = (reason: string, severity: ReportedFinding['severity']): ReportedFinding => ({
  reason,
  severity,
  subject: 'b',
  message: reason,
  condition: 'FailoverReady',
});

test('a receiver behind Alertmanager', async (t) => {
  const { url, received } = await startAlertmanager(t);
  const entry = { afterSeconds: 0, alertmanager: { urlFrom: {} } };
  const spec = { ...simSpec(['a', 'b']), notify: [entry] };
  const group = { metadata: { name: 'g' }, spec } as FailoverGroup;
  let now = Date.now() - 3_600_000;
  let status: Status = {};
  const secrets = { text: async () => '', url: async () => url };
  const sink = sinkFor(entry, { name: 'alertmanager', secrets, clock: { now: () => now } });
  const stand = (...findings: ReportedFinding[]): void => {
    for (const end = now + 70_000; now < end; now += 10_000)
      status = withNotices({ spec, status, now, wall: agreedWall }, { ...status, findings });
    sink.offer({ key: 'g', group, status });
  };
  const gets = (count: number, state: string, text: RegExp): Promise<unknown> =>
    until(`${count} ${state} alerts with ${text}`, async () => {
      const alerts = received.filter((one) => one.status === state && text.test(one.annotations.description));
      return new Set(alerts.map(({ fingerprint }) => fingerprint)).size === count || undefined;
    });
  const active = async (): Promise<Alert[]> =>
    (await fetch(`${url}api/v2/alerts?filter=subject=protection`)).json() as Promise<Alert[]>;

  await t.test('gets each of several tests', async () => {
    for (const count of [1, 2]) {
      assert.equal((await sink.test({ key: 'g', group, status })).kind, 'delivered');
      await gets(count, 'firing', /notify test/);
    }
  });

  await t.test('gets every event about one subject, even with the same words', async () => {
    const news = { kind: 'PrimaryChanged', state: 'news', subject: 'epoch-2', severity: 'warning' } as const;
    const outbox: Notice[] = [];
    for (const id of [1, 2]) {
      outbox.push({
        ...news,
        id,
        title: 'Lost',
        text: 'lost',
        time: new Date(now).toISOString(),
        to: ['alertmanager'],
      });
      status = { notices: { last: id, outbox } };
      stand();
      await gets(id, 'firing', /^lost$/);
    }
  });

  await t.test('gets each new cause of a trouble, of which one alert stays open', async () => {
    const causes = [
      finding('LoginWrong', 'warning'),
      finding('NoRoomForCopy', 'warning'),
      finding('Worse', 'critical'),
    ];
    for (const cause of causes) {
      stand(cause);
      await gets(1, 'firing', new RegExp(cause.reason));
    }
    await gets(2, 'resolved', /continues under a newer alert/);
    assert.deepEqual(
      (await active()).map(({ labels: { id: _id, ...labels } }) => labels),
      [{ alertname: 'UnderstudyProtectionLost', group: 'g', subject: 'protection', severity: 'critical' }],
    );
  });

  await t.test('sees an alert outlast resolve_timeout, be prolonged, and end with its trouble', async () => {
    await delay(1_200);
    const [before] = await active();
    assert.ok(before);
    stand(finding('Worse', 'critical'));
    await until('a later end', async () => {
      const [after, ...others] = await active();
      return (others.length === 0 && (after?.endsAt ?? '') > before.endsAt) || undefined;
    });
    stand();
    await gets(1, 'resolved', /You need not do anything/);
    assert.deepEqual(await active(), []);
  });

  await t.test('gets a trouble that returns', async () => {
    stand(finding('Worse', 'critical'));
    await gets(2, 'firing', /Worse/);
  });
});
