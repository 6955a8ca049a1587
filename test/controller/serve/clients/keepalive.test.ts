import assert from 'node:assert/strict';
import { createServer, Socket } from 'node:net';
import { test } from 'node:test';
import { limitConnections } from '../../../../controller/serve/clients/connection-limit.ts';

function accept(setKeepAlive: (isOn: boolean, ...delayIntervalCount: number[]) => void): void {
  const server = createServer();
  limitConnections(server, 10);
  server.emit('connection', Object.assign(new Socket(), { setKeepAlive }));
}

test('TCP keepalive outlasts a network gap of ten minutes', () => {
  let patienceMs = 0;
  accept((isOn, _delayMs, intervalMs, count) => {
    if (isOn) patienceMs = intervalMs * count;
    return new Socket();
  });
  assert.ok(patienceMs > 600_000, `it gives up after ${patienceMs} ms`);
});

test('TCP keepalive stays off on a Node that cannot set its interval', () => {
  accept((isOn, _delayMs) => assert.equal(isOn, false));
});
