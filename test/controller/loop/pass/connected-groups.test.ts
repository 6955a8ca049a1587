import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refuseSharedHosts, wiringOf } from '../../../../controller/loop/pass/connected-groups.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { specSchema } from '../../../../crd/spec.ts';

const group = (name: string, ...hosts: string[]): FailoverGroup =>
  ({
    metadata: { name },
    spec: { nodes: hosts.map((host) => ({ name: host, ssh: { host, port: 22, user: 'root' } })) },
  }) as unknown as FailoverGroup;

const held = (key: string, other: FailoverGroup) => new Map([[key, { group: other }]]);

test('two groups of one name on one host: the later one is refused, and told of the earlier', () => {
  const earlier = held('prod/bots', group('bots', 'h1', 'h2'));
  assert.throws(
    () => refuseSharedHosts('test/bots', group('bots', 'h2', 'h3'), earlier),
    /prod\/bots .*h2:22/,
  );
});

test('another name, other hosts, and the group itself are no others', () => {
  const earlier = held('prod/bots', group('bots', 'h1', 'h2'));
  refuseSharedHosts('test/other', group('other', 'h1'), earlier);
  refuseSharedHosts('test/bots', group('bots', 'h3'), earlier);
  refuseSharedHosts('prod/bots', group('bots', 'h1'), earlier);
});

test('an edit reconnects the nodes only if their connections depend on it', () => {
  const nodes = ['a', 'b'].map((name) => ({ name, redis: { host: name } }));
  const spec = specSchema.parse({ primary: 'a', nodes, redis: { auth: { passwordFrom: { env: 'A' } } } });
  const wiring = (edit: object): string => wiringOf({ spec: { ...spec, ...edit } } as FailoverGroup);
  const ofNodes = (edit: object) => ({ nodes: spec.nodes.map((node) => ({ ...node, ...edit })) });
  const ofRedis = (edit: object) => ({ redis: { ...spec.redis, ...edit } });
  const ofAuth = (edit: object) => ofRedis({ auth: { ...spec.redis.auth, ...edit } });
  for (const edit of [{ primary: 'b' }, ofNodes({ drain: true }), ofAuth({ keepFormerSeconds: 1 })])
    assert.equal(wiring(edit), wiring({}));
  for (const edit of [
    { address: {} },
    ofNodes({ fence: {} }),
    ofAuth({ username: 'u' }),
    ofRedis({ tls: {} }),
    ofRedis({ config: { hz: '20' } }),
  ])
    assert.notEqual(wiring(edit), wiring({}));
});
