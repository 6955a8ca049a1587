import assert from 'node:assert/strict';
import { once } from 'node:events';
import { utimes } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { it } from 'node:test';
import { livenessInLines } from '../../../controller/adapters/hosts/ssh/node-liveness.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const file = '/run/quantshift/equity.alive';

onShells('sign-of-life', (stage) => {
  const sign = async (kind: string, place: string) => {
    const ended = await stage().run(['sign-of-life', group, kind, place]);
    assert.equal(verdict(ended), 'done');
    return livenessInLines(ended.stdout.split('\n')).ageSeconds?.toFixed();
  };

  it('of a file is its age, and there is none without a file', async () => {
    assert.equal(await sign('file', file), undefined);
    await stage().put(`root${file}`, '');
    assert.ok(Number(await sign('file', file)) < 60);
  });

  it('of a file from the future keeps its date', async () => {
    const stamp = Math.floor(Date.now() / 1000) + 86_400;
    await stage().put(`root${file}`, '');
    await utimes(stage().root + file, stamp, stamp);
    const { stdout } = await stage().run(['sign-of-life', group, 'file', file]);
    const read = livenessInLines(stdout.split('\n'));
    assert.deepEqual([read.stamp, Math.round((read.ageSeconds ?? 0) / 3600)], [stamp, -24]);
  });

  it('of a file has fractions of a second', async () => {
    const stamp = Math.floor(Date.now() / 1000) - 9.75;
    await stage().put(`root${file}`, '');
    await utimes(stage().root + file, stamp, stamp);
    const { stdout } = await stage().run(['sign-of-life', group, 'file', file]);
    const { ageSeconds = 0, ...read } = livenessInLines(stdout.split('\n'));
    assert.deepEqual(read, { stamp });
    assert.ok(ageSeconds > 9 && stamp + ageSeconds <= Date.now() / 1000 + 0.001, stdout);
  });

  it('of a file that cannot be read is unknown', async () => {
    await stage().put('root/run/plain', '');
    const ended = await stage().run(['sign-of-life', group, 'file', '/run/plain/equity.alive']);
    assert.match(verdict(ended), /^refused HeartbeatUnreadable .*Not a directory/);
  });

  it('of a page is there when it answers with 200', async (t) => {
    let status = 200;
    const server = createServer((_request, response) => response.writeHead(status).end('well'));
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/healthz`;
    assert.equal(await sign('http', url), '0');
    status = 503;
    assert.equal(await sign('http', url), undefined);
    server.close();
    assert.equal(await sign('http', 'http://localhost:9/none'), undefined);
  });

  it('is told of nothing but files and pages of this machine', async () => {
    for (const [kind, place] of [
      ['file', '/etc/../shadow'],
      ['http', 'http://10.0.0.1/'],
      ['http', 'file:///etc/shadow'],
      ['shell', '/bin/sh'],
    ] as const)
      assert.match(
        verdict(await stage().run(['sign-of-life', group, kind, place])),
        /^refused InvalidArgument/,
      );
  });
});
