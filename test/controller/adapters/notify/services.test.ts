import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { lookUpBy } from '../../../../controller/adapters/notify/connection.ts';
import { Mailer } from '../../../../controller/adapters/notify/email.ts';
import { send } from '../../../../controller/adapters/notify/http-request.ts';
import type { Message } from '../../../../controller/adapters/notify/message.ts';
import { MessageSink } from '../../../../controller/adapters/notify/message-sink.ts';
import { sinkSecrets } from '../../../../controller/adapters/notify/sink.ts';
import { sinkFor as startSink } from '../../../../controller/adapters/notify/sinks.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { PlayedService } from './played-service.ts';
import { type ServiceName, serviceNames } from './service-schemas.ts';
import { secretsOf, sinkFor } from './sinks.ts';

const message: Message = {
  id: 'quantshift-1790000000-7',
  group: 'quantshift',
  kind: 'ProtectionLost',
  state: 'firing',
  subject: 'protection',
  severity: 'warning',
  title: 'No failover is possible',
  text: 'A disk is full & <that> is bad. To see more, run: understudy status --file /etc/my_group_file.yaml',
  time: '2026-12-23T03:11:07.250Z',
};

const longest: Message = {
  ...message,
  title: 'x'.repeat(250),
  text: 'é'.repeat(1_500),
  severity: 'critical',
};
const states: readonly Message[] = [
  message,
  longest,
  { ...message, state: 'resolved' },
  { ...message, state: 'news', kind: 'PrimaryChanged', severity: 'info' },
];

async function played(t: TestContext, name: ServiceName) {
  const service = await PlayedService.start(name);
  t.after(() => service.stop());
  const values = secretsOf(service);
  const read = async ({ env = '' }: { env?: string }) => ({ current: new Secret(values[env] ?? '') });
  const secrets = sinkSecrets({ read }, { place: 'spec.notify[0]', namespace: undefined });
  const sink = startSink(sinkFor(service), { name, secrets, clock: { now: Date.now } });
  assert.ok(sink instanceof MessageSink);
  return { service, send: (one: Message) => sink.send(one) };
}

for (const name of serviceNames)
  test(`${name} takes every kind of message, the longest too`, async (t) => {
    const { service, send } = await played(t, name);
    for (const one of states) {
      const delivery = await send(one);
      assert.equal(delivery.kind, 'delivered', JSON.stringify([delivery, service.faults]));
    }
    assert.equal(service.taken.length, states.length);
    assert.ok(service.taken.every(({ id }) => id === message.id));
  });

test('a service that says when to come back is left alone until then, and no answer of it gets into the problem', async (t) => {
  const { service, send } = await played(t, 'slack');
  await service.be(429);
  const delivery = await send(message);
  assert.deepEqual(delivery, {
    kind: 'failed',
    problem: 'it answered with HTTP status 429 (too many messages).',
    detail: 'not now',
    retryAfterMs: 2_000,
  });
  await service.be('away');
  const unreachable = await send(message);
  assert.deepEqual(unreachable, { kind: 'failed', problem: 'nothing listens there (ECONNREFUSED).' });
});

/** Answers every request with this text. */
async function answering(t: TestContext, text: (url: string) => string, status = 200): Promise<string> {
  const server = createServer((request, response) => {
    response.writeHead(status).end(text(request.url ?? ''));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a login page is no service that has taken the message', async (t) => {
  const url = new URL(await answering(t, () => '\n<!DOCTYPE html><title>Please log in</title>'));
  const delivery = await send({ url, body: '{}' });
  assert.match(delivery.kind === 'failed' ? delivery.problem : '', /a web page, as a login page/);
});

test('what a service repeats of its secret URL is not shown', async (t) => {
  const base = await answering(t, (url) => `Cannot POST ${url}`, 404);
  const url = new URL(`${base}/services/T0001/B0002/SECRETPATH?token=ANOTHER`);
  const { detail = '' } = await send({ url, body: '{}' });
  assert.match(detail, /Cannot POST/);
  assert.doesNotMatch(detail, /SECRETPATH|ANOTHER/);
});

test('while a DNS server is silent, a sink takes no thread that the connections to Redis need', async (t) => {
  const unreachable = createSocket('udp4').bind(0, '127.0.0.1');
  await once(unreachable, 'listening');
  t.after(() => unreachable.close());
  const asked = once(unreachable, 'message');
  const lookUp = lookUpBy(() => {
    const resolver = new Resolver({ timeout: 200, tries: 1 });
    resolver.setServers([`127.0.0.1:${unreachable.address().port}`]);
    return resolver;
  });
  const found = promisify(lookUp)('hooks.example.org', { all: true });
  await asked;
  assert.ok(!process.getActiveResourcesInfo().includes('GetAddrInfoReqWrap'));
  await assert.rejects(found, { code: 'ETIMEOUT' });
});

/** A mail server that refuses slow@ once. `asked` lists the recipients that it was given. */
async function greylisting(t: TestContext) {
  const asked: string[] = [];
  const server = net.createServer((socket) => {
    let isData = false;
    const answer = (line: string): string | undefined => {
      if (isData && line !== '.') return undefined;
      isData = line === 'DATA';
      if (isData) return '354 go on';
      if (line.startsWith('RCPT')) asked.push(line.replace(/.*<(.*)>.*/, '$1'));
      const isEarly = line.includes('slow@') && asked.filter((one) => one === 'slow@example.org').length < 2;
      return isEarly ? '450 greylisted' : '250 ok';
    };
    socket.write('220 ready\r\n');
    createInterface(socket).on('line', (line) => {
      const text = answer(line);
      if (text !== undefined) socket.write(`${text}\r\n`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { asked, url: `smtp://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('a malformed address is told as such, and keeps the mail from no other recipient', async (t) => {
  const { asked, url } = await greylisting(t);
  const [good, bad] = ['ops@example.org', 'ops@example..org'];
  for (const addresses of [{ to: [bad] }, { to: [good], from: bad }, { to: [bad, good] }]) {
    const sent = await new Mailer({ smtpFrom: { env: 'X' }, ...addresses }).send(message, url);
    assert.match(sent.kind === 'failed' ? sent.problem : '', /^an address is malformed/);
  }
  assert.deepEqual(asked, [good]);
});

test('a malformed address is told beside a refusal by the server, which is still retried', async (t) => {
  const { url } = await greylisting(t);
  const to = ['ops@example.org', 'ops@example..org', 'slow@example.org'];
  assert.deepEqual(await new Mailer({ smtpFrom: { env: 'X' }, to }).send(message, url), {
    kind: 'failed',
    problem: 'the mail server refused slow@example.org (450), and an address in email.to is malformed.',
  });
});

test('an SMTP user that is no plain address does not become the sender', async (t) => {
  const { url } = await greylisting(t);
  for (const user of [
    'ops@example.org@tenant',
    'CORP\\ops@example.org',
    'ops@example.org\\shared',
    'ops@example.org:x',
  ]) {
    const mailer = new Mailer({ smtpFrom: { env: 'X' }, to: ['ops@example.org'] });
    const sent = await mailer.send(message, url.replace('//', `//${encodeURIComponent(user)}:secret@`));
    assert.equal(sent.kind, 'delivered', user);
  }
});

test('a mail that one mailbox refuses reaches it later, and the others once', async (t) => {
  const { asked, url } = await greylisting(t);
  const mailer = new Mailer({ smtpFrom: { env: 'X' }, to: ['ops@example.org', 'slow@example.org'] });
  const first = await mailer.send(message, url);
  assert.match(first.kind === 'failed' ? first.problem : '', /refused slow@example\.org \(450\)/);
  assert.equal((await mailer.send(message, url)).kind, 'delivered');
  assert.deepEqual(asked, ['ops@example.org', 'slow@example.org', 'slow@example.org']);
});

test('a password with special characters in the URL of a mail server is told, not tried', async () => {
  const mailer = new Mailer({ smtpFrom: { env: 'X' }, to: ['ops@example.org'] });
  for (const password of ['pa@ss#w', 'p%w', 'pa/ss'])
    assert.match(
      JSON.stringify(await mailer.send(message, `smtps://ops:${password}@mail.example.org`)),
      /special characters are written as in a URL/,
    );
});

test('a webhook is signed as Standard Webhooks has it', async (t) => {
  const { service, send } = await played(t, 'webhook');
  const key = Buffer.from('a key of some bytes');
  await send(message);
  const [taken] = service.taken;
  const { 'webhook-id': id, 'webhook-timestamp': at, 'webhook-signature': signature } = taken?.headers ?? {};
  const expected = createHmac('sha256', key).update(`${id}.${at}.${taken?.raw}`).digest('base64');
  assert.equal(id, message.id);
  assert.equal(signature, `v1,${expected}`);
});

test('PagerDuty and Alertmanager can tell that it is the same alert that is over', async (t) => {
  const [pagerduty, alertmanager] = await Promise.all([played(t, 'pagerduty'), played(t, 'alertmanager')]);
  for (const { send } of [pagerduty, alertmanager])
    for (const state of ['firing', 'resolved'] as const) await send({ ...message, state });
  const keys = pagerduty.service.taken.map(({ body }) => (body as { dedup_key: string }).dedup_key);
  assert.deepEqual(keys, ['understudy/quantshift/protection', 'understudy/quantshift/protection']);
  const [first, last] = alertmanager.service.taken.map(
    ({ body }) => (body as { labels: object; endsAt: string }[])[0],
  );
  assert.deepEqual(first?.labels, last?.labels);
  assert.ok(Date.parse(last?.endsAt ?? '') <= Date.now() && Date.parse(first?.endsAt ?? '') > Date.now());
});

test('PagerDuty gets a new cause as a new alert, before the old one is closed', async (t) => {
  const { service, send } = await played(t, 'pagerduty');
  const first = { ...message, alert: { time: message.time, revision: 0 } };
  const second = { ...message, alert: { time: message.time, revision: 1 } };
  for (const one of [first, { ...second, replaces: first }, { ...second, state: 'resolved' as const }])
    await send(one);
  const events = service.taken.map(({ body }) => body as { event_action: string; dedup_key: string });
  const key = 'understudy/quantshift/protection';
  assert.deepEqual(
    events.map(({ event_action, dedup_key }) => `${event_action} ${dedup_key}`),
    [`trigger ${key}`, `trigger ${key}/1`, `resolve ${key}`, `resolve ${key}/1`],
  );
});

test('chat text mentions nobody and hides no link, and unit names stay as they are', async (t) => {
  const text = 'bot@live.service logged: @channel _@all_ <!everyone> [click](http://example.org)';
  const sent = async (name: ServiceName): Promise<string> => {
    const { service, send } = await played(t, name);
    await send({ ...message, title: '@here', text });
    return JSON.parse(service.taken[0]?.raw ?? '').text;
  };
  const [slack, telegram] = [await sent('slack'), await sent('telegram')];
  assert.doesNotMatch(slack, /@(here|channel|all)|<!|\]\(/);
  assert.doesNotMatch(telegram, /@(here|channel|all)/);
  assert.match(slack, /bot@live\.service/);
});
