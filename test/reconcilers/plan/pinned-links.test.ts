import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeAddresses } from '../../../crd/status/address-status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { pinLinks } from '../../../reconcilers/plan/pinned-links.ts';
import { groupOf, now, primaryView, replicaOf } from '../group-of.ts';

const [ip, otherIp] = ['192.0.2.1', '198.51.100.1'];
const guard = { isOn: true, admitted: ['ct101'] };
const down = { link: 'down', isPinned: true } as const;

interface Case extends Partial<NodeAddresses> {
  readonly primary?: Partial<PrimaryView>;
  readonly hasTls?: boolean;
  readonly failingMs?: number;
}

/** The address that the replica gets. The controller reaches its primary at `ip`. */
function address(replica: Partial<ReplicaView>, { primary, hasTls, failingMs = 0, ...addresses }: Case = {}) {
  const group = groupOf({
    spec: hasTls ? { redis: { ...groupOf().spec.redis, tls: {} } } : {},
    nodes: {
      ct100: { redis: primaryView({ ip, guard, ...primary }) },
      ct101: {
        redis: replicaOf('ct100', { guard, ...replica }),
        recorded: { addresses: { host: 'ct101', ...addresses } },
        memory: { failingPin: { ip: replica.linkIp, since: now - failingMs } },
      },
    },
  });
  return pinLinks(group, nodeOf(group, 'ct100'))[0]?.host;
}

test('a replica is pinned once, to the address that it has resolved itself', () => {
  assert.equal(address({ linkIp: otherIp }), otherIp);
  assert.equal(address({ linkIp: otherIp, isPinned: true }), undefined);
});

test('with TLS a replica keeps the name, unless no proxy can need it', () => {
  assert.equal(address({ linkIp: ip }, { hasTls: true }), ip);
  assert.equal(address({ linkIp: otherIp }, { hasTls: true }), undefined);
  assert.equal(address({ linkIp: ip }, { hasTls: true, primary: { isBehindProxy: true } }), undefined);
});

test('a link stays as it is without the guard, or if the primary would refuse a new one', () => {
  assert.equal(address({ linkIp: ip, guard: { isOn: false } }), undefined);
  assert.equal(address({ linkIp: ip }, { primary: { diskFailing: true } }), undefined);
  assert.equal(address({ linkIp: ip }, { primary: { guard: { isOn: true, admitted: [] } } }), undefined);
});

test("a replica follows its primary to a new address, if the controller's addresses are known to work for it", () => {
  assert.equal(address({ ...down, linkIp: otherIp }, { resolvesAlike: true }), ip);
  assert.equal(address({ ...down, linkIp: otherIp }, { resolvesAlike: false }), undefined);
  assert.equal(
    address({ ...down, linkIp: otherIp }, { resolvesAlike: true, primary: { ip: '127.0.1.1' } }),
    undefined,
  );
});

test('an address that keeps failing gives way to the name, but not in a partition', () => {
  assert.equal(address({ ...down, linkIp: ip }, { failingMs: 5_000 }), 'ct100');
  assert.equal(address({ ...down, linkIp: otherIp }, { failingMs: 5_000, linkIp: otherIp }), 'ct100');
  assert.equal(address({ ...down, linkIp: ip }, { failingMs: 5_000, linkIp: ip }), undefined);
});
