import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Lab } from './lab.ts';

/** Debian's Redis, empty, with the three lines for new hosts in docs/two-hosts.md; it does not run. */
export async function makeBare(lab: Lab, node: string): Promise<void> {
  const password = readFileSync(lab.passwordFile, 'utf8').trim();
  const input = `bind 127.0.0.1 ${lab.address(node)}\nrequirepass ${password}\nmasterauth ${password}\n`;
  const script = `set -e; systemctl stop redis-server; rm -f /var/lib/redis/*
    sed -i -E '/^(bind|requirepass|masterauth|replicaof|maxmemory|maxmemory-policy|save) /d; s/^(protected-mode) no/\\1 yes/' /etc/redis/redis.conf
    cat >>/etc/redis/redis.conf`;
  const { code, stderr } = await lab.ssh(node, script, { input });
  if (code !== 0) throw new Error(`Redis of ${node} cannot be made bare: ${stderr.trim()}`);
}

const orders = 20_000;

/** Gives a running Redis data from before Understudy, which is in a snapshot only. */
export async function addOrders(lab: Lab, node: string): Promise<void> {
  const script = `for at = 1, ${orders} do redis.call('SET', 'earlier-order:' .. at, at) end`;
  await lab.redis(node, 'EVAL', script, '0');
  await lab.redis(node, 'SAVE');
}

/** Fails unless the node has all that data, and no setting by which it would delete a key. */
export async function checkOrders(lab: Lab, node: string): Promise<void> {
  const count = await lab.redis(node, 'EVAL', "return #redis.call('KEYS', 'earlier-order:*')", '0');
  assert.equal(count.trim(), String(orders));
  assert.match(await lab.redis(node, 'CONFIG', 'GET', 'maxmemory-policy'), /noeviction/);
}
