import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { it } from 'node:test';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

onShells('reach', (stage) => {
  it('says whether a port accepts a connection', async (t) => {
    const server = createServer((socket) => socket.destroy());
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const peer = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const lines = async () => (await stage().run(['reach', group, peer])).stdout.split('\n');
    assert.ok((await lines()).includes(`reaches ${peer} yes`));
    server.close();
    assert.ok((await lines()).includes(`reaches ${peer} no`));
  });

  it('refuses what is no address', async () => {
    assert.match(verdict(await stage().run(['reach', group, 'a/b:1'])), /^refused InvalidArgument/);
  });
});
